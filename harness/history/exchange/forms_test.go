package exchange

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

// events makes EDN of lines like "0 invoke write 1 @5": process, type, function,
// value, time.
func events(lines ...string) string {
	var b strings.Builder
	for _, l := range lines {
		l, at, timed := strings.Cut(l, " @")
		w := strings.SplitN(l, " ", 4)
		b.WriteString("{:process " + w[0] + " :type :" + w[1] + " :f :" + w[2] + " :value " + w[3])
		if timed {
			b.WriteString(" :time " + at)
		}
		b.WriteString("}\n")
	}
	return strings.ReplaceAll(b.String(), ":f :[", ":f [")
}

// Times that go back are an error only where they change what came before what.
func TestOrdersThatDisagree(t *testing.T) {
	for name, c := range map[string]struct {
		in   string
		line int // of the error, 0 for none
	}{
		"two invocations":              {events("0 invoke write 1 @9", "1 invoke read nil @5", "0 ok write 1 @10", "1 ok read 1 @11"), 0},
		"two completions":              {events("0 invoke write 1 @1", "1 invoke read nil @2", "0 ok write 1 @11", "1 ok read 1 @10"), 0},
		"a completion and a call":      {events("0 invoke write 1 @1", "0 ok write 1 @9", "1 invoke read nil @5", "1 ok read 1 @10"), 3},
		"a call and a completion":      {events("0 invoke write 1 @1", "1 invoke read nil @8", "0 ok write 1 @5", "1 ok read 1 @10"), 3},
		"after an unknown outcome":     {events("0 invoke write 1 @1", "0 info write 1 @9", "1 invoke read nil @5", "1 ok read 1 @10"), 0},
		"after a failure":              {events("0 invoke write 1 @1", "0 fail write 1 @9", "1 invoke read nil @5", "1 ok read nil @10"), 0},
		"on another key":               {strings.Replace(events("0 invoke write 1 @1", "0 ok write 1 @9", "1 invoke read nil @5", "1 ok read nil @10"), ":f :write", ":key 2 :f :write", 1), 0},
		"a nemesis between":            {events(":nemesis info start nil @90", "0 invoke write 1 @1", "0 ok write 1 @9"), 0},
		"an equal time, which is fine": {events("0 invoke write 1 @1", "0 ok write 1 @5", "1 invoke read nil @5", "1 ok read 1 @5"), 0},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Import(strings.NewReader(c.in), "h")
			if c.line == 0 {
				require.NoError(t, err)
				return
			}
			var ie *ImportError
			require.ErrorAs(t, err, &ie)
			require.Equal(t, c.line, ie.Line)
			require.ErrorContains(t, err, "--order")
			for _, o := range []Order{OrderLines, OrderTime} {
				_, err := Importer{Order: o}.Import(strings.NewReader(c.in), "h")
				require.NoError(t, err)
			}
		})
	}
	_, err := Importer{Order: "both"}.Import(strings.NewReader(events("0 invoke write 1")), "h")
	require.ErrorContains(t, err, `unknown order "both"`)
}

// With --order time equal times are concurrent, and the lines may stand anyhow.
func TestOrderOfTimes(t *testing.T) {
	in := events("1 invoke read nil @5", "1 ok read 1 @8", "0 invoke write 1 @2", "0 ok write 1 @5")
	h, err := Importer{Order: OrderTime}.Import(strings.NewReader(in), "h")
	require.NoError(t, err)
	require.Equal(t, history.Write, h.Ops[0].F)
	require.EqualValues(t, 5, h.Ops[0].Return)
	require.EqualValues(t, 5, h.Ops[1].Call)
	_, err = Importer{Order: OrderTime}.Import(strings.NewReader(in+events("2 invoke read nil")), "h")
	require.ErrorContains(t, err, "h:5: an event has no :time")
}

