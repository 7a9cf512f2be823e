package exchange

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

// writes returns a JSON file with one write for each pair of extra members: those of the
// invocation, and those of the completion.
func writes(members ...string) string {
	var b strings.Builder
	for i, extra := range members {
		fmt.Fprintf(&b, `{"type":%q,"process":0,"f":"write","value":%d%s}`+"\n", [...]string{"invoke", "ok"}[i%2], i/2, strings.TrimSuffix(","+extra, ","))
	}
	return b.String()
}

func spansOf(h *history.History) (all []string) {
	for _, o := range h.Ops {
		all = append(all, fmt.Sprintf("%d %s %d-%d", o.Process, h.KeyName(o.Key), o.Call, o.Return))
	}
	return all
}

func TestTimes(t *testing.T) {
	const day = 1770076800_000_000_000 // 2026-02-03
	for _, c := range []struct {
		call, end string
		from, to  int64
	}{
		{`"ts":3`, `"ts":4`, 3, 4},
		{`"timestamp":"3"`, `"timestamp":4`, 3, 4},
		{`"time_ms":3`, `"time_ms":4.5`, 3e6, 4.5e6},
		{`"timeMicros":3`, `"timeMicros":4`, 3e3, 4e3},
		{`"unix_s":3`, `"unix_s":4`, 3e9, 4e9},
		{`"time":3`, `"time":3.000000001`, 3e9, 3e9 + 1},
		{`"time":1e-7`, `"time":2.5e-1`, 100, 2.5e8},
		{`"time":1770076800.123456789`, `"time":1770076801`, day + 123456789, day + 1e9},
		{`"time":1770076800000.5`, `"time":1770076800001`, day + 5e5, day + 1e6},
		{`"time":-0.5`, `"time":0.25`, 0, 7.5e8},
		{`"start":3`, `"start":3,"end":4`, 3, 4},
		{`"invoked_at_ms":3`, `"completed_at_ms":4`, 3e6, 4e6},
		{`"time":3,"ts":90,"wall":7`, `"time":4,"ts":[1,2],"end":1`, 3, 4},
		{`"time":"2026-02-03T00:00:00Z"`, `"time":"2026-02-03T01:00:00.000000001+01:00"`, day, day + 1},
		{`"@timestamp":"2026-02-03 00:00:00,5"`, `"@timestamp":"2026-02-03t00:00:01"`, day + 5e8, day + 1e9},
		{`"time":"2026-02-02 23:00:00-01"`, `"time":"2026-02-03 01:30:01 +0130 XT m=+0.1"`, day, day + 1e9},
	} {
		h, err := Import(strings.NewReader(writes(c.call, c.end)), "h")
		if assert.NoError(t, err, c.call) {
			assert.Equal(t, [2]int64{c.from, c.to}, [2]int64{h.Ops[0].Call, h.Ops[0].Return}, c.call)
		}
	}
	h := importText(t, `{:process 0 :type :invoke :f :read :time #inst "2026-02-03T00:00:00.001-00:00"}`)
	require.EqualValues(t, day+1e6, h.Ops[0].Call)
}

