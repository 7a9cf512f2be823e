package simstore

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/codec"
	"github.com/assay-chaos/assay/store/replica"
)

// simLog is a node's storage on a simulated disk: one append-only file, and in
// memory where the newest record of each key is. An entry is
//
//	length uint32 | length of the key uvarint | key | record
//
// with the length of the whole in bytes, little-endian, and the record as package
// codec writes it for the engine too. It is followed by its trailer, see
// simdamage.go.
//
// The number of a start is kept as the counter of a record without a key, which no
// client can write.
//
// After a crash the file ends where an entry is cut off or does not match its
// sum. Appends survive in order, so that nothing durable lies behind that. An entry
// that was damaged looks the same; simdamage.go tells them apart.
type simLog struct {
	disk   *sim.Disk
	size   int               // of the file
	newest map[string]*entry // of each key, also of one that was taken out
	order  []place           // of the keys, by hash and key, from the first Scan on
	recent place             // the latest lookup in newest, without its hash
	boot   uint64            // the greatest in the log
	booted int               // the size of the log with that
	buf    []byte            // scratch of append

	unsynced []replaced // in order, see spread.go
}

// entry is where an entry lies in the log, without its trailer.
type entry struct {
	from, to int
	// record is what was written or read at the address read. Bytes in memory stay
	// as they are ([sim.Disk.Read]), so it is read again only when the disk shows
	// others.
	record replica.Record
	read   *byte
	// shown is the record as [inspectSim] has told it; nil if it has not. Replicas that do not
	// agree are inspected dozens of times, and few of their records change meanwhile.
	shown *harness.Replica
}

const (
	logFile   = "log"
	entryHead = 4
)

// openLog reads what survived on the disk and cuts off the torn tail. The cut
// is how many bytes that was.
func openLog(disk *sim.Disk) (l *simLog, cut int, err error) {
	l = newLog(disk)
	data := disk.Read(logFile)
	l.replay(data)
	if l.size < len(data) {
		if err := checkRest(data[l.size:]); err != nil {
			return nil, 0, err
		}
		disk.Truncate(logFile, int64(l.size))
	}
	return l, len(data) - l.size, nil
}

// block is how many bytes of its log an engine that does not sync keeps in memory, before it
// hands them to the kernel.
const block = 32 << 10

// forgetUnwritten takes from the disk what a process without fsync had still in memory when
// it died. In the simulator all of its log is on the disk at once. The number of the start was
// synced, and what stands before it.
func forgetUnwritten(disk *sim.Disk) {
	l, size := newLog(disk), int(disk.Size(logFile))
	l.replay(disk.Read(logFile))
	if written := max(l.booted, size-size%block); written < size {
		disk.Truncate(logFile, int64(written))
	}
}

func newLog(disk *sim.Disk) *simLog {
	return &simLog{disk: disk, newest: make(map[string]*entry)}
}

// replay takes note of the entries up to the torn end, which is the log's size then.
func (l *simLog) replay(data []byte) {
	for l.size < len(data) {
		rest := data[l.size:]
		key, rec, size, err := readEntry(rest)
		whole := size + trailerSize(len(key))
		if err != nil {
			var ok bool
			if key, size, whole, ok = lostEntry(rest); !ok {
				return
			}
			rec.Stamp.Counter = int64(l.boot) + 1 // if it is that of a start: each counts one on
		}
		if whole > len(rest) {
			return
		}
		if len(key) == 0 {
			l.boot, l.booted = uint64(rec.Stamp.Counter), l.size+whole
		} else {
			l.found(string(key), l.size, size)
		}
		l.size += whole
	}
}

// readEntry reads the entry that data begins with, and its size in bytes.
func readEntry(data []byte) (key []byte, rec replica.Record, size int, err error) {
	if len(data) >= entryHead {
		size = int(binary.LittleEndian.Uint32(data))
	}
	if size < entryHead || size > len(data) {
		return nil, rec, 0, fmt.Errorf("%w: the record is truncated", replica.ErrCorrupt)
	}
	key, record, err := cutKey(data[entryHead:size])
	if err == nil {
		rec, err = codec.Decode(key, record)
	}
	return key, rec, size, err
}

func appendKey(b []byte, key string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(key))), key...)
}

// cutKey splits off a key that data begins with.
func cutKey(data []byte) (key, rest []byte, err error) {
	n, head := binary.Uvarint(data)
	if head <= 0 || n > uint64(len(data)-head) {
		return nil, nil, fmt.Errorf("%w: the key is truncated", replica.ErrCorrupt)
	}
	return data[head:][:n], data[head:][n:], nil
}

