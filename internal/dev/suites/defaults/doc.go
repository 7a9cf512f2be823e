// Package defaults tests that the default runs of each front end find bugs. It uses a quorum store with switchable
// bugs, and settings of the reference store with promises that they do not keep.
//
// ASSAY_TEST_SIZE=long runs a sample, and full runs everything.
package defaults