func TestFieldsThatMayDecideAreNamed(t *testing.T) {
	const txn = `{"type":"ok","f":"txn","value":[["r",1,null]],`
	for _, c := range [][2]string{
		{writes(`"kye":"a"`), "--field kye=key"},
		{writes(`"keyy":"a"`), "--field keyy=key"},
		{writes(``, `"ky":"a"`), "--field ky=key"},
		{writes(`"k":1`), "--field k=key"},
		{writes(`"register_id":1`), "--field register_id=key"},
		{writes(`"topic":"a"`), "--field topic=key"},
		{writes(`"topic":"a","key":1`), "--field topic=key"},
		{writes(`"table":"a","key":1`, ``, `"table":"b","key":1`), `h:3: unknown field "table"`},
		{writes(`"id":"a"`, ``, `"id":"b"`, ``, `"id":"a"`), `h:5: unknown field "id"`},
		{writes(`"name":"a"`, ``, `"name":"a"`, ``, `"name":"b"`), `h:5: unknown field "name"`},
		{writes(`"tmie":1`), "--field tmie=time"},
		{writes(`"t":1`), "--field t=time"},
		{writes(`"wall clock":1`), `--field "wall clock=time"`},
		{writes(`"zeit":"2026-02-03T00:00:00Z"`), "--field zeit=time"},
		{writes(`"seq":1`), "--field seq=index"},
		{writes(``, `"start":1,"end":2`), "--field start=time"},
		{writes(`"ts":1,"timestamp":2`), `"ts" and "timestamp" could both be the time`},
		{writes(`"ts":1`, ``), `the field "ts"`},
		{writes(`"time":"noon"`), `not "noon"`},
		{writes(`"time":"2026-02-03 00:00:00 CET"`), "a number or a date"},
		{writes(`"time":"0001-01-01T00:00:00Z"`), "out of range"},
		{writes(`"time":1e400`), "out of range"},
		{writes(`"time":1`, `"time":"2026-02-03T00:00:00Z"`), "an earlier one is a number"},
		{writes(`"time":"2026-02-03T00:00:00Z"`, `"time":"2026-02-03T00:00:00"`), "without a time zone"},
		{writes(`"session":1`, ``, `"session":2`), "--field session=process"},
		{`{"type":"invoke","f":"read","clientId":1}`, "--field clientId=process"},
		{txn + `"session":1}`, "--field session=process"},
		{txn + `"time":5,"latency_ms":1}`, `"latency_ms" may be a duration`},
		{txn + `"start_ts":5,"commit_ts":6,"time":900}`, `a start in "start_ts", but no end`},
		{txn + `"start":5,"end":4}`, "before its start"},
		{txn + `"start":5,"end":6}` + txn + `"end":7}`, "has no start"},
		{"{:index 0 :time 0 :process 0 :type :invoke :f :send :value 1 :topic :a}", "--field topic=key"},
		{"process,type,f,value,kye\n0,invoke,write,1,a\n", "h:2: unknown field \"kye\""},
		{`{"Input":{"Op":"get"},"Key":"a","Call":0,"Output":1,"Return":1}`, "must be inside the Input"},
	} {
		_, err := Import(strings.NewReader(c[0]), "h")
		assert.ErrorContains(t, err, c[1], c[0])
	}
}

func TestFieldsThatDecideNothing(t *testing.T) {
	for _, in := range []string{
		writes(`"id":1,"request_id":"a"`, `"id":1`, `"id":2,"request_id":"b"`, `"id":2`),
		writes(`"timeout_ms":5,"host":"n1","attempt":1,"client":"c1","session":"s"`, `"latency_ms":3,"complete":true,"shard":4`),
		writes(`"key":1,"partition":1,"idempotency_key":"a"`, ``, `"key":2,"partition":2`, ``),
		`{:index 0 :time 5 :process 0 :type :invoke :f :assign :value [1] :seek-to-beginning? true :sub-via #{:assign} :keys [1]}
		 {:index 1 :time 6 :process 0 :type :ok :f :assign :value [1] :ts "1.0,2" :rebalance-log [] :poll-ms 100 :debug {:key 1} :node "n1" :exception nil}
		 {:index 2 :time 7 :process 0 :type :invoke :f :poll :value [[:poll]] :poll-ms 100 :final? true}`,
	} {
		_, err := Import(strings.NewReader(in), "h")
		assert.NoError(t, err, in)
	}
}

