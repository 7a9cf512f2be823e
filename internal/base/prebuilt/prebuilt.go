// Package prebuilt holds the Linux programs that release binaries contain, so that containers
// work without Go on every operating system.
//
// The command in ./generate writes the programs to ./programs, which is not committed. The
// build tag assay_embed embeds them. Without that tag the package holds no program.
package prebuilt

import (
	"fmt"
	"io/fs"
	"path"

	"github.com/klauspost/compress/zstd"

	"github.com/assay-chaos/assay/internal/base/sources"
)

// The main packages that a release contains.
const (
	Agent = sources.Module + "/harness/docker/agent/assay-agent"
	Node  = sources.Module + "/store/node/assay-node"
)

// files is nil in a build without embedded programs.
var files fs.FS

// File returns the name, relative to this package, of the compressed program for linux/arch.
func File(pkg, arch string) string {
	return path.Join("programs", path.Base(pkg)+"-"+arch+".zst")
}

// Has reports whether the main package pkg is embedded for linux/arch.
func Has(pkg, arch string) bool {
	if files == nil || pkg != Agent && pkg != Node {
		return false
	}
	_, err := fs.Stat(files, File(pkg, arch))
	return err == nil
}

// Program returns the embedded executable of pkg for linux/arch.
func Program(pkg, arch string) ([]byte, error) {
	if !Has(pkg, arch) {
		return nil, fmt.Errorf("%s is not embedded for linux/%s", pkg, arch)
	}
	compressed, err := fs.ReadFile(files, File(pkg, arch))
	if err != nil {
		return nil, err
	}
	decoder, err := zstd.NewReader(nil)
	if err != nil {
		return nil, err
	}
	defer decoder.Close()
	program, err := decoder.DecodeAll(compressed, nil)
	if err != nil {
		return nil, fmt.Errorf("decompressing the embedded %s: %w", pkg, err)
	}
	return program, nil
}
