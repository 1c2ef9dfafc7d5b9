package main

import (
	"fmt"
	"testing"

	"example.com/odd.names/cutcheck"
	"example.com/odd.names/internal/gate"
	"example.com/old"
)

func TestMain(*testing.M) {
	old.Touch()
	cutcheck.Main(cutcheck.Adapter{Name: fmt.Sprint("sum ", gate.Sum()), Leads: true})
}
