package store

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
)

// A Record is an entry of the log. Its changes take effect together.
type Record struct {
	Index   int
	Request int      `json:",omitempty"`
	Changes []Change `json:",omitempty"`
}

// A Change is the new content of a key.
type Change struct {
	Key   string
	Type  string
	State State
}

// Encode returns one line with a checksum for each record.
func Encode(records ...Record) (lines []byte) {
	for _, r := range records {
		text, _ := json.Marshal(r) // A record has only numbers and strings.
		lines = append(lines, withChecksum(text)...)
	}
	return lines
}

func withChecksum(text []byte) []byte {
	return fmt.Appendf(nil, "%s\t%x\n", text, crc32.ChecksumIEEE(text))
}

// Recover returns the store that wrote a log, and the length of the log's intact prefix.
func Recover(log []byte) (s *Store, intact int) {
	s = New()
	for line := range bytes.Lines(log) {
		var r Record
		text, _, _ := bytes.Cut(line, []byte("\t"))
		if !bytes.Equal(line, withChecksum(text)) || json.Unmarshal(text, &r) != nil {
			break
		}

		s.Commit(r)
		intact += len(line)
	}
	return s, intact
}

// Log returns the lines from which [Recover] restores the store.
func (s *Store) Log() []byte { return Encode(s.records...) }
