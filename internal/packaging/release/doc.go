// Package release has the installation script of the GitHub Action, and the tests of everything
// that is released: the archives, the image, the action and go install.
//
// The tests that build assay have the build tag nightly.
package release
