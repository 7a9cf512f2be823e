package exchange

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

func deedsOf(h *history.History) (all []string) {
	for i := range h.Ops {
		o := &h.Ops[i]
		all = append(all, h.KeyName(o.Key)+" "+optext.Did(h, o)+h.Error(o))
	}
	return all
}

func TestWorkloadsComeBack(t *testing.T) {
	inputs := []string{
		events("0 invoke push 1", "0 ok push 1", "0 invoke pop nil", "0 ok pop 1", "0 invoke pop nil", "0 ok pop nil", "0 invoke pop nil", "0 info pop nil"),
		events(`0 invoke enqueue "a"`, `0 ok enqueue "a"`, "0 invoke dequeue nil", "0 fail dequeue :empty"),
		events(`0 invoke send "a"`, `0 ok send [70 "a"]`, "0 invoke poll [60 5]", `0 ok poll [[70 "a"]]`),
		events("0 invoke raise 4", "0 ok raise 4", "0 invoke read nil", "0 ok read 4"),
		events("0 invoke send 7", "0 ok send [0 7]", "0 invoke poll [0 5]", "0 ok poll [[0 7]]", "0 invoke poll 1", "0 ok poll []", "0 invoke poll 1", "0 fail poll 1"),
		events("0 invoke txn [[:w 1 1] [:r 2 nil] [:r 3 nil]]", "0 ok txn [[:w 1 1] [:r 2 nil] [:r 3 nil]]", "0 invoke txn [[:append 2 1] [:read-all 4 nil]]"),
	}
	for _, name := range []string{"list-append.edn", "elle-completions.json", "drain-reordered.edn", "drain-unknown.edn",
		"maelstrom-unique-ids.edn", "maelstrom-kafka.edn", "porcupine-kv.json", "etcd-robustness.json"} {
		b, err := os.ReadFile("../testdata/forms/" + name)
		require.NoError(t, err)
		inputs = append(inputs, string(b))
	}
	for _, in := range inputs {
		h := importText(t, in)
		for _, f := range []Format{Assay, JSONL, EDN} {
			var b bytes.Buffer
			require.NoError(t, Export(&b, h, f), in)
			back := importText(t, b.String())
			require.Equal(t, deedsOf(h), deedsOf(back), "%s of %s", f, in)
			for i, o := range h.Ops {
				b := back.Ops[i]
				require.True(t, f == EDN || o.Call == b.Call && o.Return == b.Return && o.Process == b.Process, "%s of %s", f, in)
			}
		}
	}
}

// A drain beside another operation may have taken its elements at any time.
func TestConcurrentDrain(t *testing.T) {
	h := importText(t, events("0 invoke drain nil", "1 invoke dequeue nil", "1 ok dequeue 2", "0 ok drain [1 3]"))
	var got []string
	for _, o := range h.Ops {
		got = append(got, fmt.Sprint(o.Process, o.Call, o.Return, o.Out))
	}
	require.Equal(t, []string{"0 0 3 1", "0 0 3 3", "0 0 3 nil", "1 1 2 2"}, got)
}

func TestPositionOfAConsumer(t *testing.T) {
	poll := func(offset int) string {
		return events("0 invoke poll [[:poll]]", fmt.Sprintf("0 ok poll [[:poll {1 [[%d 9]]}]]", offset))
	}
	for before, from := range map[string]history.Value{
		"":      5,
		poll(1): 2,
		poll(1) + events("0 invoke poll [[:poll]]", "0 ok poll [[:poll]]"):        2,
		poll(1) + events("0 invoke poll [[:poll]]", "0 fail poll [[:poll]]"):      5,
		events("0 invoke subscribe [1]", "0 ok subscribe [1]") + poll(1):          5,
		events("0 invoke assign [1]", "0 ok assign [1] :seek-to-beginning? true"): 0,
	} {
		h := importText(t, before+poll(5))
		require.Equal(t, from, h.Ops[len(h.Ops)-1].Arg, before)
	}
}

func TestPorcupine(t *testing.T) {
	const in = `[{"Input":{"Op":2,"Arg1":1,"Arg2":2},"Call":5,"Output":{"Ok":false},"Return":9},
{"Input":{"Op":1,"Arg1":1},"Call":0,"Output":{"Ok":false},"Return":9223372036854775807},
{"Input":{"Op":0,"Arg1":0},"Call":6,"Output":{"Ok":false,"Exists":false,"Value":0},"Return":7}]`
	h := importText(t, in)
	require.Equal(t, []string{" tried to write 1, outcome unknown", " failed to change from 1 to 2", " read nothing"}, deedsOf(h))
	require.Equal(t, history.Other, h.Ops[1].Out)

	h, err := Importer{Model: "mine"}.Import(strings.NewReader(in), "h")
	require.NoError(t, err)
	require.Equal(t, "mine", h.Model)
	require.Equal(t, `{"Op":2,"Arg1":1,"Arg2":2}`, h.Texts[h.Ops[1].Arg])
	require.Equal(t, `{"Ok":false}`, h.Texts[h.Ops[1].Out])
}

