package history

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
)

// # The file format
//
// A file is a header and chunks, all of it append-only:
//
//	header: magic "\x89assay\r\n" (8 bytes), version (uint32)
//	chunk:  length of the payload (uint32, never 0)
//	        number of invocations in the payload (uint32)
//	        number of the chunk, from 0 (uint32)
//	        CRC-32C of the 12 bytes above and the payload (uint32)
//	        payload: events, one after another
//
// Fixed-size numbers are little-endian. The magic starts with a byte that no
// text has and holds a line end, so that a copy in text mode is noticed. A
// payload of length 0 is illegal, because a tail of zeros (as file systems
// leave it after a crash) would otherwise be a row of good chunks.
//
// An event is a tag byte and its fields. In the table u is an unsigned varint,
// i a zigzag varint, s a string (u bytes of it, then the bytes), t a time: the
// difference from the time before it in the file (i, wrapping around, so that
// every int64 can be written), the first one from 0.
//
//	 1 key       s name                              indices count from 0
//	 2 text      s                                   from 0
//	 3 txn       u n, n × (u F, u key, i value)      from 0
//	             for its value a read-all has u n, n × (i element less the one before)
//	 4 error     s                                   from 1; error 0 is ""
//	 5 invoke    u head, t call, i process, u key, i node, [i arg], [i arg2]
//	             head: F<<2 | has arg2<<1 | has arg; an argument left out is 0
//	 6 complete  u head, u back, t return, [i out], [u error]
//	             head: has error<<3 | has out<<2 | outcome
//	             back: how many invocations after its own the event stands
//	 7 fault     i id, t start, s kind, s detail, u n, n × (i node)
//	 8 effect    u fault, proof                      fault: index in file order
//	 9 recovery  u fault, proof, t end
//	             proof: u ok, t at, s evidence
//	10 phase     s name, t start                     ends the phase before it
//	11 end       t                                   ends the last phase
//	12 list      u n, n × (i value)                  from 0
//	13 in force  u fault, proof
//	14 node      s name                              from 0
//	15 account   s name                              from 0
//	16 served    u back, u node                     who carried out an operation
//	17 model     s name                              of the open operations
//	18 untimed                                       the times only count lines
//	19 guessed                                       the unit of the times is uncertain
//	20 expiring  s key, s field                      the values of a key may expire
//
// A fault that cuts links is directly followed by an effect event at its start time, which is not OK and whose evidence
// is "cuts " and the Partition as JSON. A later effect event replaces it with the actual observation, so older readers
// remain compatible. Impaired links are stored in the same way, after "impairs ".
//
// An event refers only to earlier events. A closed recording finishes with the end event; a file without one is
// truncated.
//
// Every change that an old reader would misread needs a new version. Version 1 had
// no numbers of chunks, so that a chunk could be missing without a trace; it is still
// read. Version 3 added the events untimed and guessed, and only files with one of them
// have it, so that earlier releases read all others. Release 6 wrote untimed in version 2.
// Version 4 added the event expiring in the same way, and version 5 the function [Remove].
const (
	// Magic begins every file.
	Magic = "\x89assay\r\n"

	headerSize      = len(Magic) + 4
	chunkHeaderSize = 16
	maxPayload      = 1 << 30
	// minInvoke is the size of the smallest invoke event. It bounds what a
	// chunk's count may make a reader allocate.
	minInvoke = 6
)

const (
	evKey = iota + 1
	evText
	evTxn
	evError
	evInvoke
	evComplete
	evFault
	evEffect
	evRecovery
	evPhase
	evEnd
	evList
	evInForce
	evNode
	evAccount
	evServed
	evModel
	evUntimed
	evUnitGuessed
	evExpiring
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// The versions that are written.
const (
	timedVersion    = 2
	untimedVersion  = 3
	expiringVersion = 4
	removeVersion   = 5
)

// appendHeader appends the file's header.
func appendHeader(b []byte, version uint32) []byte {
	return binary.LittleEndian.AppendUint32(append(b, Magic...), version)
}

// chunk is a sealed run of events.
type chunk struct {
	payload []byte
	ops     uint32 // invocations in it
	number  uint32 // of the chunk
	offset  int64  // of the chunk's header in the file; only for messages
}

// header returns the bytes in front of the payload.
func (c *chunk) header() [chunkHeaderSize]byte {
	var h [chunkHeaderSize]byte
	binary.LittleEndian.PutUint32(h[0:], uint32(len(c.payload)))
	binary.LittleEndian.PutUint32(h[4:], c.ops)
	binary.LittleEndian.PutUint32(h[8:], c.number)
	binary.LittleEndian.PutUint32(h[12:], chunkSum(h[:12], c.payload))
	return h
}

func chunkSum(head, payload []byte) uint32 {
	return crc32.Update(crc32.Update(0, castagnoli, head), castagnoli, payload)
}

// CutError is where and why a history ends before its run did.
type CutError struct {
	Offset int64 // bytes of the file that could be used
	Reason string
}

func (e *CutError) Error() string {
	return fmt.Sprintf("history is truncated at byte %d: %s; the data before that was read", e.Offset, e.Reason)
}
