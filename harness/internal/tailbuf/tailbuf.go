// Package tailbuf keeps the end of a process's output for error messages.
package tailbuf

import (
	"bytes"
	"sync"
)

// Buffer keeps the last Size bytes that are written to it. It is safe for concurrent use.
type Buffer struct {
	Size int

	mu   sync.Mutex
	text []byte
}

// Write never fails.
func (b *Buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.text = append(b.text, p...)
	b.text = b.text[max(len(b.text)-b.Size, 0):]
	return len(p), nil
}

// Bytes returns a copy of what is kept. It may begin within a character.
func (b *Buffer) Bytes() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	return bytes.Clone(b.text)
}
