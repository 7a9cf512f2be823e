package history

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "write the golden files in testdata anew")

func encode(t require.TestingT, h *History) []byte {
	var b bytes.Buffer
	require.NoError(t, Encode(&b, h))
	return b.Bytes()
}

// Every change of a history changes its hash.
func TestHashSeesEverything(t *testing.T) {
	fresh := func() *History {
		return &History{
			Keys: []string{"x", "y"}, Texts: []string{"a", "b"}, Txns: []Txn{{{F: Read}}}, Errors: []string{"", "e"},
			Ops:    []Op{{}, {}},
			Faults: []Fault{{Nodes: []int{1}}},
			Phases: []Phase{{}},
		}
	}
	seen := map[[32]byte]int{fresh().Hash(): -1}
	for i, change := range []func(h *History){
		func(h *History) { h.Keys[1] = "z" },
		func(h *History) { h.Keys = []string{"xy"} },
		func(h *History) { h.Keys, h.Texts = h.Keys[:1], append([]string{"y"}, h.Texts...) },
		func(h *History) { h.Texts[1] = "c" },
		func(h *History) { h.Txns[0][0].F = Write },
		func(h *History) { h.Txns[0][0].Key = 1 },
		func(h *History) { h.Txns[0][0].Value = 1 },
		func(h *History) { h.Errors[1] = "f" },
		func(h *History) { h.Ops = h.Ops[:1] },
		func(h *History) { h.Ops[1].Call = 1 },
		func(h *History) { h.Ops[1].Return = 1 },
		func(h *History) { h.Ops[1].Arg = 1 },
		func(h *History) { h.Ops[1].Arg2 = 1 },
		func(h *History) { h.Ops[1].Out = 1 },
		func(h *History) { h.Ops[1].Process = 1 },
		func(h *History) { h.Ops[1].Key = 1 },
		func(h *History) { h.Ops[1].Node = 1 },
		func(h *History) { h.Ops[1].Err = 1 },
		func(h *History) { h.Ops[1].F = 1 },
		func(h *History) { h.Ops[1].Outcome = 1 },
		func(h *History) { h.Faults[0].ID = 1 },
		func(h *History) { h.Faults[0].Kind = "k" },
		func(h *History) { h.Faults[0].Detail = "d" },
		func(h *History) { h.Faults[0].Nodes[0] = 2 },
		func(h *History) { h.Faults[0].Start = 1 },
		func(h *History) { h.Faults[0].End = 1 },
		func(h *History) { h.Faults[0].Effect.OK = true },
		func(h *History) { h.Faults[0].Effect.At = 1 },
		func(h *History) { h.Faults[0].Recovery.Evidence = "e" },
		func(h *History) { h.Phases[0].Name = "p" },
		func(h *History) { h.Phases[0].Start = 1 },
		func(h *History) { h.Phases[0].End = 1 },
		func(h *History) { h.Cut = &CutError{} },
	} {
		h := fresh()
		change(h)
		sum := h.Hash()
		require.NotContains(t, seen, sum, "the same hash after changes %d and %d", i, seen[sum])
		seen[sum] = i
	}
}

// A history of every kind of event, in small chunks.
func everything(w *bytes.Buffer) *History {
	r := NewRecorder(w, ChunkSize(24))
	r.SetKeys([]string{"x", "y"})
	r.Phase(PhaseBefore, 0)
	read := r.Txn(Txn{{F: Read, Key: 1, Value: Nil}, {F: Write, Value: 6}})
	a := r.Invoke(Op{F: Write, Arg: 5, Process: 1, Node: 3, Call: 1000})
	b := r.Invoke(Op{F: Transact, Arg: read, Process: 2, Node: -1, Call: 1500})
	f := r.FaultStart(Fault{Kind: "kill", Detail: "node 1", Nodes: []int{1}, Start: 1600})
	r.FaultEffect(f, Proof{OK: true, At: 1700, Evidence: "gone"})
	r.Complete(b, r.Txn(Txn{{F: Read, Key: 1, Value: 4}, {F: Write, Value: 6}}), OK, 1800, "")
	r.Phase(PhaseFaults, 1850)
	r.Complete(a, Nil, Info, 1900, "timeout")
	r.Complete(r.Invoke(Op{F: CAS, Arg: 1, Arg2: 2, Call: 1950}), 7, Fail, 1999, "")
	r.FaultRecovery(f, Proof{OK: true, At: 2100, Evidence: "back"}, 2000)
	r.Invoke(Op{F: Read, Process: 4, Call: 2500})
	r.Close(3000)
	return r.History()
}