func TestMappedFields(t *testing.T) {
	for _, c := range []struct {
		in     string
		fields Fields
		want   []string
	}{
		{writes(`"Kye":"a","when":3`, `"when":4`), Fields{Roles: map[string]string{"kye": "key", "when": "time"}}, []string{"0 a 3-4"}},
		{writes(`"session":7,"time":1,"mono":3`, `"session":7,"time":0,"mono":4`), Fields{Roles: map[string]string{"session": "process", "mono": "time"}}, []string{"7  3-4"}},
		{writes(`"topic":"t","key":1`, `"key":1`), Fields{Roles: map[string]string{"topic": "key"}}, []string{`0 {:key 1, :topic "t"} 0-1`}},
		{writes(`"topic":"t","key":1`, ``), Fields{Roles: map[string]string{"topic": "key"}, Ignore: []string{"key"}}, []string{"0 t 0-1"}},
		{writes(`"kye":1,"ts":9`, `"ts":2`), Fields{Ignore: []string{"kye", "ts"}}, []string{"0  0-1"}},
		{"wer,wie,was,ein,aus,von,bis\n1,ok,read,,5,7,9\n2,info,write,5,,3,\n",
			Fields{Roles: map[string]string{"wer": "process", "wie": "type", "was": "f", "ein": "value", "aus": "output", "von": "start", "bis": "end"}}, []string{"2  3-3", "1  7-9"}},
		{"host,thread,type,f,value,start,end\na,1,ok,write,1,0,5\nb,1,ok,write,2,1,2\n", Fields{Roles: map[string]string{"host": "process", "thread": "process"}}, []string{"0  0-5", "1  1-2"}},
	} {
		h, err := Importer{Fields: &c.fields}.Import(strings.NewReader(c.in), "h")
		if assert.NoError(t, err, c.in) {
			assert.Equal(t, c.want, spansOf(h), c.in)
		}
	}
	h, err := Importer{Independent: true}.Import(strings.NewReader(events("0 invoke write [1 2] :key :a", "0 ok write [1 2]", "0 invoke write [1 3] :key :b")), "h")
	require.NoError(t, err)
	require.Len(t, h.Keys, 2, "a key beside an independent key is part of it")

	_, err = Importer{Fields: &Fields{Roles: map[string]string{"topic": "key"}}}.Import(strings.NewReader(events("0 invoke send [[:send 1 2]] :topic :a")), "h")
	require.ErrorContains(t, err, "name their own keys")
}

// A process may begin an operation in the instant in which its last one ended, on any line.
func TestWholeOperations(t *testing.T) {
	h := importText(t, "process,type,f,key,value,start,end\n0,ok,read,x,1,5,9\n0,ok,write,x,1,5,5\n0,fail,cas,x,\"[2,3]\",1,5\n")
	require.Equal(t, []string{"0 x 1-5", "0 x 5-5", "0 x 5-9"}, spansOf(h))
	require.Equal(t, []string{"x failed to change from 2 to 3", "x wrote 1", "x read 1"}, deedsOf(h))

	for _, end := range []string{"", "-1", "9223372036854775807", "never"} {
		require.Equal(t, []string{"0  3-3"}, spansOf(importText(t, "process,type,f,value,start,end\n0,info,write,1,3,"+end+"\n")), end)
	}

	const txn = `{"type":"ok","value":[["append",1,%d]],"start":%d,"time":9}`
	require.Equal(t, []string{"1  2-9", "0  3-9"}, spansOf(importText(t, fmt.Sprintf(txn+txn, 1, 3, 2, 2))))
}

func TestEventsOfNoClient(t *testing.T) {
	write := func(i int) string {
		return events(fmt.Sprintf("0 invoke write 1 :index %d @%[1]d", i), fmt.Sprintf("0 ok write 1 :index %d @%[1]d", i+1))
	}
	for _, other := range []string{
		"{:process :checker :type :info :f :analyze}",
		"{:process :membership :type :info :f :add :value \"n4\"}",
		"{:process :watch :type :invoke :f :status}{:process :watch :type :ok :f :status :value {:a 1}}",
		"{:process nil :type :info :f :setup :time :never}",
		"{:process -1 :type :info :f :start}",
		"{:type :log :value \"healing\"}",
		"{:type :info :f :sleep :value [1]}",
		"{:process [:node 1] :type :info :f :crash}",
	} {
		for _, order := range []Order{"", OrderTime} {
			h, err := Importer{Order: order}.Import(strings.NewReader(other+write(2)+other+write(0)), "h")
			if assert.NoError(t, err, other) {
				assert.Len(t, h.Ops, 2, other)
			}
		}
	}
	for in, says := range map[string]string{
		events(":a invoke incr 1", ":a ok incr 1"):                                     `unknown function "incr"`,
		write(0) + events(":a invoke incr 1", ":a ok incr 1", ":a invoke read nil"):    `unknown function "incr"`,
		write(0) + "{:type :info :f :write :value 2}":                                  "no process",
		"{:process :checker :type :info :f :analyze}\n{:type :log :value \"the end\"}": "h:1: no client event found",
	} {
		_, err := Import(strings.NewReader(in), "h")
		assert.ErrorContains(t, err, says, in)
	}
}

