// This command has none of the subjects of its tests.
package main

func main() {}
