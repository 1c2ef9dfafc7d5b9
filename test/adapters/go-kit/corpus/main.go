// Command corpus has small programs that the overlay could get wrong. It runs the one that its argument names, or lists
// them. Each prints the same with and without the overlay, and has no data race.
package main

import (
	"fmt"
	"os"

	_ "example.com/corpus/cutcheck"
)

var programs = map[string]func(){}

func main() {
	if len(os.Args) > 1 {
		programs[os.Args[1]]()
		return
	}
	for name := range programs {
		fmt.Println(name)
	}
}

// try prints the panic of a function, or that it had none.
func try(run func()) {
	defer func() { fmt.Println("panic:", recover()) }()
	run()
}