const porcupineEvents = `{"Kind":false,"Id":7,"Value":{"Op":1,"Key":"k","Value":"a"}}
{"Kind":"call","Id":3,"Value":{"Op":0,"Key":"k"}}
{"Kind":false,"Id":4,"Value":{"Op":0,"Key":"k"}}
{"Kind":true,"Id":4,"Value":{"Value":"b"}}
{"Kind":"return","Id":3,"Value":{"Value":"a"}}
`

func TestPorcupineEvents(t *testing.T) {
	operations := importText(t, `{"Input":{"Op":1,"Key":"k","Value":"a"},"Call":1,"Return":-1}
{"Input":{"Op":0,"Key":"k"},"Call":2,"Output":"a","Return":5}
{"Input":{"Op":0,"Key":"k"},"Call":3,"Output":"b","Return":4}`)
	require.Equal(t, operations, importText(t, porcupineEvents))

	for last, want := range map[string]string{
		`{"Kind":true,"Id":3,"Value":1}`:  "h:6: the return with the Id 3 follows no call",
		`{"Kind":false,"Id":7,"Value":1}`: "h:6: two calls in progress",
		`{"Kind":false,"Id":8}`:           "h:6: the call with the Id 8 has no Value",
		`{"Id":7,"Value":1}`:              "h:6: a Porcupine event needs",
	} {
		_, err := Import(strings.NewReader(porcupineEvents+last), "h")
		require.ErrorContains(t, err, want)
	}
}

func TestWriteOfNilDeletes(t *testing.T) {
	h := importText(t, events("0 invoke write nil", "0 ok write nil", "0 invoke cas [1 nil]", "0 ok cas [1 nil]"))
	require.Equal(t, history.Delete, h.Ops[0].F)
	require.Equal(t, history.Nil, h.Ops[1].Arg2)

	_, err := Import(strings.NewReader(events("0 invoke write nil", "0 ok write 5")), "h")
	require.ErrorContains(t, err, "line 1 invoked it with nil")
	_, err = Import(strings.NewReader("process,type,f,value,data\n0,invoke,write,,1\n0,ok,write,,1\n"), "h")
	require.ErrorContains(t, err, "h:2: a write has no value")
}

func TestFinalMarkInATable(t *testing.T) {
	for mark, want := range map[string]bool{"TRUE": true, "1": true, "false": false, "0": false} {
		h := importText(t, "PROCESS,TYPE,F,VALUE,FINAL\n0,invoke,read,,\n0,ok,read,1,"+mark+"\n")
		require.Equal(t, want, h.Ops[0].Final(), mark)
	}
}

func TestUnknownActionsOfTheNemesisAreNamed(t *testing.T) {
	const in = `{:process 0 :type :invoke :f :write :value 1}
{:process :nemesis :type :info :f :hammer-time}
{:process :nemesis :type :info :f :netsplit}
{:process 0 :type :ok :f :write :value 1}`

	var ignored []string
	h, err := Importer{Ignored: &ignored}.Import(strings.NewReader(in), "h")
	require.NoError(t, err)
	require.Len(t, h.Faults, 1)
	require.Equal(t, []string{`1 unknown action of the nemesis, which may begin or end a fault: "hammer-time"`}, ignored)
}

func TestIgnoredValuesAreNamed(t *testing.T) {
	for _, c := range []struct{ f, argument, result, want string }{
		{"acquire", "nil", "0", "results of acquire, such as 0 on line 2: fencing tokens"},
		{"acquire", "nil", "{:fence 7}", "results of acquire"},
		{"acquire", "nil", "nil :token 7", `1 field: "token"`},
		{"release", "7", "nil", "arguments of release, such as 7 on line 1"},
		{"delete", "nil", "3", "results of delete"},
		{"dequeue", "2", "1", "arguments of dequeue"},
		{"write", "1", "{:version 3}", "results of write"},
		{"acquire", "nil", "true", ""},
		{"write", "{:a 1}", "{:a 1}", ""},
		{"read", "1", "1 :final? true", ""},
	} {
		var ignored []string
		in := strings.Repeat(events("0 invoke "+c.f+" "+c.argument, "0 ok "+c.f+" "+c.result), 2)
		_, err := Importer{Ignored: &ignored}.Import(strings.NewReader(in), "h")
		require.NoError(t, err)
		if c.want == "" {
			require.Empty(t, ignored, in)
			continue
		}
		require.Len(t, ignored, 1, in)
		require.Contains(t, ignored[0], c.want)
	}
}