// The bytes of a file are a promise to files that exist.
func TestFormatStaysTheSame(t *testing.T) {
	var b bytes.Buffer
	h := everything(&b)
	if *update {
		require.NoError(t, os.WriteFile("testdata/format-2.hex", []byte(hex.Dump(b.Bytes())), 0o644))
	}
	want, err := os.ReadFile("testdata/format-2.hex")
	require.NoError(t, err)
	require.Equal(t, string(want), hex.Dump(b.Bytes()), "a change of the format needs a new version")
	got, err := Decode(&b)
	require.NoError(t, err)
	require.Equal(t, h, got)
}

func TestOnlyUntimedFilesHaveVersion3(t *testing.T) {
	h := everything(new(bytes.Buffer))
	require.EqualValues(t, 2, encode(t, h)[len(Magic)])
	stored := h.Hash() // the hashes of release 6 do not cover Untimed

	h.Untimed = true
	file := encode(t, h)
	require.EqualValues(t, 3, file[len(Magic)])
	for _, version := range []byte{3, 2} { // release 6 wrote the same events as version 2
		file[len(Magic)] = version
		got, err := Decode(bytes.NewReader(file))
		require.NoError(t, err)
		require.Equal(t, h, got)
		require.True(t, got.HasHash(stored))
	}
}

// A file of version 1 is read as ever.
func TestFormatOfBefore(t *testing.T) {
	dump, err := os.ReadFile("testdata/format-1.hex")
	require.NoError(t, err)
	var file []byte
	for line := range strings.Lines(string(dump)) {
		if len(line) > 60 {
			line = line[10:58]
		} else {
			continue // the length
		}
		b, err := hex.DecodeString(strings.ReplaceAll(line, " ", ""))
		require.NoError(t, err)
		file = append(file, b...)
	}
	got, err := Decode(bytes.NewReader(file))
	require.NoError(t, err)
	var b bytes.Buffer
	require.Equal(t, everything(&b), got)
}

// A chunk that is not there is missed, wherever it stood, and so is one that stands
// there twice or elsewhere.
func TestDecodeMissingChunks(t *testing.T) {
	var b bytes.Buffer
	everything(&b)
	var chunks [][]byte
	for rest := b.Bytes()[headerSize:]; len(rest) > 0; {
		n := chunkHeaderSize + int(binary.LittleEndian.Uint32(rest))
		chunks = append(chunks, rest[:n])
		rest = rest[n:]
	}
	require.Greater(t, len(chunks), 5)
	at := int64(headerSize)
	for i := range chunks {
		missing := slices.Delete(slices.Clone(chunks), i, i+1)
		twice := slices.Insert(slices.Clone(chunks), i, chunks[i])
		for n, of := range [][][]byte{missing, twice} {
			h, err := Decode(bytes.NewReader(append(appendHeader(nil, timedVersion), bytes.Join(of, nil)...)))
			require.NoError(t, err)
			var cut *CutError
			require.ErrorAs(t, h.Cut, &cut, "chunk %d is missing or there twice", i)
			require.Equal(t, at+int64(n*len(chunks[i])), cut.Offset)
		}
		at += int64(len(chunks[i]))
	}
}

func TestDecodeEveryCut(t *testing.T) {
	var b bytes.Buffer
	whole := everything(&b)
	ops, faults := 0, 0
	for n := range b.Len() {
		h, err := Decode(bytes.NewReader(b.Bytes()[:n]))
		if n < headerSize {
			require.Error(t, err, "%d bytes", n)
			continue
		}
		require.NoError(t, err, "%d bytes", n)
		var cut *CutError
		require.ErrorAs(t, h.Cut, &cut, "the first %d bytes pass for the whole", n)
		require.LessOrEqual(t, cut.Offset, int64(n))
		require.NoError(t, h.Validate())
		require.GreaterOrEqual(t, len(h.Ops), ops)
		require.GreaterOrEqual(t, len(h.Faults), faults)
		ops, faults = len(h.Ops), len(h.Faults)
		for i := range h.Ops {
			got, want := h.Ops[i], whole.Ops[i]
			if !got.completed() {
				want.Outcome, want.Return, want.Out, want.Err = Info, Never, Nil, 0
			}
			require.Equal(t, want, got)
		}
		again, err := Decode(bytes.NewReader(encode(t, h)))
		require.NoError(t, err)
		require.Error(t, again.Cut, "a cut history stays one")
		require.Equal(t, h.Hash(), again.Hash())
	}
	require.Equal(t, len(whole.Ops), ops)
}

