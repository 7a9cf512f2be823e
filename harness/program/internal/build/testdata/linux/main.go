// Command linux needs a file that is for Linux only.
package main

func main() { tune() }
