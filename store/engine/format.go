package engine

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"strconv"

	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/store/replica"
)

// ErrCorrupt marks an error about bytes that are not what was written. It is
// the one that the core repairs.
var ErrCorrupt = replica.ErrCorrupt

// checkLayout refuses a directory whose layout this program cannot read. The layout of the database:
//
//	"k" hash key   a record; hash is the key's replica.KeyHash, 8 bytes, big endian
//	"m" name       something about the store itself
//
// So the records lie in the order in which replicas compare theirs, and a range
// of hashes is one range on disk.
//
// Every value is sealed under its database key, see package codec. Pebble checksums
// its blocks and its log. The seal is end to end: it also catches what is damaged in
// memory, or filed under the wrong key.
//
// The directory holds the number of its layout, see formats.DataDirectory.
//
//	1  records under "k" key; not kept
//	2  records in order of the key's hash
func checkLayout(dir, stored string) error {
	layout, err := strconv.Atoi(cmp.Or(stored, "1"))
	if err != nil {
		return fmt.Errorf("data directory %s is damaged: its layout %q is not a number", dir, stored)
	}
	return formats.DataDirectory.Check("data directory "+dir, layout)
}

var (
	bootKey   = []byte("mboot")
	ownerKey  = []byte("mowner")
	layoutKey = []byte("mlayout")
	probeKey  = []byte("mprobe") // written to see whether the disk works
)

func recordKey(buf []byte, key string) []byte {
	return append(hashKey(buf, replica.KeyHash(key)), key...)
}

// hashKey is where the keys with a hash begin.
func hashKey(buf []byte, hash uint64) []byte {
	return binary.BigEndian.AppendUint64(append(buf, 'k'), hash)
}

// recordPrefix is what stands before the key of a record.
const recordPrefix = 1 + 8