// append writes records to the file, as one change of it. They are durable after
// the next sync of the disk. After an error the log is unchanged.
func (l *simLog) append(writes ...replica.Write) error {
	b := l.buf[:0]
	for i := range writes {
		w := &writes[i]
		from := len(b)
		b = appendKey(append(b, 0, 0, 0, 0), w.Key)
		b = codec.Append(b, b[len(b)-len(w.Key):], &w.Record)
		size := len(b) - from
		binary.LittleEndian.PutUint32(b[from:], uint32(size))
		b = appendTrailer(b, w.Key, size)
	}
	l.buf = b
	if err := l.disk.TryAppend(logFile, b); err != nil {
		return err
	}
	data := l.disk.ReadPart(logFile, int64(l.size), int64(l.size+len(b)))
	for i := range writes {
		w := &writes[i]
		size := int(binary.LittleEndian.Uint32(data))
		if w.Key != "" {
			e := l.entry(w.Key)
			l.unsynced = append(l.unsynced, replaced{versionIn(&e.record), e, l.size + size})
			*e = entry{from: l.size, to: l.size + size, record: w.Record, read: &data[0]}
		}
		whole := size + trailerSize(len(w.Key))
		l.size, data = l.size+whole, data[whole:]
	}
	return nil
}

// start counts a start of the node.
func (l *simLog) start() error {
	l.boot++
	return l.append(replica.Write{Record: replica.Record{Stamp: replica.Stamp{Counter: int64(l.boot)}}})
}

// found takes note of the newest entry of a key.
func (l *simLog) found(key string, from, size int) {
	*l.entry(key) = entry{from: from, to: from + size}
}

// lookup returns the entry of a key, or nil. A write usually follows a read of the same key.
func (l *simLog) lookup(key string) *entry {
	if l.recent.entry == nil || l.recent.key != key {
		l.recent.key, l.recent.entry = key, l.newest[key]
	}
	return l.recent.entry
}

// entry returns that of a key, which is made if there is none.
func (l *simLog) entry(key string) *entry {
	e := l.lookup(key)
	if e == nil {
		e = new(entry)
		l.newest[key] = e
		if l.order != nil {
			p := place{replica.KeyHash(key), key, e}
			i, _ := slices.BinarySearchFunc(l.order, p, place.compare)
			l.order = slices.Insert(l.order, i, p)
		}
	}
	return e
}

// Get reads the newest record of a key from the disk, so that damage is found when it
// is there, and not at the next start only.
func (l *simLog) Get(key string) (replica.Record, bool, error) {
	e := l.lookup(key)
	if e == nil {
		return replica.Record{}, false, nil
	}
	rec, err := l.read(key, e)
	return *rec, !rec.IsZero(), err
}

// read returns the record of an entry, the zero one if it is damaged.
func (l *simLog) read(key string, e *entry) (*replica.Record, error) {
	if data := l.disk.ReadPart(logFile, int64(e.from), int64(e.to)); e.read != &data[0] {
		_, rec, _, err := readEntry(data)
		if err != nil {
			return new(replica.Record), fmt.Errorf("the record of %q: %w", key, err)
		}
		e.record, e.read, e.shown = rec, &data[0], nil
	}
	return &e.record, nil
}

// place is where a key stands in a scan.
type place struct {
	hash  uint64
	key   string
	entry *entry
}

func (p place) compare(q place) int {
	return cmp.Or(cmp.Compare(p.hash, q.hash), cmp.Compare(p.key, q.key))
}

// Scan passes the keys and stamps to f, in order of the keys' hashes. Of one that is
// damaged there is an error instead.
func (l *simLog) Scan(from uint64, f func(key string, s replica.Stamp, err error) bool) error {
	if l.order == nil {
		l.order = make([]place, 0, len(l.newest))
		for key, e := range l.newest {
			l.order = append(l.order, place{replica.KeyHash(key), key, e})
		}
		slices.SortFunc(l.order, place.compare)
	}
	i, _ := slices.BinarySearchFunc(l.order, place{hash: from}, place.compare)
	for _, p := range l.order[i:] {
		rec, err := l.read(p.key, p.entry)
		if (err != nil || !rec.IsZero()) && !f(p.key, rec.Stamp, err) {
			break
		}
	}
	return nil
}
