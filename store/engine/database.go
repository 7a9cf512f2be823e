package engine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/assay-chaos/assay/store/codec"
)

// database is one opening of the Pebble database. After an error of the disk it
// is given up, and another is opened in its place: what a database has in
// memory is no longer what it has on the disk.
type database struct {
	*pebble.DB
	*disk
	dir   string
	log   *slog.Logger
	onRot func(file string) // told of every block that is damaged

	rotMu  sync.Mutex
	logged time.Time // when a damaged file was last logged
}

// openDatabase opens what is in the directory. Everything that Get shows of an
// opened database is durable, if Options.Fsync is set: the log that it was found in
// may never have been synced before, and only be in the page cache.
func (e *Engine) openDatabase() (*database, error) {
	d := &database{dir: e.dir, log: e.options.Log, onRot: e.rotten.file}
	d.disk = newDisk(e.options.FS, func(err error) { e.failure(d, err) })
	opened := make(chan *pebble.DB, 1)
	err := d.call(func() error {
		defer close(opened)
		db, err := pebble.Open(e.dir, d.options(&e.options, e.cache))
		opened <- db
		return err
	})
	if err == nil {
		d.DB = <-opened
		if e.options.Fsync {
			err = d.call(d.Flush)
		}
	} else {
		go func() { // it may go on in memory
			if db := <-opened; db != nil {
				_ = guard(db.Close) // there is nothing to lose
			}
		}()
	}
	if err != nil {
		d.giveUp()
		d.drain()
		return nil, fmt.Errorf("engine: open data directory %s: %w", e.dir, err)
	}
	return d, nil
}

// options are Pebble's.
func (d *database) options(o *Options, cache *pebble.Cache) *pebble.Options {
	p := &pebble.Options{
		Cache:              cache,
		MemTableSize:       o.MemTableSize,
		FormatMajorVersion: pebble.FormatNewest,
		FS:                 d.disk,
		Logger:             logger{d},
		EventListener: &pebble.EventListener{
			BackgroundError: d.backgroundError,
			DataCorruption:  d.damagedFile,
		},
		// Room for writes during a flush: Pebble makes a writer wait when
		// there is none.
		MemTableStopWritesThreshold: 4,
		// After an error Pebble begins to collect the statistics again at once, so that
		// one table that cannot be opened would keep a processor busy for ever.
		DisableTableStats: true,
	}
	// The default scheduler also looks every 100 ms whether more compactions are
	// allowed at a time than before. That is always one.
	p.Experimental.CompactionScheduler = scheduler{pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest(), d.disk}
	return p
}

// scheduler lets no compaction begin after a failure. It would fail, and begin
// again at once, for ever.
type scheduler struct {
	pebble.CompactionScheduler
	disk *disk
}

func (s scheduler) Register(goroutines int, db pebble.DBForCompaction) {
	s.CompactionScheduler.Register(goroutines, allowance{db, s.disk})
}

type allowance struct {
	pebble.DBForCompaction
	disk *disk
}

func (a allowance) GetAllowedWithoutPermission() int {
	if a.disk.failure() != nil {
		return 0
	}
	return a.DBForCompaction.GetAllowedWithoutPermission()
}

// meta reads a value about the store itself, nil when absent.
func (d *database) meta(key []byte) ([]byte, error) {
	v, closer, err := d.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer closer.Close()
	body, err := codec.Open(key, v)
	if err != nil {
		return nil, err
	}
	return append([]byte{}, body...), nil
}

// setMeta writes one durably.
func (d *database) setMeta(key, body []byte) error {
	return d.call(func() error { return d.Set(key, codec.Seal(nil, key, body), pebble.Sync) })
}

// call runs what changes the database, and returns the error of the disk if there
// was one, of which Pebble does not hear. Then it does not wait for Pebble: a writer
// who waits for compactions would wait for ever. What became of the change nobody
// knows.
func (d *database) call(change func() error) error {
	done := make(chan error, 1)
	go func() { done <- guard(change) }()
	select {
	case err := <-done:
		if failed := d.failure(); failed != nil {
			return failed
		}
		return err
	case <-d.dead:
		return d.failure()
	}
}

// giveUp keeps the database from its files and frees what it holds.
func (d *database) giveUp() {
	d.leave(errGivenUp)
	if d.DB != nil {
		go func() { _ = guard(d.DB.Close) }() // there is nothing to lose
	}
}

// backgroundError hears what goes wrong with a flush or a compaction. Pebble
// holds its lock meanwhile.
func (d *database) backgroundError(err error) {
	switch {
	case d.failure() != nil:
	case errors.Is(err, context.Canceled), errors.Is(err, pebble.ErrCancelledCompaction):
	case pebble.IsCorruptionError(err):
		// The damage is known, and opening again does not mend it. Writing
		// goes on; the file stays as it is.
	default:
		_ = d.fail(fmt.Errorf("flush or compact: %w", err)) // the owner has heard of it
	}
}

// damagedFile hears of a block that is not what was written. Who reads a record
// in it gets an error; here it is only logged, once a second at most.
func (d *database) damagedFile(info pebble.DataCorruptionInfo) {
	d.onRot(info.Path)
	d.rotMu.Lock()
	defer d.rotMu.Unlock()
	if now := time.Now(); now.Sub(d.logged) > time.Second {
		d.logged = now
		d.log.Error("a data file is damaged: its records are repaired from the peers when they are read; replace the node when you can (assay members replace)",
			"file", info.Path, "range", info.Bounds.String(), "error", info.Details.Error())
	}
}

// logger is Pebble's logger.
type logger struct{ d *database }

// Infof drops Pebble's talk about flushes and compactions.
func (logger) Infof(string, ...any) {}

func (l logger) Errorf(format string, args ...any) {
	if l.d.failure() == nil {
		l.d.log.Error(fmt.Sprintf(format, args...))
	}
}

// Fatalf hears of what Pebble cannot go on with, and must not return. The process
// has to go on: it has reads to serve. So the database is given up, and the
// goroutine stays here: unwinding it would unlock what is not locked.
func (l logger) Fatalf(format string, args ...any) {
	_ = l.d.fail(fmt.Errorf(format, args...)) // the owner has heard of it
	select {}
}

// guard turns a panic inside Pebble into an error.
func guard(f func() error) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case error:
			err = p
		default:
			err = fmt.Errorf("pebble: %v", p)
		}
	}()
	return f()
}