func TestTables(t *testing.T) {
	want := importText(t, `{"process":0,"type":"invoke","f":"cas","key":"a b","value":[1,"x"],"time":1}{"process":0,"type":"ok","time":2}
{"process":1,"type":"invoke","f":"read","key":"007","time":2}{"process":1,"type":"ok","value":null,"time":3}`)
	const header, rows = "process,type,f,key,value,time\n", "0,invoke,cas,a b,\"[1,\"\"x\"\"]\",1\n0,ok,cas,,,2\n1,invoke,read,007,,2\n1,ok,read,007,,3\n"
	for name, in := range map[string]string{
		"plain":             header + rows,
		"no last line end":  header + strings.TrimSpace(rows),
		"BOM and CR LF":     "\xef\xbb\xbf" + strings.ReplaceAll(header+rows, "\n", "\r\n"),
		"CR":                strings.ReplaceAll(header+rows, "\n", "\r"),
		"title, empty rows": "Run 7, by client\n# process and type, time\n\n" + header + ",,,,,\n\n" + rows + "# end\n",
		"spreadsheet":       "process;type;f;key;value;time_ns\n0;invoke;cas;a b;[1,\"x\"];1,0\n0;ok;cas;;-;2\n1;invoke;read;007;NA;2\n1;ok;read;007;#N/A;3\n",
		"joined":            header + strings.Replace(rows, "1,invoke", header+"1,invoke", 1),
		"semicolons":        "sep=;\n\"Process\" ; Type ;F;Key;Value;Time;\n0;invoke;cas; a b ;[1,\"x\"];1.0;\n0;OK;cas;;;2;\n1;invoke;read;\"007\";NULL;2;\n1;ok;read;007;null;3;\n",
		"tabs and EDN":      ":process\t:type\t:f\t:value\t:key\t:time\n0\t:invoke\t:cas\t[1 \"x\"]\ta b\t1\n0\t:ok\t:cas\t\t\t2\n1\t:invoke\t:read\tnil\t007\t2\n1\t:ok\t:read\tnil\t007\t3\n",
	} {
		h, err := Import(strings.NewReader(in), "h")
		if assert.NoError(t, err, name) {
			want.UnitGuessed = !strings.Contains(in, "time_ns")
			assert.Equal(t, want, h, name)
		}
	}
	for in, says := range map[string]string{
		header + "0,invoke,cas,x,[1,2],1\n":                      "h:2: the row has 7 cells",
		header + "0,invoke,write,x,1\n":                          "h:2: the row has 5 cells",
		header + "0,invoke,write,x,1,\"1\n0,ok,,,,2\n":           "h:2: unexpected end of file: the quote",
		header + "0,invoke,write,x,\"a\"b,1\n":                   "follows the closing quote",
		"process,type,f,value\n0,invoke,read,\n0,ok,re":          "h:3: the row has 3 cells",
		header + "0,invoke,write,x,\"1,500\",1\n":                "thousands separator",
		"process;type;f;value\n0;invoke;add;1.500\n":             "thousands separator",
		"process,type,f,value,start,end\n0,ok,write,1,#REF!,2\n": "but no start time",
		"0,invoke,write,1\n0,ok,write,1\n":                       "with a header",
	} {
		_, err := Import(strings.NewReader(in), "h")
		assert.ErrorContains(t, err, says, in)
	}
}
