package wasm

import (
	"crypto/sha256"
	"embed"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"sync"

	"github.com/assay-chaos/assay/internal/base/atomicfile"
)

//go:embed *.go
var sources embed.FS

// edition is a checksum of this package: what another one has made is of no use.
var edition = sync.OnceValue(func() uint32 {
	sum := crc32.NewIEEE()
	files, _ := sources.ReadDir(".") // they are part of this program
	for _, f := range files {
		text, _ := sources.ReadFile(f.Name())
		sum.Write(text)
	}
	return sum.Sum32()
})

// AdaptFile returns what [Adapt] makes of a file. That takes seconds for a large program, so it is
// kept in cacheDir, by the file's name: no other content may ever have that name. What is kept ends
// in a checksum, and is made anew if that is wrong.
func AdaptFile(file, cacheDir string) ([]byte, error) {
	return adaptFile(file, cacheDir, "", Adapt)
}

// AdaptCountedFile is [AdaptFile] for [AdaptCounted]. The rules identify what the selector does.
func AdaptCountedFile(file, cacheDir, rules string, selector Selector) ([]byte, error) {
	return adaptFile(file, cacheDir, "\x00"+rules, func(module []byte) ([]byte, error) { return AdaptCounted(module, selector) })
}

func adaptFile(file, cacheDir, variant string, adapt func([]byte) ([]byte, error)) ([]byte, error) {
	// The name begins with that of the program, so that both are evicted together.
	name := fmt.Sprintf("%s.%.8x-%08x.adapted", filepath.Base(file), sha256.Sum256([]byte(file+variant)), edition())
	kept := filepath.Join(cacheDir, name)
	if b, err := os.ReadFile(kept); err == nil && len(b) > crc32.Size {
		if module := b[:len(b)-crc32.Size]; crc32.ChecksumIEEE(module) == binary.BigEndian.Uint32(b[len(module):]) {
			return module, nil
		}
	}
	module, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if module, err = adapt(module); err != nil {
		return nil, err
	}
	return module, atomicfile.Write(kept, atomicfile.Bytes(binary.BigEndian.AppendUint32(module, crc32.ChecksumIEEE(module))))
}
