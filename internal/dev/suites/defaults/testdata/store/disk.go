package main

import (
	"log"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	tombstone    = "-" // other values begin with "="
	compactAfter = 200 // records in the log
)

type record struct {
	key   string
	stamp int64
	value string
}

func absent(key string) record { return record{key, 0, tombstone} }

func (a record) newer(b record) bool {
	if bug == "tie-keeps-first" {
		return a.stamp > b.stamp
	}
	return a.stamp > b.stamp || a.stamp == b.stamp && a.value > b.value
}

func (a record) String() string { return a.key + "," + strconv.FormatInt(a.stamp, 10) + "," + a.value }

func parse(text string) (rec record) {
	rec.key, text, _ = strings.Cut(text, ",")
	text, rec.value, _ = strings.Cut(text, ",")
	rec.stamp, _ = strconv.ParseInt(text, 10, 64)
	return rec
}

func hash(s string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return h ^ h>>32
}

// entry returns a record as a line of a file, with a checksum.
func entry(rec record) string {
	text := rec.String()
	return text + " " + strconv.FormatUint(hash(text), 36) + "\n"
}

var (
	mu     sync.Mutex
	data   = map[string]record{} // only what is durable
	wal    *os.File
	logged int
)

// early holds the records of the snapshot until recovery ends.
var early atomic.Pointer[map[string]record] // bug:serves-before-replay

func lookup(key string) record {
	if bug == "serves-before-replay" {
		if view := early.Load(); view != nil {
			if rec, ok := (*view)[key]; ok {
				return rec
			}
			return absent(key)
		}
	}
	mu.Lock()
	defer mu.Unlock()
	if rec, ok := data[key]; ok {
		return rec
	}
	return absent(key)
}

func merge(recs []record) {
	mu.Lock()
	defer mu.Unlock()
	commit(slices.DeleteFunc(recs, func(rec record) bool { return !rec.newer(data[rec.key]) }))
}

// mergeRepair trusts the sender that a deleted key is still deleted.
func mergeRepair(recs []record) { // bug:repair-deletes-newer
	mu.Lock()
	defer mu.Unlock()
	var accepted []record
	for _, rec := range recs {
		current := data[rec.key]
		deletes := rec.value == tombstone && current.value != tombstone
		if deletes || rec.newer(current) {
			accepted = append(accepted, rec)
		}
	}
	commit(accepted)
}

func commit(recs []record) {
	if len(recs) == 0 {
		return
	}
	var lines []byte
	for _, rec := range recs {
		lines = append(lines, entry(rec)...)
	}
	err := appendLog(lines)
	if bug == "log-error-ignored" {
		err = nil
	}
	must(err)
	for _, rec := range recs {
		data[rec.key] = rec
	}
	logged += len(recs)
	if logged >= logLimit() {
		compact()
	}
}

// logLimit returns the number of records that start a compaction. The variants are correct.
func logLimit() int {
	switch bug {
	case "compacts-late":
		return 6 * compactAfter
	case "compacts-rarely":
		return 500 * compactAfter
	}
	return compactAfter
}

func appendLog(lines []byte) error {
	if _, err := wal.Write(lines); err != nil {
		return err
	}
	if bug == "ack-before-fsync" {
		return nil
	}
	return wal.Sync()
}

// compact writes a snapshot and empties the log. The caller holds mu.
func compact() {
	logged = 0
	if bug == "tombstone-purged-early" {
		const grace = 3 * time.Second
		limit := time.Now().Add(-grace).UnixNano()
		maps.DeleteFunc(data, func(_ string, rec record) bool {
			return rec.value == tombstone && rec.stamp < limit
		})
	}
	var lines []byte
	for _, rec := range data {
		lines = append(lines, entry(rec)...)
	}
	if bug == "new-log-not-synced" {
		replaceLog(lines)
		return
	}
	writeSnapshot(lines)
	must(wal.Truncate(0))
	must(wal.Sync())
}

// replaceLog compacts without a snapshot. Only the next append syncs the new log.
func replaceLog(lines []byte) { // bug:new-log-not-synced
	f, err := os.OpenFile(dir+"/log.new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC|os.O_APPEND, 0o644)
	must(err)
	_, err = f.Write(lines)
	must(err)
	must(os.Rename(dir+"/log.new", dir+"/log"))
	syncPath(dir)
	must(wal.Close())
	wal = f
}

func writeSnapshot(lines []byte) {
	if bug == "snapshot-overwritten" {
		must(os.WriteFile(dir+"/snapshot", lines, 0o644))
		syncPath(dir + "/snapshot")
		syncPath(dir)
		return
	}
	if bug == "snapshot-renamed-first" {
		f, err := os.Create(dir + "/snapshot.new")
		must(err)
		must(f.Sync())
		must(os.Rename(dir+"/snapshot.new", dir+"/snapshot"))
		_, err = f.Write(lines)
		must(err)
		must(f.Sync())
		must(f.Close())
		syncPath(dir)
		return
	}
	if bug == "leftover-blocks-start" {
		f, err := os.OpenFile(dir+"/snapshot.new", os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		must(err)
		must(f.Close())
	}
	must(os.WriteFile(dir+"/snapshot.new", lines, 0o644))
	if bug == "snapshot-not-synced" {
		must(os.Rename(dir+"/snapshot.new", dir+"/snapshot"))
		syncPath(dir)
		return
	}
	syncPath(dir + "/snapshot.new")
	if bug == "snapshot-removed-first" {
		must(os.RemoveAll(dir + "/snapshot"))
	}
	must(os.Rename(dir+"/snapshot.new", dir+"/snapshot"))
	syncPath(dir)
}

func syncPath(path string) {
	f, err := os.Open(path)
	must(err)
	must(f.Sync())
	must(f.Close())
}

// load reads a file up to its first incomplete entry.
func load(name string) {
	content, err := os.ReadFile(dir + "/" + name)
	if !os.IsNotExist(err) {
		must(err)
	}
	for line := range strings.Lines(string(content)) {
		text, _, _ := strings.Cut(line, " ")
		rec := parse(text)
		if entry(rec) != line {
			return
		}
		if rec.newer(data[rec.key]) {
			data[rec.key] = rec
		}
	}
}

// openInBackground returns once the snapshot is loaded. Only writes wait for the rest.
func openInBackground() { // bug:serves-before-replay
	mu.Lock()
	load("snapshot")
	view := maps.Clone(data)
	early.Store(&view)
	go func() {
		defer mu.Unlock()
		load("log")
		var err error
		wal, err = os.OpenFile(dir+"/log", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
		must(err)
		compact()
		early.Store(nil)
	}()
}

func openDisk() {
	if bug == "serves-before-replay" {
		openInBackground()
		return
	}
	mu.Lock()
	defer mu.Unlock()
	began := time.Now()
	load("snapshot")
	load("log")
	log.Printf("loaded %d keys in %v", len(data), time.Since(began))
	var err error
	wal, err = os.OpenFile(dir+"/log", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	must(err)
	if bug == "torn-tail-kept" {
		must(wal.Sync())
		syncPath(dir)
		return
	}
	if bug == "recovery-empties-log" {
		must(wal.Truncate(0))
	}
	if bug == "marks-small-data" && len(data) < 25 { // correct: a step that not every recovery has
		must(os.WriteFile(dir+"/small", nil, 0o644))
		must(os.Remove(dir + "/small"))
	}
	compact() // what was read may be incomplete, or only in the page cache
	if bug == "ack-before-fsync" {
		go func() {
			for range time.Tick(time.Second) {
				must(wal.Sync())
			}
		}()
	}
}
