// Package decompress reads files that may be compressed with gzip or zstd, which it recognises by
// their first bytes.
package decompress

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// Reader returns the content of r, which is r itself if it is not compressed. Release frees
// the decompressor.
func Reader(r *bufio.Reader) (content *bufio.Reader, release func(), err error) {
	magic, _ := r.Peek(4) // an error is returned again by the next read
	switch {
	case bytes.HasPrefix(magic, []byte("\x1f\x8b")):
		z, err := gzip.NewReader(r)
		if err != nil {
			return nil, nil, damaged("gzip", err)
		}
		return bufio.NewReaderSize(&explained{from: z, format: "gzip"}, r.Size()), func() {}, nil
	case string(magic) == "\x28\xb5\x2f\xfd",
		len(magic) == 4 && magic[0]&0xf0 == 0x50 && string(magic[1:]) == "\x2a\x4d\x18": // a skippable frame
		z, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1))
		if err != nil {
			return nil, nil, damaged("zstd", err)
		}
		return bufio.NewReaderSize(&explained{from: z, format: "zstd"}, r.Size()), z.Close, nil
	}
	return r, func() {}, nil
}

// explained names the format in the errors of a decompressor, and repeats the first of them.
type explained struct {
	from   io.Reader
	format string
	err    error
}

func (e *explained) Read(p []byte) (n int, err error) {
	if e.err == nil {
		if n, e.err = e.from.Read(p); e.err != nil && e.err != io.EOF {
			e.err = damaged(e.format, e.err)
		}
	}
	return n, e.err
}

func damaged(format string, err error) error {
	return fmt.Errorf("the %s data is damaged or truncated: %w", format, err)
}

// sample is how many bytes of content Size reads.
const sample = 4 << 20

// Size returns the size of a file's content. For a large compressed file it is an estimate from the beginning. It is 0
// if the file is not regular or cannot be read.
func Size(path string) int64 {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return 0
	}
	f, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer f.Close()
	packed := bufio.NewReader(f)
	content, release, err := Reader(packed)
	if err != nil {
		return 0
	}
	defer release()
	if content == packed {
		return info.Size()
	}
	n, _ := io.CopyN(io.Discard, content, sample)
	used, err := f.Seek(0, io.SeekCurrent)
	if n < sample || err != nil {
		return n
	}
	return int64(float64(info.Size()) / float64(max(1, used-int64(packed.Buffered()))) * sample)
}
