package main

import (
	"testing"

	"example.com/store/cutcheck"
)

func TestSafety(t *testing.T) { cutcheck.Test(t, adapter) }
