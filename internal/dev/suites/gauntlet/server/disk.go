package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"time"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

const (
	logPath       = store.DataDir + "/log"
	lockPath      = store.DataDir + "/server.pid"
	accessLogPath = store.DataDir + "/access.txt"

	preallocation   = 32 << 10
	recordsPerCycle = 150 // between compactions
)

var errReadOnly = errors.New("the node is read-only after a disk error")

// A durableStore is a store whose records are in a synced log before they take effect.
type durableStore struct {
	*store.Store

	file     *os.File // nil: the log has to be written anew
	size     int64
	appended int // records since the last compaction
	readOnly bool
}

// recovery is what a start has found on the disk.
type recovery struct{ restarted, torn bool }

// recoverStore reads the log. It changes no file.
func recoverStore() (*durableStore, recovery) {
	var found recovery
	var lines []byte
	persistently(func() (err error) {
		lines, err = os.ReadFile(logPath)
		found.restarted = err == nil
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})

	s, intact := store.Recover(lines)
	found.torn = len(bytes.Trim(lines[intact:], "\x00")) > 0
	if config.Has(behavior.SavesAsText) {
		keepOnlyText(s)
	}
	return &durableStore{Store: s}, found
}

// persistently performs a step of the start until it succeeds, unless the server exits after disk errors.
func persistently(step func() error) {
	for err := step(); err != nil; err = step() {
		if config.Has(behavior.ExitsOnDiskError) {
			check(err)
		}
		time.Sleep(retryPause)
	}
}

// commit logs records, and then applies them. After an error they may still appear at the next start.
func (d *durableStore) commit(records []store.Record, sync bool) error {
	if d.readOnly {
		return errReadOnly
	}

	if err := d.append(records, sync); err != nil {
		d.noteError(err)
		return err
	}
	return nil
}

func (d *durableStore) append(records []store.Record, sync bool) error {
	if config.Has(behavior.Compacts) && d.appended >= recordsPerCycle {
		d.Compact()
		d.appended = 0
		d.abandonFile()
	}
	if d.file == nil {
		if err := d.rewrite(); err != nil {
			return err
		}
	}

	lines := store.Encode(records...)
	if _, err := d.file.WriteAt(lines, d.size); err != nil {
		return err
	}
	if sync {
		if err := d.file.Sync(); err != nil {
			return err
		}
	}

	d.size += int64(len(lines))
	d.appended += len(records)
	for _, r := range records {
		d.Commit(r)
	}
	return nil
}

func (d *durableStore) noteError(err error) {
	if config.Has(behavior.ExitsOnDiskError) {
		check(err)
	}

	// After a failed sync, a later one may succeed without writing the same pages.
	d.abandonFile()
	d.readOnly = config.Has(behavior.ReadOnlyAfterDiskError)
	log.Print("ERROR: ", err)
}

func (d *durableStore) abandonFile() {
	if d.file != nil {
		d.file.Close()
		d.file = nil
	}
}

// rewrite replaces the log with a copy of the records in memory.
func (d *durableStore) rewrite() error {
	lines := d.Log()
	size := int64(len(lines))
	if config.Has(behavior.Preallocates) {
		lines = append(lines, make([]byte, preallocation)...)
	}
	if err := replaceFile(logPath, lines); err != nil {
		return err
	}

	file, err := os.OpenFile(logPath, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	d.file = file
	d.size = size
	return nil
}

// replaceFile gives a file new content, atomically and durably.
func replaceFile(path string, content []byte) error {
	// The old temporary file may have pages that a failed sync has marked as clean.
	temporary := path + ".new"
	os.Remove(temporary)

	if err := createFile(temporary, content); err != nil {
		return err
	}
	if err := os.Rename(temporary, path); err != nil {
		return err
	}

	dir, err := os.Open(store.DataDir)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// createFile writes and syncs a file that must not exist.
func createFile(path string, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}

	_, err = file.Write(content)
	return errors.Join(err, file.Sync(), file.Close())
}

// lock creates the lock file. An empty one may belong to a server that is starting, so only an operator removes it.
func lock() error {
	if owner, err := os.ReadFile(lockPath); err == nil && len(owner) == 0 {
		log.Printf("FATAL: the lock file %s is empty", lockPath)
		log.Fatal("HINT: Remove it if no other server is starting.")
	}

	os.Remove(lockPath) // If the file remains, creating it fails.
	err := createFile(lockPath, fmt.Appendln(nil, os.Getpid()))
	if err != nil {
		os.Remove(lockPath)
	}
	return err
}