func TestWorkloadsThatAreRefused(t *testing.T) {
	for in, says := range map[string]string{
		events("0 invoke txn [[:append 1 1] [:w 1 2]]"):                            "both as a list and as a register",
		events("0 ok txn [[:append 1 1]]", "0 invoke txn [[:append 1 2]]"):         "h:2: found an invocation, but",
		events("0 invoke send 7", "0 ok send 7"):                                   "[offset 7]",
		events("0 invoke poll nil"):                                                "its starting offset",
		events("0 invoke send [[:send 1 2]]", "0 ok send [[:send 3 [0 2]]]"):       "that line 1 invoked",
		events("0 invoke drain nil", "0 ok drain 3"):                               "the elements",
		`{"Input":{},"Call":0,"Output":{},"Return":1}`:                             "exported",
		`{"Input":{"Op":0,"Key":"x","Value":"a"},"Call":0,"Return":1}`:             "does not match",
		`{"Input":{"Op":1,"Key":"x","Value":"a","Version":1},"Call":0,"Return":1}`: `unknown field "Version"`,
		`{"Input":{"Type":"range","Range":{}},"Call":0,"Output":{},"Return":1}`:    "neither a Revision nor an Error",
	} {
		_, err := Import(strings.NewReader(in), "h")
		require.ErrorContains(t, err, says)
	}
}

// Each of these has something that decides the verdict, and has no place in a history.
func TestNothingThatMattersIsDropped(t *testing.T) {
	call := func(in, out string) string { return `{"Call":0,"Return":1,"Input":` + in + `,"Output":` + out + `}` }
	for _, c := range [][2]string{
		{call(`{"Op":"enqueue","Value":1}`, `false`), "returns false"},
		{call(`{"Op":2,"Key":"k","Value":"a"}`, `{"Value":"old"}`), `returns "old"`},
		{call(`{"Op":"dequeue","Arg1":0}`, `{"Ok":false,"Value":0}`), "not Ok"},
		{call(`{"Op":"put","Arg1":0,"Value":5}`, `{}`), "both Value and Arg1"},
		{call(`{"Op":"put","Arg1":1,"Arg2":5}`, `{}`), "only a cas"},
		{call(`{"Op":"acquire","Value":2}`, `true`), "does not match"},
		{call(`{"Type":"range","Range":{"Start":"a","WithPrefix":true}}`, `{"Revision":1}`), `unknown field "WithPrefix"`},
		{call(`{"Type":"txn","Txn":{"Conditions":[{"Key":"a","ExpectedValue":"b"}]}}`, `{"Revision":1}`), `unknown field "ExpectedValue"`},
		{events("0 invoke acquire nil", "0 ok acquire false"), "record a rejected operation as fail"},
		{events("0 invoke write 1", "0 ok write 1", "0 invoke assign 2", "0 ok assign 2"), "h:3: assign is supported only"},
	} {
		_, err := Import(strings.NewReader(c[0]), "h")
		assert.ErrorContains(t, err, c[1], c[0])
	}
	importText(t, call(`{"Type":"range","Range":{"Start":"a","CountOnly":false},"Other":{"ID":0}}`, `{"Revision":1,"MemberID":5}`))
	importText(t, call(`{"Op":"put","Value":5}`, `5`)+call(`{"Op":"put","Value":5}`, `"OK"`)+call(`{"Op":"put","Value":5}`, `0`))
}

func TestAnIdentifierDiffersFromItsSpelling(t *testing.T) {
	h := importText(t, events("0 invoke generate nil", "0 ok generate [1]", "0 invoke generate nil", `0 ok generate "[1]"`))
	require.NotEqual(t, h.Ops[0].Out, h.Ops[1].Out)
}

// A value from nowhere leaves no less for it to take.
func TestDrainOfUnknownOutcome(t *testing.T) {
	h := importText(t, events("0 invoke enqueue 1", "0 ok enqueue 1", "0 invoke enqueue 2", "0 ok enqueue 2",
		"0 invoke dequeue nil", "0 ok dequeue 9", "0 invoke drain nil", "0 info drain nil"))
	var got []string
	for _, o := range h.Ops[3:] {
		got = append(got, fmt.Sprint(o.Outcome, o.Out))
	}
	require.Equal(t, []string{"info nil", "info nil"}, got)
}

func TestFinalReadsComeBack(t *testing.T) {
	h := importText(t, events("0 invoke read nil", "0 ok read 1", "0 invoke read nil", "0 ok read 1 :final? true", "0 invoke final-read nil", "0 ok final-read 1"))
	for _, f := range []Format{Assay, JSONL, EDN} {
		var b bytes.Buffer
		require.NoError(t, Export(&b, h, f))
		ops := importText(t, b.String()).Ops
		require.Equal(t, []bool{false, true, true}, []bool{ops[0].Final(), ops[1].Final(), ops[2].Final()}, f)
	}
}

func TestSpellingsOfTheFinalMark(t *testing.T) {
	for field, final := range map[string]bool{
		":final-read? true": true, ":isFinal 1": true, `:final_read "True"`: true,
		":final-read? false": false, ":finalized true": false,
	} {
		h := importText(t, events("0 invoke read nil", "0 ok read 1 "+field))
		require.Equal(t, final, h.Ops[0].Final(), field)
	}
}
