package history

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/assay-chaos/assay/internal/domain/formats"
)

// Decode reads a history in the file format. It reads a truncated or corrupt file up to the damage, which History.Cut
// describes. An error means that no history could be read.
//
// The input may be hostile: Decode allocates no more than a small multiple of
// what it was given.
func Decode(r io.Reader) (*History, error) {
	cr, err := newChunkReader(r)
	if err != nil {
		return nil, err
	}
	var chunks []chunk
	for {
		c, err := cr.next()
		switch {
		case err == io.EOF || err == nil && c == nil:
			h := assemble(chunks, cr.cut, cr.offset)
			if cr.version == untimedVersion && !h.Untimed && !h.UnitGuessed && h.Cut == nil { // the header has no checksum
				return nil, errors.New("read history: the header is damaged: it has version 3, but the history has times")
			}
			if cr.version == expiringVersion && len(h.Expiring) == 0 && h.Cut == nil {
				return nil, errors.New("read history: the header is damaged: it has version 4, but no value expires")
			}
			if cr.version == removeVersion && !h.HasRemoves() && h.Cut == nil {
				return nil, errors.New("read history: the header is damaged: it has version 5, but no element is removed")
			}
			return h, nil
		case err != nil:
			return nil, fmt.Errorf("read history: %w", err)
		}
		c.payload = slices.Clone(c.payload)
		chunks = append(chunks, *c)
	}
}

// newChunkReader reads the header of the file.
func newChunkReader(r io.Reader) (*chunkReader, error) {
	var head [headerSize]byte
	if n, err := io.ReadFull(r, head[:]); err != nil {
		if err == io.EOF || err == io.ErrUnexpectedEOF {
			return nil, fmt.Errorf("read history: %d bytes are too short for a history: the header alone has %d", n, headerSize)
		}
		return nil, fmt.Errorf("read history: %w", err)
	}
	if string(head[:len(Magic)]) != Magic {
		return nil, errors.New("read history: not an assay history file (wrong magic bytes)")
	}
	v := binary.LittleEndian.Uint32(head[len(Magic):])
	if err := formats.History.Check("the file", int(v)); err != nil {
		return nil, fmt.Errorf("read history: %w", err)
	}
	return &chunkReader{r: r, offset: int64(headerSize), numbered: v > 1, version: v}, nil
}

// ReadFile reads a history from a file, as [Decode] does.
func ReadFile(path string) (*History, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read history: %w", err)
	}
	defer f.Close()
	h, err := Decode(bufio.NewReaderSize(f, 2*defaultChunkSize))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return h, nil
}

// chunkReader reads chunks until the first one that is truncated or corrupt.
type chunkReader struct {
	r       io.Reader
	offset  int64
	payload bytes.Buffer
	cut     *CutError // why it has ended there
	// numbered is false for files of version 1.
	numbered bool
	version  uint32
	number   uint32 // of the next chunk
}

// next returns the next chunk, whose payload is valid until the following call, or nil if the file is damaged there.
// The error is io.EOF or an I/O error.
func (c *chunkReader) next() (*chunk, error) {
	stop := func(reason string) (*chunk, error) {
		c.cut = &CutError{Offset: c.offset, Reason: reason}
		return nil, nil
	}
	var whole [chunkHeaderSize]byte
	head := whole[:]
	if !c.numbered {
		head = head[:chunkHeaderSize-4]
	}
	if _, err := io.ReadFull(c.r, head); err == io.ErrUnexpectedEOF {
		return stop("the file ends inside a chunk's header")
	} else if err != nil {
		return nil, err
	}
	size := binary.LittleEndian.Uint32(head[0:])
	ops := binary.LittleEndian.Uint32(head[4:])
	if size == 0 || size > maxPayload || ops > size/minInvoke {
		return stop("a chunk's header is damaged")
	}
	// The length is untrusted, so the buffer grows only as data arrives.
	c.payload.Reset()
	if _, err := io.CopyN(&c.payload, c.r, int64(size)); err == io.EOF {
		return stop("the file ends inside a chunk")
	} else if err != nil {
		return nil, err
	}
	sum := len(head) - 4
	if chunkSum(head[:sum], c.payload.Bytes()) != binary.LittleEndian.Uint32(head[sum:]) {
		return stop("a chunk's checksum is wrong")
	}
	if n := binary.LittleEndian.Uint32(whole[8:]); c.numbered && n != c.number {
		return stop(fmt.Sprintf("found chunk %d, expected chunk %d", n, c.number))
	}
	c.number++
	found := &chunk{payload: c.payload.Bytes(), ops: ops, offset: c.offset}
	c.offset += int64(len(head)) + int64(size)
	return found, nil
}

// assemble decodes chunks into a history. It releases them as it goes: the
// operations are allocated once, at their final size, so that no moment needs
// more memory than the history and the encoded chunks.
func assemble(chunks []chunk, cut *CutError, end int64) *History {
	n := 0
	for i := range chunks {
		n += int(chunks[i].ops)
	}
	d := decoder{h: &History{Errors: []string{""}}, sorted: true}
	if n > 0 {
		d.h.Ops = make([]Op, 0, n)
	}
	for i := range chunks {
		c := &chunks[i]
		if err := d.chunk(c); err != nil {
			cut = &CutError{Offset: c.offset, Reason: err.Error()}
			break
		}
		c.payload = nil
	}
	if cut == nil && !d.ended {
		cut = &CutError{Offset: end, Reason: "the recording was never closed"}
	}
	if cut != nil {
		d.h.Cut = cut
		if n := len(d.h.Phases); n > 0 { // damage may follow the end event
			d.h.Phases[n-1].End = Never
		}
	}
	d.finish()
	return d.h
}
