package exchange

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

// The spellings in a row are one value, and those of different rows are not.
func TestValuesAreComparedStructurally(t *testing.T) {
	rows := [][]string{
		{"255", "+255", "255N", "0xff", "0XFFN", "0377", "2r11111111", "36r73", "510/2", "255.", "2.55e2", "255M"},
		{"-255", "-0xff", "-16rFF", "-510/2"},
		{"0.5", "1/2", "2/4", "+5E-1M"},
		{"1/3", "2/6"},
		{"18446744073709551616", "0x10000000000000000", "18446744073709551616N"},
		{"-9223372036854775808", "-0x8000000000000000"},
		{"##Inf", "Infinity"}, {"##-Inf"}, {"##NaN", "NaN"},
		{`"\n"`, `\newline`, `\u000a`},
		{`"😀"`, `"\ud83d\ude00"`},
		{"a/b"}, {"#my/tag 255"}, {"#my/tag [1 2 3]"}, {"#other [1 2 3]"},
		{"[1 2 3]", "(1 2 3)", "[1 #_ 9 2.0 0x3]"}, {"[3 2 1]"}, {"#{1 2 3}", "#{3 1 2}"},
		{"[]"}, {"#{}"}, {"{}"}, {"[nil]"}, {"[[]]"},
		{"{:a/b 1, :c #{1 2}}", "{:c #{2 1}, :a/b 1}"}, {`{"a/b" 1, :c #{1 2}}`},
		{"{:a/b 1}", "#:a{:b 1}"}, {"{1 2}"}, {"#{[1 2]}"}, {`["1 2"]`}, {"{[1] {:k nil}}"},
	}
	var lines []string
	var row []int
	for i, spellings := range rows {
		for _, s := range spellings {
			lines, row = append(lines, "0 invoke write "+spellings[0]+" :key "+spellings[0], "0 ok write "+s+" :key "+s, "0 invoke read nil :key "+s, "0 ok read "+s), append(row, i, i)
		}
	}
	h := importText(t, events(lines...))
	for i, o := range h.Ops {
		v := o.Arg
		if i%2 == 1 {
			require.Equal(t, history.Read, o.F)
			v = o.Out
		}
		assert.EqualValues(t, row[i], v, rows[row[i]])
		assert.EqualValues(t, row[i], o.Key, rows[row[i]])
	}
}

func TestMalformedValuesAreErrors(t *testing.T) {
	for _, s := range []string{"1/0", "0xg", "37r1", "2r2", "1.2.3", "--1", "null", "None", "#<Object>", "[1 12x]", `\nope`} {
		_, err := Import(strings.NewReader(events("0 invoke write "+s+" :key 1")), "h")
		assert.ErrorContains(t, err, "is not a valid EDN or JSON value", s)
	}
	for _, s := range []string{"01", "1.", "+1", "[1,]", "[1 2]", "{a:1}", `{"a" 1}`, `"\x"`, "tru", "'a'", "\"a\nb\""} {
		_, err := Import(strings.NewReader(writes(`"x":`+s)), "h")
		assert.ErrorContains(t, err, "invalid JSON", s)
	}
}

// A pair is a value unless every invocation has one, or one can only be a key and a value.
func TestPairsAsValues(t *testing.T) {
	h := importText(t, events("0 invoke write [1 2]", "0 ok write [1 2]", "0 invoke read nil", "0 ok read [1 2]"))
	require.Equal(t, h.Ops[0].Arg, h.Ops[1].Out)
	for _, last := range []string{"0 invoke write [1 3]", "0 invoke read [1 nil]", "0 invoke read [[:a 1] nil]"} {
		_, err := Import(strings.NewReader(events("0 invoke write [1 2]", "0 ok write [1 2]", last)), "h")
		require.ErrorContains(t, err, "h:1: write of [1 2]: if that is a key and a value")
	}
}
