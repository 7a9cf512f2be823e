package exchange

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// number assigns a number to the event's process if the file uses process names.
func (b *builder) number(e *foreign.Event) error {
	if e.Name != "" && !b.how.Named {
		b.how.Named = true
		if b.ops > 0 {
			return foreign.Again{How: b.how}
		}
	}
	if b.how.Named && !e.Nemesis {
		e.Process = b.processes.Number(cmp.Or(e.Name, strconv.Itoa(int(e.Process))))
	}
	return nil
}

// key numbers an event's key.
func (b *builder) key(d foreign.Datum) (int32, error) {
	if d.IsNil() {
		return b.keyNamed(foreign.KindText, ""), nil
	}
	text, ok := d.Identity()
	if !ok && d.Kind == foreign.KindGarbled {
		return 0, fmt.Errorf("the key is %v%s", d, encodingAdvice(d))
	} else if !ok {
		return 0, fmt.Errorf("the key %v is not a valid EDN or JSON value%s", d, encodingAdvice(d))
	}
	return b.keyNamed(d.Kind, text), nil
}

func (b *builder) keyNamed(kind foreign.Kind, text string) int32 {
	k, fresh := b.keys.Index(kind, text)
	if fresh && b.to != nil && b.to.Key != nil {
		b.to.Key(k, b.keys.List[k])
	}
	return k
}

// node returns the number of the node that an operation went to, or -1 if d names no node.
func (b *builder) node(d foreign.Datum) int16 {
	if d.IsNil() {
		return -1
	}
	name, ok := d.Scalar()
	if !ok {
		return -1
	}
	if d.Kind == foreign.KindInt && len(b.nodes.List) == 0 {
		if d.Num != int64(int16(d.Num)) {
			return -1
		}
		return int16(d.Num)
	}
	if n, _ := b.nodes.Index(foreign.KindText, strings.TrimSpace(name)); n == int32(int16(n)) {
		return int16(n)
	}
	return -1
}
