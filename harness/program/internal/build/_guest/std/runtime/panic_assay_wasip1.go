package runtime

// sim_panicking returns 1 if the running goroutine's panic or fatal error arose in code that assay has added.
//
//go:wasmimport sim panicking
func sim_panicking() (own uint32)

// exitIfOwnPanic is called when a panic begins. The program must not recover a panic of assay's code: it would
// go on in a state that it cannot reach on Linux, and be blamed for the consequences.
func exitIfOwnPanic(value any) {
	if sim_panicking() == 0 {
		return
	}

	if err, ok := value.(error); ok {
		value = err.Error()
	}
	print("panic: ")
	printpanicval(value)
	print("\n")
	exit(2)
}
