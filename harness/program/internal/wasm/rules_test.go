package wasm

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// A whole program meets only some cases of each rule. These tests have the others.

func TestEveryComparisonIsNegated(t *testing.T) {
	for _, first := range []uint16{opI32Eq, opI64Eq} {
		for i := range uint16(len(negated)) {
			got := simplify([]instr{{op: first + i}, {op: opI32Eqz}})
			require.Len(t, got, 1)
			for _, a := range []int{-1, 0, 1, 2} {
				u := uint(a)
				byOpcode := []bool{a == 1, a != 1, a < 1, u < 1, a > 1, u > 1, a <= 1, u <= 1, a >= 1, u >= 1}
				require.Equal(t, !byOpcode[i], byOpcode[got[0].op-first], "opcode %#x of %d and 1", first+i, a)
			}
		}
	}
}

func TestWhenABaseIsShared(t *testing.T) {
	const pointer = 2
	load := func(offset int64) []instr {
		return []instr{{opLocalGet, pointer}, {opI64Const, offset}, {op: opI64Add}, {op: opWrap}, {op: opI32Load8}, {op: opDrop}}
	}
	around := func(in instr) []instr { return slices.Concat(load(0), []instr{in}, load(8)) }
	for name, c := range map[string]struct {
		code  []instr
		bases int // that are computed and probed
	}{
		"another variable is set":    {around(instr{opLocalSet, pointer + 1}), 1},
		"the pointer is set":         {around(instr{opLocalSet, pointer}), 2},
		"it is set and kept":         {around(instr{opLocalTee, pointer}), 2},
		"the other branch":           {around(instr{op: opElse}), 2},
		"branches meet":              {around(end), 2},
		"a loop begins":              {around(beginLoop), 2},
		"the offset is negative":     {load(-8), 0},
		"the base might be negative": {load(lowest + 1), 0},
	} {
		parts := []part{{code: c.code}}
		shareBases(&function{locals: []byte{typeI32, typeI64, typeI64}}, parts)
		probes := slices.DeleteFunc(parts[0].code, func(in instr) bool { return in != instr{opI32Load8, reach} })
		require.Len(t, probes, c.bases, name)
	}
}