// No flipped bit goes unnoticed, and what is read is what was written.
func TestDecodeEveryDamage(t *testing.T) {
	var b bytes.Buffer
	whole := everything(&b)
	for i := range b.Len() * 8 {
		damaged := bytes.Clone(b.Bytes())
		damaged[i/8] ^= 1 << (i % 8)
		h, err := Decode(bytes.NewReader(damaged))
		if i/8 < headerSize {
			require.Error(t, err)
			continue
		}
		require.NoError(t, err)
		require.Error(t, h.Cut, "damage is not noticed in bit %d", i)
		require.LessOrEqual(t, len(h.Ops), len(whole.Ops))
		for j := range h.Ops {
			require.Equal(t, whole.Ops[j].Call, h.Ops[j].Call)
		}
	}
}

func TestDecodeTails(t *testing.T) {
	var b bytes.Buffer
	everything(&b)
	for name, tail := range map[string][]byte{
		"zeros":    make([]byte, 4096),
		"the file": b.Bytes(),
		"a chunk":  b.Bytes()[headerSize:],
	} {
		h, err := Decode(bytes.NewReader(append(bytes.Clone(b.Bytes()), tail...)))
		require.NoError(t, err)
		require.Error(t, h.Cut, name)
		require.Len(t, h.Ops, 4, name)
	}
}

// file makes a file of one chunk with a right checksum.
func file(ops uint32, events func(e *encoder)) []byte {
	e := encoder{}
	events(&e)
	c := chunk{payload: e.buf, ops: ops}
	head := c.header()
	return append(append(appendHeader(nil, timedVersion), head[:]...), c.payload...)
}

// A checksum that is right does not make what is wrong right.
func TestDecodeHostile(t *testing.T) {
	num := func(e *encoder, tag byte, us ...uint64) {
		e.tag(tag)
		for _, u := range us {
			e.uint(u)
		}
	}
	read := &Op{F: Read, Call: 5}
	for name, c := range map[string]struct {
		ops    uint32
		events func(e *encoder)
		want   string
	}{
		"unknown event":       {0, func(e *encoder) { num(e, 99) }, "unknown event 99"},
		"key not defined":     {1, func(e *encoder) { e.invoke(read) }, "out of range"},
		"function":            {1, func(e *encoder) { e.key("x"); e.invoke(&Op{F: 77}) }, "unknown function f77"},
		"negative time":       {1, func(e *encoder) { e.key("x"); e.invoke(&Op{F: Read, Call: -1}) }, "called at -1"},
		"text not defined":    {1, func(e *encoder) { e.key("x"); e.text("a"); e.invoke(&Op{F: Write, Arg: 1}) }, "text 1"},
		"texts after numbers": {1, func(e *encoder) { e.key("x"); e.invoke(&Op{F: Write, Arg: 1}); e.text("a") }, "a text value in a history of numbers"},
		"too many":            {1, func(e *encoder) { e.key("x"); e.invoke(read); e.invoke(read) }, "more than the 1"},
		"too few":             {1, func(e *encoder) { e.key("xxxxxx") }, "holds 0 invocations but declares 1"},
		"completion of none":  {0, func(e *encoder) { e.next = 1; e.complete(0, Nil, OK, 5, 0) }, "not invoked"},
		"completed twice":     {1, func(e *encoder) { e.key("x"); e.invoke(read); e.complete(0, 1, OK, 5, 0); e.complete(0, 1, OK, 6, 0) }, "completed twice"},
		"outcome":             {1, func(e *encoder) { e.key("x"); e.invoke(read); e.complete(0, Nil, 3, 5, 0) }, "unknown outcome 3"},
		"before its call":     {1, func(e *encoder) { e.key("x"); e.invoke(read); e.complete(0, Nil, OK, 4, 0) }, "but returned earlier"},
		"never ok":            {1, func(e *encoder) { e.key("x"); e.invoke(read); e.complete(0, Nil, OK, Never, 0) }, "never returned"},
		"error not defined":   {1, func(e *encoder) { e.key("x"); e.invoke(read); e.complete(0, Nil, OK, 5, 1) }, "out of range"},
		"output of a write":   {1, func(e *encoder) { e.key("x"); e.invoke(&Op{F: Write}); e.complete(0, 3, OK, 5, 0) }, "no output"},
		"fault not started":   {0, func(e *encoder) { e.effect(0, Proof{}) }, "not started"},
		"phase ends early":    {0, func(e *encoder) { e.phase("a", 5); e.phase("b", 4) }, `phase "a" ends before`},
		"after the end":       {0, func(e *encoder) { e.end(1); e.key("x") }, "after the end"},
		"long string":         {0, func(e *encoder) { num(e, evKey, 1<<40) }, "truncated inside"},
		"many nodes":          {0, func(e *encoder) { num(e, evFault, 0, 0, 0, 0, 1<<40) }, "truncated inside"},
		"many parts":          {0, func(e *encoder) { num(e, evTxn, 1<<62) }, "truncated inside"},
		"endless number":      {0, func(e *encoder) { e.tag(evEnd); e.buf = append(e.buf, bytes.Repeat([]byte{0xff}, 20)...) }, "truncated inside"},
		"transaction":         {0, func(e *encoder) { e.key("x"); e.txn(Txn{{F: CAS}}) }, "cannot cas"},
	} {
		t.Run(name, func(t *testing.T) {
			h, err := Decode(bytes.NewReader(file(c.ops, c.events)))
			require.NoError(t, err)
			require.ErrorContains(t, h.Cut, c.want)
			require.NoError(t, h.Validate())
		})
	}
}

