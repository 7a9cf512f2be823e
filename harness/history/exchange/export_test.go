package exchange

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/property"
)

// genText is a text that every format can hold.
var genText = rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"", "a", `"`, `\`, "\n", "\x00", "é", "{}"}))

// genHistory draws a valid history as a recorder makes it: of one kind of
// values, with processes that do one thing at a time, with many ties.
func genHistory(t *rapid.T) *history.History {
	h := &history.History{Errors: []string{""}}
	h.Keys = rapid.SliceOfNDistinct(genText, 1, 4, rapid.ID[string]).Draw(t, "keys")
	if rapid.Bool().Draw(t, "textual") {
		h.Texts = rapid.SliceOfNDistinct(genText, 1, 4, rapid.ID[string]).Draw(t, "texts")
	}
	for _, e := range rapid.SliceOfNDistinct(genText, 0, 3, rapid.ID[string]).Draw(t, "errors") {
		if e != "" {
			h.Errors = append(h.Errors, e)
		}
	}
	value := func() history.Value {
		if len(h.Texts) > 0 {
			return history.Value(rapid.IntRange(0, len(h.Texts)-1).Draw(t, "text"))
		}
		return history.Value(rapid.Int64Range(int64(history.Nil)+1, 1<<63-1).Draw(t, "value"))
	}
	orNil := func() history.Value {
		if rapid.Bool().Draw(t, "nil") {
			return history.Nil
		}
		return value()
	}
	key := func() int32 { return int32(rapid.IntRange(0, len(h.Keys)-1).Draw(t, "key")) }
	now := int64(0)
	free := make([]int64, rapid.IntRange(1, 5).Draw(t, "processes")) // when the process is free again
	fs := []history.F{history.Read, history.Write, history.CAS, history.Delete, history.Transact, history.Acquire, history.Release, history.Add, history.ReadAll}
	if len(h.Texts) > 0 {
		fs = append(fs, history.Append)
	} else {
		fs = append(fs, history.Transfer)
	}
	for range rapid.IntRange(0, 20).Draw(t, "ops") {
		now += rapid.SampledFrom([]int64{0, 0, 1, 2, 1e6}).Draw(t, "wait")
		p := rapid.IntRange(0, len(free)-1).Draw(t, "process")
		if free[p] > now {
			continue
		}
		o := history.Op{F: rapid.SampledFrom(fs).Draw(t, "f"), Process: int32(p), Key: key(), Call: now, Return: history.Never, Out: history.Nil,
			Node: rapid.Int16Range(-1, 4).Draw(t, "node"), Outcome: history.Outcome(rapid.IntRange(0, 2).Draw(t, "outcome"))}
		if o.Outcome != history.Info && rapid.Bool().Draw(t, "told") {
			o.ServedBy(rapid.IntRange(0, 4).Draw(t, "server"))
		}
		txn := history.Txn{}
		switch o.F {
		case history.Write, history.Append, history.Add:
			o.Arg = value()
		case history.CAS:
			o.Arg, o.Arg2 = orNil(), value()
		case history.Transfer:
			from := rapid.IntRange(0, 1000).Draw(t, "from")
			o.Arg = history.Accounts(from, (from+rapid.IntRange(1, history.MaxAccount).Draw(t, "to"))%(history.MaxAccount+1))
			o.Arg2 = history.Value(rapid.Int64Range(1, 1<<62).Draw(t, "amount"))
		case history.Transact:
			for range rapid.IntRange(0, 3).Draw(t, "mops") {
				m := history.Mop{F: history.Read, Key: key(), Value: history.Nil}
				if rapid.Bool().Draw(t, "write") {
					m = history.Mop{F: history.Write, Key: key(), Value: value()}
				}
				txn = append(txn, m)
			}
			o.Arg = history.Value(len(h.Txns))
			h.Txns = append(h.Txns, txn)
		}
		if o.Outcome != history.Info || rapid.Bool().Draw(t, "returns") {
			o.Return = now + rapid.SampledFrom([]int64{0, 1, 2, 3, 1e9}).Draw(t, "takes")
			o.Err = uint16(rapid.IntRange(0, len(h.Errors)-1).Draw(t, "error"))
		}
		if o.F == history.CAS && o.Outcome == history.Fail || (o.F.ReadOnly() || o.F == history.Transact) && o.Outcome == history.OK {
			if o.Out = orNil(); o.F == history.ReadAll && o.Out != history.Nil {
				o.Out = history.Value(len(h.Lists))
				l := history.List{}
				for range rapid.IntRange(0, 4).Draw(t, "long") {
					l = append(l, orNil())
				}
				h.Lists = append(h.Lists, l)
			} else if o.F == history.Transact {
				out := slices.Clone(txn)
				for i := range out {
					if out[i].F == history.Read {
						out[i].Value = orNil()
					}
				}
				o.Out = history.Value(len(h.Txns))
				h.Txns = append(h.Txns, out)
			}
		}
		free[p] = o.Return
		h.Ops = append(h.Ops, o)
	}
	at := int64(0)
	for i := range rapid.IntRange(0, 3).Draw(t, "faults") {
		at += rapid.Int64Range(0, 5).Draw(t, "later")
		proof := func() history.Proof {
			return history.Proof{OK: rapid.Bool().Draw(t, "bit"), At: at, Evidence: genText.Draw(t, "evidence")}
		}
		f := history.Fault{ID: i, Kind: genText.Draw(t, "kind"), Detail: genText.Draw(t, "detail"), Start: at, End: history.Never,
			Nodes: rapid.SliceOfN(rapid.IntRange(0, 4), 0, 3).Draw(t, "nodes")}
		if len(f.Nodes) == 0 {
			f.Nodes = nil
		}
		if rapid.Bool().Draw(t, "impairs") {
			f.Impaired = []history.Link{{From: 2, To: 1}}
		}
		if rapid.Bool().Draw(t, "cuts") {
			f.Partition = &history.Partition{Among: []int{0, 1, 2}, Links: []history.Link{{From: 0, To: 1}, {From: 0, To: 2}}}
		}
		if rapid.Bool().Draw(t, "proved") {
			f.Effect = proof()
		}
		if rapid.Bool().Draw(t, "healed") {
			f.End, f.Recovery = at+3, proof()
		}
		h.Faults = append(h.Faults, f)
	}
	at = 0
	for range rapid.IntRange(0, 3).Draw(t, "phases") {
		p := history.Phase{Name: genText.Draw(t, "phase"), Start: at}
		at += rapid.Int64Range(0, 50).Draw(t, "long")
		p.End = at
		h.Phases = append(h.Phases, p)
	}
	require.NoError(t, h.Validate())
	return h
}

// fact is an operation by meaning: without indices, which may differ between
// histories that say the same.
type fact struct {
	op            history.Op
	key, err      string
	arg, arg2, to string
}

func facts(h *history.History) []fact {
	say := func(v history.Value) string {
		if v == history.Nil || len(h.Texts) == 0 {
			return v.String()
		}
		return "text " + h.Texts[v]
	}
	var fs []fact
	for _, o := range h.Ops {
		f := fact{op: o, key: h.KeyName(o.Key), err: h.Error(&o)}
		switch {
		case o.F == history.Transact:
			f.arg = sayTxn(h, say, o.Arg)
			f.to = "nil"
			if o.Out != history.Nil {
				f.to = sayTxn(h, say, o.Out)
			}
		case o.F.ReturnsList() && o.Out != history.Nil:
			for _, v := range h.Lists[o.Out] {
				f.to += say(v) + "; "
			}
			f.to = "list " + f.to
		default:
			f.arg, f.arg2, f.to = say(o.Arg), say(o.Arg2), say(o.Out)
			if o.F != history.CAS && o.F != history.Transfer {
				f.arg2 = ""
			}
			if o.F != history.CAS && o.F != history.Transfer && o.F != history.Write && o.F != history.Append && o.F != history.Add {
				f.arg = ""
			}
		}
		f.op.Key, f.op.Err, f.op.Arg, f.op.Arg2, f.op.Out = 0, 0, 0, 0, 0
		fs = append(fs, f)
	}
	return fs
}

func sayTxn(h *history.History, say func(history.Value) string, v history.Value) string {
	var b strings.Builder
	for _, m := range h.Txns[v] {
		b.WriteString(m.F.String() + " " + h.KeyName(m.Key) + " " + say(m.Value) + "; ")
	}
	return b.String()
}

func TestLoseNothing(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := genHistory(t)
		var b bytes.Buffer
		require.NoError(t, Export(&b, h, Assay))
		got, err := Import(&b, "h")
		require.NoError(t, err)
		require.Equal(t, h, got)
		require.Equal(t, h.Hash(), got.Hash())

		b.Reset()
		require.NoError(t, Export(&b, h, JSONL))
		got, err = Import(&b, "h")
		require.NoError(t, err)
		require.NoError(t, got.Validate())
		require.Equal(t, facts(h), facts(got))
		require.Equal(t, h.Keys, got.Keys)
		require.Equal(t, h.Faults, got.Faults)
		require.Equal(t, h.Phases, got.Phases)
	})
}

// precedes lists who precedes whom among the operations of which something can
// be concluded, by the operations' indices.
func precedes(ops []history.Op) [][]bool {
	m := make([][]bool, len(ops))
	for i := range ops {
		m[i] = make([]bool, len(ops))
		for j := range ops {
			m[i][j] = binds(&ops[i]) && ops[i].End() < ops[j].Call
		}
	}
	return m
}

// EDN has no ties, and yet no precedence may come or go, except between
// operations of one process in one instant, where it is real.
func TestEDNKeepsPrecedence(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := genHistory(t)
		var b bytes.Buffer
		require.NoError(t, Export(&b, h, EDN))
		got, err := Import(bytes.NewReader(b.Bytes()), "h")
		require.NoError(t, err, b.String())
		require.Len(t, got.Ops, len(h.Ops))

		// The import has them by invocation in the file: find them again by
		// what they are.
		order, err := ednOrder(h)
		require.NoError(t, err)
		var ops []history.Op
		var from []int
		for _, m := range order {
			if m.kind == invokes {
				from = append(from, int(m.index))
				ops = append(ops, h.Ops[m.index])
			}
		}
		before, after := precedes(ops), precedes(got.Ops)
		a, c := facts(&history.History{Ops: ops, Keys: h.Keys, Texts: h.Texts, Txns: h.Txns, Lists: h.Lists, Errors: h.Errors}), facts(got)
		for i := range ops {
			require.Equal(t, ops[i].Outcome, got.Ops[i].Outcome)
			a[i].op, c[i].op = history.Op{}, history.Op{}
			require.Equal(t, a[i], c[i])
			for j := range ops {
				if sequel := ops[i].Process == ops[j].Process && from[i] < from[j]; !sequel {
					require.Equal(t, before[i][j], after[i][j], "%d before %d in\n%s", from[i], from[j], b.String())
				}
			}
		}
	})
}

// Where no two events share an instant, EDN loses nothing of any operation.
func TestEDNLosesNothingOfOperations(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := genHistory(t)
		order, err := timeline(h)
		require.NoError(t, err)
		for i, m := range order {
			if at := int64(1000 + 7*i); m.kind == invokes {
				h.Ops[m.index].Call = at
			} else {
				h.Ops[m.index].Return = at
			}
		}
		// In the order in which they are called now.
		slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return int(a.Call - b.Call) })
		for _, f := range []Format{EDN, JSONL, Assay, EDN} {
			var b bytes.Buffer
			require.NoError(t, Export(&b, h, f))
			got, err := Importer{Format: f}.Import(&b, "h")
			require.NoError(t, err)
			require.Equal(t, facts(h), facts(got), "%s", f)
			h = got
		}
	})
}

// What stands for "absent" in a refused compare-and-set is a number like any other
// elsewhere.
func TestReadsOfReservedNumbers(t *testing.T) {
	h := &history.History{Keys: []string{"x"}, Ops: []history.Op{{F: history.Read, Node: -1, Call: 1, Return: 2, Out: history.Absent, Outcome: history.OK}}}
	for _, f := range []Format{EDN, JSONL} {
		var b bytes.Buffer
		require.NoError(t, Export(&b, h, f))
		require.Equal(t, facts(h), facts(importText(t, b.String())), "%s", f)
	}
}

// A set is read in EDN as Jepsen reads it, and comes back as what it was; where a
// key is read in both ways the words differ.
func TestEDNReadsOfAll(t *testing.T) {
	set := &history.History{Keys: []string{"s"}, Lists: []history.List{{1, 2}}, Ops: []history.Op{
		{F: history.ReadAll, Process: 0, Node: -1, Call: 0, Return: 1, Out: history.Nil, Outcome: history.OK},
		{F: history.Add, Arg: 1, Process: 0, Node: -1, Call: 2, Return: 3, Out: history.Nil, Outcome: history.OK},
		{F: history.ReadAll, Process: 0, Node: -1, Call: 4, Return: 5, Out: 0, Outcome: history.OK},
		{F: history.ReadAll, Process: 0, Node: -1, Call: 6, Return: 7, Out: history.Nil, Outcome: history.Fail},
	}}
	both := *set
	both.Ops = append(slices.Clone(set.Ops), history.Op{F: history.Read, Process: 0, Node: -1, Call: 8, Return: 9, Out: 3, Outcome: history.OK})
	for h, word := range map[*history.History]string{set: ":f :read, :value [1 2]", &both: ":f :read-all, :value [1 2]"} {
		var b bytes.Buffer
		require.NoError(t, Export(&b, h, EDN))
		require.Contains(t, b.String(), word)
		require.Equal(t, facts(h), facts(importText(t, b.String())))
	}
}

func TestFormats(t *testing.T) {
	for name, want := range map[string]Format{"a.assay": Assay, "b/A.JSONL": JSONL, "x.ndjson": JSONL, "y.edn": EDN, "z.log": Log} {
		got, ok := FormatOf(name)
		require.True(t, ok)
		require.Equal(t, want, got)
	}
	_, ok := FormatOf("history.txt")
	require.False(t, ok)
	h := &history.History{Keys: []string{"x"}, Phases: []history.Phase{{Name: "a", End: 9}}, Faults: []history.Fault{{Kind: "kill"}}, Ops: []history.Op{
		{F: history.Read, Process: 0, Call: 1, Return: 1, Out: history.Nil, Outcome: history.OK}}}
	require.Len(t, Lost(h, EDN), 3)
	require.Empty(t, Lost(h, JSONL))
	require.ErrorContains(t, Export(nil, h, Log), "use edn")
	require.ErrorContains(t, Export(nil, h, "xml"), `unknown format "xml"`)
	_, err := Importer{Format: "xml"}.Import(strings.NewReader("[]"), "h")
	require.ErrorContains(t, err, `h:1: unknown format "xml"`)
	_, err = Importer{Format: JSONL}.Import(strings.NewReader("[:a]"), "h")
	require.Error(t, err)
}

func TestExportGolden(t *testing.T) {
	h, err := ImportFile("../testdata/export.jsonl")
	require.NoError(t, err)
	for name, f := range map[string]Format{"../testdata/export.jsonl": JSONL, "../testdata/export.edn": EDN} {
		var b bytes.Buffer
		require.NoError(t, Export(&b, h, f))
		want, err := os.ReadFile(name)
		require.NoError(t, err)
		require.Equal(t, string(want), b.String())
	}
}

func TestExportOfOutsideHistories(t *testing.T) {
	for name := range outside {
		h, err := ImportFile("../testdata/" + name)
		require.NoError(t, err)
		for _, f := range []Format{EDN, JSONL} {
			var b bytes.Buffer
			require.NoError(t, Export(&b, h, f))
			got, err := Import(&b, name)
			require.NoError(t, err)
			require.Equal(t, facts(h), facts(got), name)
		}
	}
}

func TestExportRefuses(t *testing.T) {
	op := history.Op{F: history.Write, Arg: 1, Return: 5, Out: history.Nil, Outcome: history.OK}
	for name, c := range map[string]struct {
		h    history.History
		want string
	}{
		"not valid UTF-8": {history.History{Keys: []string{"\xff"}}, "not valid UTF-8"},
		"not valid":       {history.History{Ops: []history.Op{op}}, "key 0, but there are 0 keys"},
		"write of nil":    {history.History{Keys: []string{"x"}, Ops: []history.Op{{F: history.Write, Arg: history.Nil, Return: 5, Out: history.Nil}}}, "writes nil"},
		"two in flight":   {history.History{Keys: []string{"x"}, Ops: []history.Op{op, op}}, "process 0 invokes operation 1 while its operation 0 is in flight"},
		"time backwards":  {history.History{Keys: []string{"x"}, Ops: []history.Op{{F: history.Read, Call: 3, Return: 3, Out: history.Nil}, op}}, "called before"},
		"unsorted faults": {history.History{Faults: []history.Fault{{Start: 3}, {Start: 2}}}, "fault 1 starts before"},
	} {
		t.Run(name, func(t *testing.T) {
			var b bytes.Buffer
			require.ErrorContains(t, Export(&b, &c.h, JSONL), c.want)
			require.ErrorContains(t, Export(&b, &c.h, EDN), c.want)
		})
	}
}

func FuzzImport(f *testing.F) {
	for _, s := range []string{
		"[{:process 0, :type :invoke, :f :cas, :value [1 2]} ; c\n {:process 0, :type :fail, :f :cas, :seen 3, :error \"x\", :time 9}]",
		"{:process 0 :type :invoke :f :txn :value [[:read :x nil] [:w y 2]]} #_ 3 #tag {:process :nemesis :type :info :f :start}",
		"{:process 0 :type :invoke :f :add :value 1}{:process 0 :type :ok :f :add}{:process 0 :type :invoke :f :read}{:process 0 :type :ok :f :read :value #{1 2}}",
		"INFO  jepsen.util - 3\t:invoke\t:append\t\"a\\n\\u0041\"\nINFO  jepsen.util - 3\t:info\t:append\t:timed-out\n",
		`{"type":"history","version":1,"keys":["x"]}` + "\n" + `{"type":"invoke","process":3,"f":"write","value":1,"time":5}` + "\n" + `{"type":"ok","process":3,"f":"write","time":6}`,
		"title\n\nProcess;Type;F;Key;Value;time_ms\r\n0;invoke;cas;x;\"[1, \"\"a\"\"]\";1.5\r\n0;fail;cas;x;;2\r\n",
		"process\ttype\tf\tvalue\tstart\tend\na\tok\ttxn\t[[\"append\",1,{\"b\":null}]]\t2026-02-03 08:15:00+01\t2026-02-03T08:15:00.5Z\n",
		"{:process :db :type :info :f :grow}{:process 0 :type :invoke :f :write :key #:a{:b 0x1F} :value #x[2r11 -3/6 ##NaN \\space s] :ts 1e-3 :id 1}",
		events("0 invoke write nil", "0 ok write nil", "0 invoke cas [1 nil]", "1 invoke acquire 2", "1 ok acquire 7"),
		events("0 invoke read [[:r 0 nil] [:r 1 nil]] :final? true", "0 ok read [[:r 0 1] [:r 1 nil]]"),
		porcupineEvents,
		`{"type":"fault","kind":"kill","start":3,"end":2}` + "\n" + `{"type":"phase","name":"a","start":3}` + "\n" + `{"type":"end","time":9}`,
	} {
		f.Add([]byte(s))
	}
	for _, file := range compressed(f, []byte(events("0 invoke write 1"))) {
		f.Add(file)
	}
	forms, err := filepath.Glob("../testdata/forms/*.*")
	require.NoError(f, err)
	for _, name := range forms {
		b, err := os.ReadFile(name)
		require.NoError(f, err)
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, in []byte) {
		h, err := Import(bytes.NewReader(in), "h")
		if err != nil {
			var ie *ImportError
			require.ErrorAs(t, err, &ie)
			require.GreaterOrEqual(t, ie.Line, 1)
			if !bytes.ContainsAny(in[:min(4, len(in))], "\x1f\x28\x18") { // not compressed
				require.LessOrEqual(t, ie.Line, bytes.Count(in, []byte("\n"))+bytes.Count(in, []byte("\r"))+1)
			}
			return
		}
		require.NoError(t, h.Validate())
		if slices.ContainsFunc(h.Ops, func(o history.Op) bool { return o.Process > 1<<30 }) || exportable(h) != nil {
			return
		}
		var b bytes.Buffer
		if _, err := timeline(h); err != nil {
			return // from a file of our own, which holds what was recorded
		}
		require.NoError(t, Export(&b, h, JSONL))
		got, err := Import(bytes.NewReader(b.Bytes()), "h")
		require.NoError(t, err)
		require.Equal(t, facts(h), facts(got))
		b.Reset()
		require.NoError(t, Export(&b, h, EDN))
		_, err = Import(&b, "h")
		require.NoError(t, err)
	})
}

// BenchmarkImportEDN is one operation, two maps, of a large history.
func BenchmarkImportEDN(b *testing.B) { benchmarkImport(b, EDN) }

// BenchmarkImportJSONL is one operation, two lines.
func BenchmarkImportJSONL(b *testing.B) { benchmarkImport(b, JSONL) }

func benchmarkImport(b *testing.B, f Format) {
	h := &history.History{Keys: []string{"x"}}
	for i := range b.N {
		at := int64(i) * 3000
		h.Ops = append(h.Ops, history.Op{F: history.Write, Arg: history.Value(i), Process: int32(i % 10), Call: at, Return: at + 2000, Out: history.Nil, Outcome: history.OK})
	}
	var w bytes.Buffer
	if err := Export(&w, h, f); err != nil {
		b.Fatal(err)
	}
	b.SetBytes(int64(w.Len() / b.N))
	b.ResetTimer()
	if _, err := Import(&w, "h"); err != nil {
		b.Fatal(err)
	}
}

// Two processes whose operations return in one instant, and who go on in it:
// all four overlap, and no order of events with two process numbers says so.
func TestEDNGivesAProcessOfItsOwn(t *testing.T) {
	h := &history.History{Keys: []string{""}, Ops: []history.Op{
		{F: history.Write, Arg: 1, Process: 0, Node: -1, Call: 0, Return: 5, Out: history.Nil, Outcome: history.OK},
		{F: history.Write, Arg: 2, Process: 1, Node: -1, Call: 0, Return: 5, Out: history.Nil, Outcome: history.OK},
		{F: history.Write, Arg: 3, Process: 0, Node: -1, Call: 5, Return: 9, Out: history.Nil, Outcome: history.OK},
		{F: history.Write, Arg: 4, Process: 1, Node: -1, Call: 5, Return: 9, Out: history.Nil, Outcome: history.OK},
	}}
	var b bytes.Buffer
	require.NoError(t, Export(&b, h, EDN))
	got := importText(t, b.String())
	for i := range got.Ops {
		for j := range got.Ops {
			require.GreaterOrEqual(t, got.Ops[i].End(), got.Ops[j].Call, "%d must not precede %d in\n%s", i, j, b.String())
		}
	}
	require.EqualValues(t, 2, got.Ops[2].Process)
	// Alone, the process keeps its number: its own order is real.
	h.Ops = []history.Op{h.Ops[0], h.Ops[2]}
	b.Reset()
	require.NoError(t, Export(&b, h, EDN))
	got = importText(t, b.String())
	require.Zero(t, got.Ops[1].Process)
}

// What a refused compare-and-set saw outlives every format, and is no other thing
// afterwards.
func TestRefusedCASInEveryFormat(t *testing.T) {
	h := &history.History{Keys: []string{"x"}, Errors: []string{""}}
	for i, out := range []history.Value{7, history.Absent, history.Other, history.Nil} {
		at := int64(10 * i)
		h.Ops = append(h.Ops, history.Op{F: history.CAS, Arg: 1, Arg2: 2, Out: out, Outcome: history.Fail, Call: at, Return: at + 5, Node: -1})
	}
	for _, f := range []Format{Assay, JSONL, EDN} {
		var b bytes.Buffer
		require.NoError(t, Export(&b, h, f))
		got, err := Import(&b, "h")
		require.NoError(t, err)
		require.Equal(t, h.Ops, got.Ops, f)
	}
	_, err := Import(bytes.NewBufferString(`{"type":"invoke","process":0,"f":"cas","value":[1,2]}
{"type":"fail","process":0,"f":"cas","refused":"perhaps"}`), "h.jsonl")
	require.ErrorContains(t, err, `absent or other, not "perhaps"`)
}
