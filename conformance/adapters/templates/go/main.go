// Command adapter connects your store to cutcheck. README.md says how to run it, and in which order to write the functions in store.go.
package main

import "example.com/adapter/cutcheck"

func main() {
	cutcheck.Main(cutcheck.Adapter{
		Name: "my-store",
		Open: open,
		// Map your errors to cutcheck's reasons: see `cutcheck explain REASON` and docs/reasons.md.
		Reasons: cutcheck.Reasons{
			// mystore.ErrDecrypt: "authentication-failed",
		},
	})
}
