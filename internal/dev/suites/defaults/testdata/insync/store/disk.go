package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log"
	"os"
	"path/filepath"
)

// must stops the node after a disk error, because the contents of its files are then unknown.
func must(err error) {
	if err != nil {
		log.Fatalf("stopping after a disk error: %v", err)
	}
}

// encode returns one record: a checksum, a space, v as JSON, and a newline.
func encode(v any) []byte {
	body, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(body), body)
}

// decode reports whether line, without its newline, is an intact record, and parses it into v.
func decode(line []byte, v any) bool {
	sum, body, _ := bytes.Cut(line, []byte(" "))
	if string(sum) != fmt.Sprintf("%08x", crc32.ChecksumIEEE(body)) {
		return false
	}
	return json.Unmarshal(body, v) == nil
}

func encodeEntries(entries []entry) []byte {
	var records []byte
	for _, e := range entries {
		records = append(records, encode(e)...)
	}
	return records
}

// readFile returns the contents of a data file, or nil if it does not exist.
func readFile(name string) []byte {
	content, err := os.ReadFile(filepath.Join(dataDir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	must(err)
	return content
}

// load parses a file of one record into v. If there is no such file, v is unchanged.
func load(name string, v any) {
	content := readFile(name)
	if content != nil && !decode(bytes.TrimSuffix(content, []byte("\n")), v) {
		log.Fatalf("the file %s is damaged", name)
	}
}

// replaceFile changes the contents of a data file atomically and durably.
func replaceFile(name string, content []byte) {
	path := filepath.Join(dataDir, name)
	f, err := os.Create(path + ".tmp")
	must(err)
	_, err = f.Write(content)
	must(err)
	must(f.Sync())
	must(f.Close())
	must(os.Rename(path+".tmp", path))
	syncDir(dataDir)
}

func syncDir(path string) {
	dir, err := os.Open(path)
	must(err)
	must(dir.Sync())
	must(dir.Close())
}

// A wal is the log of the entries that follow the checkpoint.
type wal struct {
	file   *os.File
	writer *bufio.Writer
}

// reset replaces the log with the given records.
func (w *wal) reset(records []byte) {
	if w.file != nil {
		must(w.file.Close())
	}
	replaceFile("log", records)
	file, err := os.OpenFile(filepath.Join(dataDir, "log"), os.O_WRONLY|os.O_APPEND, 0)
	must(err)
	w.file = file
	w.writer = bufio.NewWriter(file)
}

// append makes the entries durable.
func (w *wal) append(entries []entry) error {
	_, err := w.writer.Write(encodeEntries(entries))
	if err == nil {
		err = w.writer.Flush()
	}
	if err != nil && bug == "write-error-sticks" {
		return err
	}
	must(err)
	must(w.file.Sync())
	return nil
}

// recoverState loads the checkpoint, replays the log up to its first damaged record, and opens w.
func recoverState(w *wal) *state {
	must(os.MkdirAll(dataDir, 0o755))
	syncDir(dataDir)
	saved := snapshot{Data: map[string][]byte{}}
	load("checkpoint", &saved)
	s := newState(saved)

	records := readFile("log")
	lines := bufio.NewScanner(bytes.NewReader(records))
	lines.Buffer(nil, len(records)+1)
	if bug == "long-record-ends-replay" {
		lines.Buffer(nil, bufio.MaxScanTokenSize)
	}
	for lines.Scan() {
		var e entry
		if !decode(lines.Bytes(), &e) {
			break
		}
		// A crash just after a checkpoint or a state transfer leaves obsolete entries.
		if e.Index == s.last.Index+1 && e.Epoch >= s.last.Epoch {
			s.apply(e)
		}
	}

	// The log is rewritten, because a record that is readable need not be durable.
	if bug != "torn-tail-kept" {
		records = encodeEntries(s.backlog)
	}
	w.reset(records)
	log.Printf("recovered up to %v", s.last)
	return s
}