func TestKindsAreKept(t *testing.T) {
	h := importText(t, `{:process 0 :type :invoke :f :write :key 1 :value 1}{:process 0 :type :ok :f :write :key 1}
{:process 0 :type :invoke :f :write :key "1" :value "1"}{:process 0 :type :ok :f :write :key "1"}
{:process 0 :type :invoke :f :write :key :1 :value :1}{:process 0 :type :ok :f :write :key :1}
{:process 0 :type :invoke :f :write :key 1.0 :value 1.0}{:process 0 :type :ok :f :write :key 1}
{:process 0 :type :invoke :f :write :key 1.5 :value 1.50M}{:process 0 :type :ok :f :write :key 1.5 :value 1.5}
{:process 0 :type :invoke :f :write :key true :value true}{:process 0 :type :ok :f :write :key true :value true}`)
	require.Equal(t, []string{"1", `"1"`, ":1", "1.5", "true"}, h.Keys)
	require.Equal(t, []string{"1", `"1"`, ":1", "1.5", "true"}, h.Texts)
	var args []history.Value
	for i := range h.Ops {
		args = append(args, h.Ops[i].Arg)
		require.EqualValues(t, h.Ops[i].Arg, h.Ops[i].Key)
	}
	require.Equal(t, []history.Value{0, 1, 2, 0, 3, 4}, args)
}

// A history that turns out to be one of texts is read again, also from a pipe.
func TestImportReadsAgain(t *testing.T) {
	in := events("0 invoke write 1", "0 ok write 1", "0 invoke write 2", "0 ok write 2", `0 invoke write "a"`, `0 ok write "a"`)
	want := importText(t, in)
	require.Equal(t, []string{"1", "2", "a"}, want.Texts)
	got, err := Import(io.MultiReader(strings.NewReader(in)), "h")
	require.NoError(t, err)
	require.Equal(t, want, got)
	_, err = Importer{}.Stream(strings.NewReader(in), "h", history.Sink{Event: func(*history.Event) error { return nil }})
	require.ErrorIs(t, err, history.ErrNoStream)
}

func TestAccounts(t *testing.T) {
	for read, want := range map[string]struct {
		list     history.List
		accounts []string
	}{
		"{1 20, 0 30}":            {history.List{30, 20}, nil},
		"{0 30, 1 nil}":           {history.List{30, history.Nil}, nil},
		"{:a 30, :b 20}":          {history.List{30, 20}, []string{"a", "b"}},
		"{1000001 30, 1000002 5}": {history.List{30, 5}, []string{"1000001", "1000002"}},
		"{5 30, 60000 5}":         {history.List{30, 5}, []string{"5", "60000"}},
		"{}":                      {history.List{}, nil},
	} {
		h := importText(t, events("0 invoke read nil", "0 ok read "+read))
		require.Equal(t, []history.List{want.list}, h.Lists, read)
		require.Equal(t, want.accounts, h.Accounts, read)
		require.Equal(t, history.ReadAll, h.Ops[0].F)
	}
	_, err := Import(strings.NewReader(events("0 invoke read nil", `0 ok read {:a "x"}`)), "h")
	require.ErrorContains(t, err, "integer balances")
}

// told is what is made of a nemesis' events: kind, start and end.
func told(t *testing.T, lines ...string) []string {
	h := importText(t, events(append([]string{"0 invoke read nil @0"}, lines...)...))
	var all []string
	for _, f := range h.Faults {
		end := "…"
		if f.End != history.Never {
			end = history.Value(f.End).String()
		}
		require.False(t, f.Effect.OK)
		all = append(all, f.Kind+" "+history.Value(f.Start).String()+"–"+end)
	}
	return all
}

func TestNemeses(t *testing.T) {
	twice := func(f string, at string) []string {
		return []string{":nemesis info " + f + " nil @" + at + "0", ":nemesis info " + f + " :done @" + at + "5"}
	}
	all := func(parts ...[]string) (lines []string) {
		for _, p := range parts {
			lines = append(lines, p...)
		}
		return lines
	}
	for name, c := range map[string]struct {
		lines []string
		want  []string
	}{
		"start, stop":           {all(twice("start", "1"), twice("stop", "2"), twice("start", "3"), twice("stop", "4")), []string{"nemesis 10–25", "nemesis 30–45"}},
		"kill, start":           {all(twice("start", "1"), twice("kill", "2"), twice("start", "3"), twice("start", "4")), []string{"kill 20–35"}},
		"kill, restart":         {all(twice("kill", "1"), twice("restart", "2"), twice("start", "3"), twice("stop", "4")), []string{"kill 10–25", "nemesis 30–45"}},
		"kill, start, stop":     {all(twice("kill", "1"), twice("start", "2"), twice("stop", "3")), []string{"kill 10–…"}},
		"stop, start":           {all(twice("stop", "1"), twice("start", "2")), nil},
		"only healed":           {all(twice("stop-partition", "1"), twice("reset-clock", "2"), twice("resume", "3")), nil},
		"names before":          {all(twice("start-partition", "1"), twice("stop-partition", "2")), []string{"partition 10–25"}},
		"names behind":          {all(twice("partition-start", "1"), twice("partition-stop", "2")), []string{"partition 10–25"}},
		"packets and clocks":    {all(twice("start-packet", "1"), twice("bump-clock", "2"), twice("stop-packet", "3"), twice("reset-clock", "4")), []string{"packet 10–35", "clock 20–45"}},
		"of two processes":      {all(twice("kill-pd", "1"), twice("pause-kv", "2"), twice("start-pd", "3"), twice("resume-kv", "4")), []string{"kill 10–35", "pause 20–45"}},
		"to the end":            {twice("pause", "1"), []string{"pause 10–…"}},
		"reported once":         {[]string{":nemesis info partition nil @10", ":nemesis info heal nil @20"}, []string{"partition 10–20"}},
		"words that say little": {all(twice("check-clock-offsets", "1"), twice("shuffle-leader", "2")), nil},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, told(t, c.lines...)) })
	}
	require.Equal(t, []string{"partition 10–25"}, told(t, all(twice("[:cut,:start]", "1"), twice("[:cut,:stop]", "2"))...))
}

