package exchange

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

// layouts print an event from its index, time, type, process, function, key and value.
var layouts = []struct{ name, header, event string }{
	{"edn", "", "{:index %d, :time %d, :type :%s, :process %d, :f :%s, :key %d, :value %d}\n"},
	{"jsonl", "", `{"index":%d,"time":%d,"type":"%s","process":%d,"f":"%s","key":%d,"value":%d}` + "\n"},
	{"csv", "index,time,type,process,f,key,value\n", "%d,%d,%s,%d,%s,%d,%d\n"},
	{"tsv", "index\ttime\ttype\tprocess\tf\tkey\tvalue\n", "%d\t%d\t%s\t%d\t%s\t%d\t%d\n"},
}

// registerFile returns operations of 5 processes on 100 registers; each read follows its write.
func registerFile(header, event string, ops int) []byte {
	file := []byte(header)
	for i := range 2 * ops {
		op := i / 2
		file = fmt.Appendf(file, event, i, 1000*i, [...]string{"invoke", "ok"}[i%2], op%5, [...]string{"write", "read"}[op%2], op/2%100, op/2)
	}
	return file
}

func compressed(t testing.TB, content []byte) map[string][]byte {
	var gz bytes.Buffer
	w := gzip.NewWriter(&gz)
	_, err := w.Write(content)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	z, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1))
	require.NoError(t, err)
	return map[string][]byte{"gzip": gz.Bytes(), "zstd": z.EncodeAll(content, nil)}
}

func streamed(file []byte) (ops []history.Op, err error) {
	_, err = Importer{}.Stream(bytes.NewReader(file), "h", history.Sink{Event: func(e *history.Event) error {
		if e.Done {
			ops = append(ops, e.Op)
		}
		return nil
	}})
	return ops, err
}

// The files are longer than the parsers' window, so events lie across its end.
func TestFormatsAndCompressionAgree(t *testing.T) {
	const ops = 3000
	var want *history.History
	for _, l := range layouts {
		plain := registerFile(l.header, l.event, ops)
		files := compressed(t, plain)
		files["plain"] = plain
		for name, file := range files {
			h, err := Import(io.MultiReader(bytes.NewReader(file)), "h")
			require.NoError(t, err, "%s, %s", l.name, name)
			if want == nil {
				want = h
			}
			require.Len(t, h.Ops, ops)
			require.Equal(t, want, h, "%s, %s", l.name, name)
			events, err := streamed(file)
			require.NoError(t, err)
			require.Equal(t, want.Ops, events, "%s, %s", l.name, name)
		}
	}
}

func TestCompressedFileIsReadAgain(t *testing.T) {
	in := events("0 invoke write 1", "0 ok write 1", `0 invoke write "a"`, `0 ok write "a"`)
	for name, file := range compressed(t, []byte(in)) {
		h, err := Import(io.MultiReader(bytes.NewReader(file)), "h")
		require.NoError(t, err, name)
		require.Equal(t, importText(t, in), h, name)
	}
}

// What is left of a damaged file may end at the end of a line, and must not pass for all of it.
func TestDamagedCompressedFileIsAnError(t *testing.T) {
	for _, l := range layouts {
		for _, ops := range []int{2, 3000} {
			for name, file := range compressed(t, registerFile(l.header, l.event, ops)) {
				for _, keep := range []int{5, len(file) / 2, len(file) - 1} {
					_, err := Import(bytes.NewReader(file[:keep]), "h")
					require.ErrorContains(t, err, name+" data is damaged or truncated", "%s, %d bytes", l.name, keep)
				}
			}
		}
	}
}

func TestImportEndsAtItsDeadline(t *testing.T) {
	for _, l := range layouts {
		_, err := Importer{Deadline: time.Unix(1, 0)}.Import(bytes.NewReader(registerFile(l.header, l.event, 2)), "h")
		require.ErrorIs(t, err, os.ErrDeadlineExceeded, l.name)
	}
}

// Wherever the window ends inside an event, the event is the same.
func TestEveryPlaceOfTheWindowsEnd(t *testing.T) {
	const window = 128 << 10
	for _, c := range []struct{ first, rest string }{
		{"{:process 0 :type :invoke :f :write :value 1}", `#_ x #op{:process 1 :type :invoke :f :write :value {"\u00e9\ud83d\ude00" #{\a 1/2 ##Inf}} :x #<a>} ; c` + "\n"},
		{`{"process":0,"type":"invoke","f":"write","value":1}`, `{"process":1,"type":"invoke","f":"write","value":{"\u00e9\ud83d\ude00\"":[12.5,true,null]}}`},
		{"process,type,f,value\r\n0,invoke,write,1", "\r\n" + `1,invoke,write,"{""a"":` + "\n" + `12}"` + "\r\n"},
	} {
		want := importText(t, c.first+c.rest)
		for inside := range len(c.rest) + 1 {
			require.Equal(t, want, importText(t, c.first+strings.Repeat(" ", window-len(c.first)-inside)+c.rest), "%d bytes into %s", inside, c.rest)
		}
	}
}

// BenchmarkStream is one operation, two events, of a file of registers with Jepsen's fields.
func BenchmarkStream(b *testing.B) {
	for _, l := range layouts {
		b.Run(l.name, func(b *testing.B) {
			file := registerFile(l.header, l.event, b.N)
			b.SetBytes(int64(len(file) / b.N))
			b.ReportAllocs()
			b.ResetTimer()
			_, err := Importer{}.Stream(bytes.NewReader(file), "h", history.Sink{Event: func(*history.Event) error { return nil }})
			require.NoError(b, err)
		})
	}
}
