// Command main is a store whose adapter is its test binary.
package main

func main() {}
