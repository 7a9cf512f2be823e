package codec

import (
	"encoding/hex"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/assay-chaos/assay/internal/dev/testutil/property"
	"github.com/assay-chaos/assay/store/replica"
)

func stamps() *rapid.Generator[replica.Stamp] {
	return rapid.Custom(func(t *rapid.T) replica.Stamp {
		return replica.Stamp{
			Counter: rapid.Int64().Draw(t, "counter"),
			Node:    replica.NodeID(rapid.Uint32().Draw(t, "node")),
			Boot:    rapid.Uint64().Draw(t, "boot"),
			Seq:     rapid.Uint64().Draw(t, "seq"),
		}
	})
}

// values draws what a value can be: an empty one is read as nil.
func values() *rapid.Generator[[]byte] {
	return rapid.OneOf(rapid.Just([]byte(nil)), rapid.SliceOfN(rapid.Byte(), 1, 40))
}

// siblings draws a state of dots that each node has made one after the other.
func siblings(t *rapid.T) *replica.Siblings {
	s := new(replica.Siblings)
	for node := range rapid.IntRange(1, 4).Draw(t, "nodes") {
		first := replica.Dot{Node: replica.NodeID(node), Boot: rapid.Uint64Range(0, 1<<40).Draw(t, "boot"), Seq: rapid.Uint64Range(0, 1<<40).Draw(t, "seq")}
		last := first
		last.Seq += rapid.Uint64Range(0, 300).Draw(t, "more")
		s.Context = append(s.Context, replica.Range{First: first, Last: last})
		if rapid.Bool().Draw(t, "sibling") {
			s.Values = append(s.Values, replica.Sibling{Dot: last, Value: values().Draw(t, "value")})
		}
		if rapid.Bool().Draw(t, "born") {
			s.Born = first
		}
	}
	return s
}

func records() *rapid.Generator[replica.Record] {
	return rapid.Custom(func(t *rapid.T) replica.Record {
		kind := rapid.SampledFrom([]string{"plain", "acceptor", "causal"}).Draw(t, "kind")
		if kind == "causal" {
			return siblings(t).Record()
		}
		r := replica.Record{Stamp: stamps().Draw(t, "stamp"), Deleted: rapid.Bool().Draw(t, "deleted"), Value: values().Draw(t, "value")}
		if kind == "acceptor" {
			r.Ballots = &replica.Ballots{Promise: stamps().Draw(t, "promise"), Accepted: stamps().Draw(t, "accepted")}
			for range rapid.IntRange(0, 3).Draw(t, "before") {
				r.Ballots.Before = append(r.Ballots.Before, stamps().Draw(t, "version"))
			}
		}
		return r
	})
}

// What was written is read again, behind anything and under its own name only; and
// no bit of it turns, and no byte is cut off, without being noticed.
func TestRecordsAreReadAsWritten(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		want := records().Draw(t, "record")
		name := rapid.SliceOf(rapid.Byte()).Draw(t, "name")
		before := rapid.SliceOf(rapid.Byte()).Draw(t, "before")
		all := Append(before[:len(before):len(before)], name, &want)
		require.Equal(t, string(before), string(all[:len(before)]))
		sealed := all[len(before):]
		got, err := Decode(name, sealed)
		require.NoError(t, err)
		require.Equal(t, want, got)
		_, err = Decode(append(name, 'x'), sealed)
		require.ErrorIs(t, err, replica.ErrCorrupt)
		for at := range sealed {
			_, err := Decode(name, sealed[:at])
			require.ErrorIs(t, err, replica.ErrCorrupt, "cut at %d", at)
			for bit := range 8 {
				sealed[at] ^= 1 << bit
				_, err := Decode(name, sealed)
				require.ErrorIs(t, err, replica.ErrCorrupt, "bit %d of byte %d", bit, at)
				sealed[at] ^= 1 << bit
			}
		}
	})
}

// These bytes lie on disks. Formats 1 to 3 are as programs wrote them that did not
// have the others.
func TestFormatsStay(t *testing.T) {
	stamp := func(counter int64, node replica.NodeID, boot, seq uint64) replica.Stamp {
		return replica.Stamp{Counter: counter, Node: node, Boot: boot, Seq: seq}
	}
	dot := replica.Dot{Node: 1, Boot: 3, Seq: 9}
	for _, c := range []struct {
		old, now string
		record   replica.Record
	}{
		{"01717a1fb2861b18c5980aec1280000219012c07f44576616c7565", "04344fbf17808094c1dd82ccc53102ac02070076616c7565",
			replica.Record{Stamp: stamp(1785000000000000000, 2, 300, 7), Value: []byte("value")}},
		{"01796daddd8624000101f5f6", "04dcaa57450900010101",
			replica.Record{Stamp: stamp(-5, 0, 1, 1), Deleted: true}},
		{"0245146288848604020304f44661677265656484090102098408010208818403020303", "05d2073a12120102091001020801060203030802030400616772656564",
			replica.Record{Stamp: stamp(4, 2, 3, 4), Value: []byte("agreed"), Ballots: &replica.Ballots{
				Promise: stamp(9, 1, 2, 9), Accepted: stamp(8, 1, 2, 8), Before: []replica.Stamp{stamp(3, 2, 3, 3)}}}},
		{"03e21a6a4c8381828301030983010401818283010309477369626c696e6783010309", "06631589cf0103090101030901040101010309077369626c696e67",
			(&replica.Siblings{
				Context: replica.Context{{First: dot, Last: replica.Dot{Node: 1, Boot: 4, Seq: 1}}},
				Values:  []replica.Sibling{{Dot: dot, Value: []byte("sibling")}},
				Born:    dot,
			}).Record()},
	} {
		name := []byte("name")
		require.Equal(t, c.now, fmt.Sprintf("%x", Append(nil, name, &c.record)))
		for _, text := range []string{c.old, c.now} {
			sealed, err := hex.DecodeString(text)
			require.NoError(t, err)
			got, err := Decode(name, sealed)
			require.NoError(t, err)
			require.Equal(t, c.record, got)
		}
	}
}

// A format of a later program is not taken for damage, which would be repaired.
func TestNewerFormatIsRefused(t *testing.T) {
	sealed := end(begin(nil, formatCausal+1), 0, nil)
	_, err := Decode(nil, sealed)
	require.ErrorContains(t, err, "written by a newer version")
	require.NotErrorIs(t, err, replica.ErrCorrupt)
}

// Bytes that match their sum, and were never a record, are an error and no panic.
func FuzzDecode(f *testing.F) {
	for format := byte(formatBytes); format <= formatCausal; format++ {
		f.Add(format, []byte{2, 1, 1, 1, 0, 0})
	}
	f.Fuzz(func(t *testing.T, format byte, body []byte) {
		r, err := Decode(nil, end(append(begin(nil, format), body...), 0, nil))
		if err != nil {
			return
		}
		again, err := Decode(nil, Append(nil, nil, &r))
		require.NoError(t, err)
		require.Equal(t, r.Stamp, again.Stamp)
	})
}
