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
// # Using a release
//
// A released binary needs Go only to build a server: for the program world, for a role with the key go, and for power
// faults without FUSE or a loop device. It looks for assay's sources in the current module, which may be vendored, and
// then where it was compiled. If neither has them, it downloads its own version.
//
// The image supports the sim and docker worlds, and writes results below /work. With --user it needs --tmpfs /tmp, and
// the docker world needs -v /var/run/docker.sock:/var/run/docker.sock.
//
// action.yml describes the inputs of the action. Its default checksum comes from the same server as the archive, and
// so detects only damage. The input sha256 pins the archive.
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
