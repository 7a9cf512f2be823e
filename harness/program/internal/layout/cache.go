package layout

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/atomicfile"
)

// A file of wazero's cache has these fields. Numbers are little-endian.
//
//	magic, then the length of the version in one byte, and the version
//	the number of functions in 4 bytes, and the offset of each in 8
//	the length of the code in 8 bytes, the code, and its CRC-32C
//	noTables, unless there are tables that refer to the code
//
// wazero ignores what follows, which is where a rearranged file has its mark.
const (
	magic    = "WAZEVO"
	noTables = "\x00\x00\x00\x00\x00"
	mark     = "assay layout 1"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Rearrange rewrites the files in the directory of a compilation cache, except those that it has
// rewritten before. It reports whether there was one.
func Rearrange(dir string) (changed bool, err error) {
	if runtime.GOARCH != "amd64" {
		return false, nil
	}
	// Missing directories and files belong to a process that is replacing them.
	names, _ := fs.Glob(os.DirFS(dir), "wazero-*-amd64-*/*")
	for _, name := range names {
		file := filepath.Join(dir, name)
		if filepath.Ext(name) != "" || !endsWith(file, noTables) {
			continue
		}
		content, err := os.ReadFile(file)
		if err != nil || !rearrangeFile(content) {
			continue
		}
		if err := atomicfile.Write(file, func(w io.Writer) error {
			_, err := io.Copy(w, io.MultiReader(bytes.NewReader(content), strings.NewReader(mark)))
			return err
		}); err != nil {
			return false, err
		}
		changed = true
	}
	return changed, nil
}

func endsWith(file, suffix string) bool {
	f, err := os.Open(file)
	if err != nil {
		return false
	}
	defer f.Close()
	end := make([]byte, len(suffix))
	if _, err = f.Seek(-int64(len(end)), io.SeekEnd); err == nil {
		_, err = io.ReadFull(f, end)
	}
	return err == nil && string(end) == suffix
}

// rearrangeFile rearranges the content of a file in place, and reports whether it has the known format.
func rearrangeFile(content []byte) bool {
	functions, code, checksum := parse(content)
	if functions == nil {
		return false
	}
	var a arranger
	for _, f := range functions {
		a.function(f)
	}
	binary.LittleEndian.PutUint32(checksum, crc32.Checksum(code, castagnoli))
	return true
}

// parse returns parts of a file's content, or nil if the file is damaged or has another format.
func parse(content []byte) (functions [][]byte, code, checksum []byte) {
	rest, ok := bytes.CutPrefix(content, []byte(magic))
	take := func(n uint64) (field []byte) {
		if ok = ok && n <= uint64(len(rest)); !ok {
			return make([]byte, 8)
		}
		field, rest = rest[:n], rest[n:]
		return field
	}
	take(uint64(take(1)[0]))
	offsets := take(8 * uint64(binary.LittleEndian.Uint32(take(4))))
	code = take(binary.LittleEndian.Uint64(take(8)))
	checksum = take(crc32.Size)
	if !ok || string(rest) != noTables || binary.LittleEndian.Uint32(checksum) != crc32.Checksum(code, castagnoli) {
		return nil, nil, nil
	}
	functions = make([][]byte, len(offsets)/8)
	end := uint64(len(code))
	for i := range slices.Backward(functions) {
		start := binary.LittleEndian.Uint64(offsets[8*i:])
		if start > end {
			return nil, nil, nil
		}
		functions[i], end = code[start:end], start
	}
	return functions, code, checksum
}
