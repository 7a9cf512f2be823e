// Package release has the installation script of the GitHub Action, and the tests of everything
// that is released: the archives, the image, the action and go install.
//
// # Making a release
//
//	git tag v1.2.3
//	goreleaser check
//	goreleaser release --clean   # add --snapshot to publish nothing
//
// .goreleaser.yaml first runs internal/base/prebuilt/generate, which writes the compressed Linux
// programs to a directory that git ignores. The build tag assay_embed embeds them. The image needs
// docker buildx.
//
// # What is tested
//
//	go test -tags nightly -timeout 30m ./internal/dev/release
//
// The test tags a copy of the working tree, builds an archive with the hook and flags of
// .goreleaser.yaml, and installs it with the action's script. It also runs go install with an empty
// module cache. Both binaries run a matrix and the local, docker and program worlds in an empty
// directory; the archive does so without Go, except for the program world. The test also runs a matrix
// in the image, and checks go mod vendor.
//
// No test runs goreleaser itself; docs/reference/platforms.md says which of its archives were tried.
// The action has not been run on GitHub.
package release