// A length or a count is a claim: what is not there is not allocated.
func TestDecodeAllocatesWhatIsThere(t *testing.T) {
	claim := func(size, ops uint32) []byte {
		b := appendHeader(nil, timedVersion)
		b = binary.LittleEndian.AppendUint32(b, size)
		b = binary.LittleEndian.AppendUint32(b, ops)
		b = binary.LittleEndian.AppendUint32(b, 0)
		return append(binary.LittleEndian.AppendUint32(b, 0), "some bytes"...)
	}
	for _, in := range [][]byte{claim(maxPayload, 1), claim(maxPayload, maxPayload/minInvoke), claim(100, 1<<31), claim(1<<32-1, 0)} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		h, err := Decode(bytes.NewReader(in))
		runtime.ReadMemStats(&after)
		require.NoError(t, err)
		require.Error(t, h.Cut)
		require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(1<<20))
	}
}

func TestFiles(t *testing.T) {
	var b bytes.Buffer
	h := everything(&b)
	path := filepath.Join(t.TempDir(), "history.assay")
	require.NoError(t, WriteFile(path, h))
	got, err := ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, h, got)
	left, err := os.ReadDir(filepath.Dir(path))
	require.NoError(t, err)
	require.Len(t, left, 1, "no temporary file is left")

	h.Ops[0].Key = 99
	require.ErrorContains(t, WriteFile(path, h), "operation 0: key 99")
	_, err = ReadFile(path)
	require.NoError(t, err, "the file of before is still there")
	_, err = ReadFile(path + "x")
	require.ErrorIs(t, err, os.ErrNotExist)
}

func FuzzRead(f *testing.F) {
	var b bytes.Buffer
	everything(&b)
	f.Add(b.Bytes())
	f.Add(b.Bytes()[:b.Len()/2])
	f.Add([]byte{evPhase, 0, 0, evEnd, 0, evKey}) // an event after the end
	f.Add(file(1, func(e *encoder) { e.key("x"); e.text("a"); e.invoke(&Op{F: Append}); e.end(9) }))
	f.Fuzz(func(t *testing.T, in []byte) {
		check := func(in []byte) {
			h, err := Decode(bytes.NewReader(in))
			if err != nil {
				return
			}
			require.NoError(t, h.Validate())
			again, err := Decode(bytes.NewReader(encode(t, h)))
			require.NoError(t, err)
			require.Equal(t, h.Hash(), again.Hash())
		}
		check(in)
		// The same as the events of a chunk, behind a right checksum.
		n := uint32(bytes.Count(in, []byte{evInvoke}))
		for ops := range min(n, 4) + 1 {
			if len(in) > 0 {
				check(file(ops, func(e *encoder) { e.buf = in }))
			}
		}
	})
}

// BenchmarkRead is one operation read from a file.
func BenchmarkRead(b *testing.B) {
	var w bytes.Buffer
	r := NewRecorder(&w)
	record(r, b.N)
	if err := r.Close(int64(b.N) * 3000); err != nil {
		b.Fatal(err)
	}
	b.SetBytes(int64(w.Len() / b.N))
	b.ResetTimer()
	h, err := Decode(&w)
	if err != nil || h.Cut != nil || len(h.Ops) != b.N {
		b.Fatal(err, h.Cut)
	}
}

// BenchmarkHash is one operation hashed.
func BenchmarkHash(b *testing.B) {
	r := NewRecorder(nil)
	record(r, b.N)
	h := r.History()
	b.ResetTimer()
	h.Hash()
}
