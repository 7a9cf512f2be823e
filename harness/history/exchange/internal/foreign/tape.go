package foreign

import (
	"bytes"
	"io"
)

// Tape is a rewindable reader. It buffers the input if the underlying reader cannot seek.
type Tape struct {
	from   io.Reader
	seeker io.Seeker
	start  int64
	begun  bool
	kept   bytes.Buffer
	played io.Reader
}

// NewTape returns a tape that starts at the reader's current position.
func NewTape(r io.Reader) *Tape { return &Tape{from: r} }

func (t *Tape) Read(p []byte) (int, error) {
	if !t.begun {
		t.begun = true
		if s, ok := t.from.(io.Seeker); ok {
			if at, err := s.Seek(0, io.SeekCurrent); err == nil {
				t.seeker, t.start = s, at
			}
		}
		t.played = t.from
		if t.seeker == nil {
			t.played = io.TeeReader(t.from, &t.kept)
		}
	}
	return t.played.Read(p)
}

// Rewind goes back to the place where the tape began.
func (t *Tape) Rewind() error {
	if t.seeker != nil {
		_, err := t.seeker.Seek(t.start, io.SeekStart)
		return err
	}
	read := bytes.Clone(t.kept.Bytes())
	t.kept.Reset()
	t.played = io.TeeReader(io.MultiReader(bytes.NewReader(read), t.from), &t.kept)
	return nil
}
