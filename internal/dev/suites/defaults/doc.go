// Package defaults tests that the default runs of each front end find bugs, and pass correct stores. It uses a quorum
// store with switchable bugs, and small stores with unusual habits.
//
// Package designs does the same with stores of other designs, and package promises with the reference store. They
// are separate packages because go test limits the time of each, and together they need about that long on two cores.
//
// ASSAY_TEST_SIZE=long runs a sample, and full runs everything.
package defaults
