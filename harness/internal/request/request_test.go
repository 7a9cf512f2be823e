package request

import (
	"context"
	"errors"
	"fmt"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// canned gives one reply to every request, and records the operands.
type canned struct {
	table *Table
	reply Reply
	sent  []Operands
}

func (c *canned) Carry(ctx context.Context, op Op, o Operands) (*Reply, error) {
	c.sent = append(c.sent, o)
	r := c.reply
	r.Cause = func() error { return errors.New(string(r.Body)) }
	return &r, c.table.Interpret(ctx, op, o.Key, &r)
}

func (*canned) Close() error { return nil }

func clientFor(options driver.Requests, meaning Meaning, body string) (*Client, *canned) {
	t := &Table{}
	for op := range Ops {
		t.Rows[op].Template = "X {key} {value}"
	}
	t.Declare(options)

	carrier := &canned{table: t, reply: Reply{Meaning: meaning, Body: []byte(body)}}
	return NewClient(t, carrier), carrier
}

func readSet(ctx context.Context, path, body string) (history.List, error) {
	c, _ := clientFor(driver.Requests{Set: driver.Set{Value: path}}, Done, body)
	return c.InvokeAll(harness.WithDataType(ctx, harness.TypeSet), "s1", &history.Op{F: history.ReadAll})
}

func TestFormsOfASet(t *testing.T) {
	both := history.List{2, 10}
	for _, c := range []struct {
		path, body string
		want       history.List
	}{
		{"", `["10", 2]`, both},
		{"", "10\r\n2\r\n", both},
		{"", `{"key": "s1", "members": [2, 10]}`, both},
		{"all", `{"all": [2, 10], "removed": [3]}`, both},
		{"{key}.*.name", `{"s1": [{"name": "2"}, {"name": 10}]}`, both},
		{"", "7", history.List{7}},
		{"", "[7, 7]", history.List{7, 7}},
		{"", `["seven"]`, history.List{history.Garbage}},
		{"", "", nil}, {"", "[]", nil}, {"", "null\n", nil}, {"", `{"key": "s1", "members": null}`, nil},
	} {
		got, err := readSet(t.Context(), c.path, c.body)
		require.NoError(t, err, c.body)
		require.Equal(t, c.want, got, c.body)
	}

	for _, body := range []string{`{"all": [2], "removed": [3]}`, `{"size": 2}`, "[2, 1"} {
		var entry replylog.Entry
		_, err := readSet(replylog.With(t.Context(), &entry), "", body)
		require.True(t, harness.IsDefinite(err), body)
		require.True(t, entry.Malformed, body)
	}
}

func FuzzSet(f *testing.F) {
	f.Add("", `{"members": [1, "2"]}`)
	f.Add("a.*.b", `{"a": [{"b": 1}]}`)
	f.Add("", "1\n2")
	f.Fuzz(func(t *testing.T, path, body string) {
		list, err := readSet(t.Context(), path, body)
		require.LessOrEqual(t, len(list), len(body))
		require.True(t, err == nil || harness.IsDefinite(err))
	})
}

func TestFormsOfACounter(t *testing.T) {
	ctx := harness.WithDataType(t.Context(), harness.TypeCounter)
	read := func(path, body string) (history.Value, error) {
		c, _ := clientFor(driver.Requests{Counter: driver.Counter{Value: path}}, Done, body)
		op := history.Op{F: history.Read}
		err := c.Invoke(ctx, "n1", &op)
		return op.Out, err
	}

	for _, c := range [][2]string{{"", "-4\n"}, {"", `{"total": "-4"}`}, {"total", `{"total": -4, "version": 9}`}} {
		got, err := read(c[0], c[1])
		require.NoError(t, err, c)
		require.EqualValues(t, -4, got, c)
	}

	_, err := read("", `{"total": -4, "version": 9}`)
	require.ErrorContains(t, err, "counter.value")
}

func TestPatternsDecideOnlyWhatTheyName(t *testing.T) {
	options := driver.Requests{Absent: "no such", Unchanged: "busy"}
	c, _ := clientFor(options, Unknown, "no such key")
	value, err := c.Get(t.Context(), "r1")
	require.NoError(t, err)
	require.Empty(t, value)
	require.NoError(t, c.Delete(t.Context(), "r1"))

	err = c.Put(t.Context(), "r1", "1")
	require.Error(t, err)
	require.False(t, harness.IsDefinite(err), "a write that reports an absent key may have taken effect")

	c, _ = clientFor(options, Unknown, "still starting")
	_, err = c.Get(t.Context(), "r1")
	require.ErrorContains(t, err, "still starting")

	c, _ = clientFor(options, Done, "busy")
	require.True(t, harness.IsDefinite(c.Put(t.Context(), "r1", "1")))

	c, _ = clientFor(options, Unknown, "busy: no such shard")
	_, err = c.Get(t.Context(), "r1")
	require.ErrorIs(t, err, replylog.ErrClient, "a reply with two meanings is not guessed")
}

func TestASessionKeepsOnlyTheTokensOfServedRequests(t *testing.T) {
	ctx := harness.WithSession(t.Context(), new(harness.Session))
	options := driver.Requests{SessionField: "seen", InitialSession: "0"}

	var sent []string
	for _, reply := range []struct {
		meaning Meaning
		body    string
	}{{Done, `{"seen": 5}`}, {Unchanged, `{"seen": 2}`}, {Done, `{}`}, {Done, `{}`}} {
		c, carrier := clientFor(options, reply.meaning, reply.body) // Each is at another node.
		_ = c.Put(ctx, "r1", "1")
		sent = append(sent, carrier.sent[0].Session)
	}
	require.Equal(t, []string{"0", "5", "5", "5"}, sent)
}

func TestEachKeyHasItsOwnInteger(t *testing.T) {
	owners := map[int64]string{}
	for _, form := range []string{"r%d", "s%d", "n%d", "r-once%d", "n-once%d", "r%d-as-empty", "n-once%d-as-padded", "f%d/1"} {
		for _, number := range []int{0, 1, 2, 10, 9999, 9_001_000} {
			key := fmt.Sprintf(form, number)
			n := integerOf(key)
			require.Empty(t, owners[n], key)
			require.Positive(t, n)
			require.Equal(t, form != "f%d/1", n <= math.MaxInt32, key)
			owners[n] = key
		}
	}
	require.Empty(t, owners[integerOf(ReadyKey)])
	require.Empty(t, owners[integerOf("r01")])
}