// Other tools write a nemesis in JSON as Jepsen does in EDN.
func TestNemesisInJSON(t *testing.T) {
	h, err := ImportFile("../testdata/forms/nemesis.jsonl")
	require.NoError(t, err)
	require.Equal(t, []history.Fault{{Kind: "nemesis", Start: 11, End: history.Never}}, h.Faults)
}

// What a log says beside operations is left out; what it says of an operation is not.
func TestLogs(t *testing.T) {
	const op = "INFO [x] jepsen worker 0 - jepsen.util "
	h := importText(t, op+"0\t:invoke\t:write\t1\n  3\t:ok\t:read\t4\nERROR\n3 rows\n"+op+"Waiting for 3 nodes\n"+op+"0\t:ok\t:write\t1\nat the end")
	require.Len(t, h.Ops, 1)
	h = importText(t, "0\t:invoke\t:write\t1\n0\t:info\t:write\t1\tjava.lang.Error: a\n\nb :info c\n1\t:invoke\t:read\tnil\n")
	require.Len(t, h.Ops, 2)
	require.Equal(t, "java.lang.Error: a", h.Error(&h.Ops[0]))
	for in, says := range map[string]string{
		"INFO jepsen.core - nothing\n":                "h:1: no operation in this log",
		"0\t:invoke\t:write\t1\n0\tok\t:write\t1\n":   "h:2: expected a type like :invoke",
		op + "0\t:invoke\t:write\t1\n" + op + "0\t:o": "h:2: ",
	} {
		_, err := Import(strings.NewReader(in), "h")
		require.ErrorContains(t, err, says)
	}
}

// Every form that people have is read the same a byte at a time, and from memory.
func TestFormsFromPipes(t *testing.T) {
	files, err := filepath.Glob("../testdata/forms/*.*")
	require.NoError(t, err)
	for _, f := range files {
		b, err := os.ReadFile(f)
		require.NoError(t, err)
		want, err := Import(bytes.NewReader(b), "h")
		got, err2 := Import(&oneByte{b}, "h")
		require.Equal(t, err, err2)
		require.Equal(t, want, got, f)
	}
}

type oneByte struct{ b []byte }

func (o *oneByte) Read(p []byte) (int, error) {
	if len(o.b) == 0 {
		return 0, io.EOF
	}
	n := copy(p[:1], o.b)
	o.b = o.b[n:]
	return n, nil
}

// Times below 0 are shifted with all that stands beside them.
func TestTimesBelowZero(t *testing.T) {
	h := importText(t, `{"type":"phase","name":"before","start":-400}
{"type":"fault","kind":"kill","start":-350,"end":-250,"effect":{"ok":true,"at":-340}}
{"type":"invoke","process":0,"f":"write","value":1,"time":-400}
{"type":"ok","process":0,"f":"write","time":-300}
{"type":"end","time":-100}`)
	require.EqualValues(t, 0, h.Ops[0].Call)
	require.EqualValues(t, 100, h.Ops[0].Return)
	require.Equal(t, []history.Phase{{Name: "before", End: 300}}, h.Phases)
	require.Equal(t, []history.Fault{{Kind: "kill", Start: 50, End: 150, Effect: history.Proof{OK: true, At: 60}}}, h.Faults)
}
