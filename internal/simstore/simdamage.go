package simstore

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/codec"
)

// This file is what the log does about bytes that are not what was written. At a
// start it has to tell damage, which took a record that was acknowledged, from the
// torn end of a write that never was. So each entry is followed by a trailer, which is
// sealed by itself:
//
//	length of the entry uint32 | length of the trailer uint16 | key, as in the entry
//
// An append survives a crash from its beginning on. An entry that cannot be read, and
// is followed by its trailer, was there as a whole once: it is damaged, and the
// trailer says whose record is lost. (Alagappan et al., "Protocol-Aware Recovery for
// Consensus-Based Storage", FAST 2018.)

// sealed is how many bytes a seal adds, and trailerHead how many a trailer has before
// its key.
var (
	sealed      = len(codec.Seal(nil, nil, nil))
	trailerHead = sealed + 4 + 2
)

func trailerSize(key int) int {
	var n [binary.MaxVarintLen64]byte
	return trailerHead + binary.PutUvarint(n[:], uint64(key)) + key
}

// appendTrailer ends an entry of so many bytes.
func appendTrailer(b []byte, key string, entry int) []byte {
	var buf [64]byte
	body := binary.LittleEndian.AppendUint32(buf[:0], uint32(entry))
	body = appendKey(append(body, 0, 0), key)
	binary.LittleEndian.PutUint16(body[4:], uint16(sealed+len(body)))
	return codec.Seal(b, nil, body)
}

// lostEntry finds the trailer of a damaged entry that data begins with, and returns
// the key and the sizes of the entry and of both.
func lostEntry(data []byte) (key []byte, entry, both int, ok bool) {
	for at := entryHead; at+trailerHead <= len(data); at++ {
		head := data[at+sealed:]
		if int(binary.LittleEndian.Uint32(head)) != at {
			continue
		}
		end := at + int(binary.LittleEndian.Uint16(head[4:]))
		if end < at+trailerHead || end > len(data) {
			continue
		}
		if body, err := codec.Open(nil, data[at:end]); err == nil {
			key, _, err = cutKey(body[4+2:])
			return key, at, end, err == nil
		}
	}
	return nil, 0, 0, false
}

// checkRest returns an error if what follows the last entry that could be read is
// more than a torn write.
func checkRest(rest []byte) error {
	for i := 1; i < len(rest); i++ {
		if key, _, size, err := readEntry(rest[i:]); err == nil && i+size+trailerSize(len(key)) <= len(rest) {
			return fmt.Errorf("the log is damaged: %d bytes in it cannot be read, and hide which records are lost: begin with an empty disk", i)
		}
	}
	return nil
}

// AtRest implements [sim.Recorder].
func (s *System) AtRest(disk *sim.Disk) []sim.Extent {
	l := newLog(disk)
	l.replay(disk.Read(logFile))
	var all []sim.Extent
	for _, key := range slices.Sorted(maps.Keys(l.newest)) {
		if _, _, err := l.Get(key); err == nil {
			e := l.newest[key]
			all = append(all, sim.Extent{File: logFile, From: int64(e.from), To: int64(e.to)})
		}
	}
	return all
}
