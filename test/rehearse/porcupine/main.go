// Command porcupine judges histories of one register: a JSON array of calls on each line of stdin, and "true" or "false" on each line of stdout.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math"
	"os"

	"github.com/anishathalye/porcupine"
)

type call struct {
	Does  string
	Value string
	Start int64
	End   *int64 // nil: nobody knows whether the write was done
}

var register = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, _ any) (bool, any) {
		one := input.(call)
		return one.Does == "write" || one.Value == state, one.Value
	},
}

func main() {
	for histories := json.NewDecoder(os.Stdin); ; {
		var calls []call
		if err := histories.Decode(&calls); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		var operations []porcupine.Operation
		for at, one := range calls {
			end := int64(math.MaxInt64)
			if one.End != nil {
				end = *one.End
			}
			operations = append(operations, porcupine.Operation{ClientId: at, Input: one, Call: one.Start, Return: end})
		}
		fmt.Println(porcupine.CheckOperations(register, operations))
	}
}
