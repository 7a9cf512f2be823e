// Command linux needs a file that is for Linux only, and a call that the simulator lacks.
package main

func main() { tune() }
