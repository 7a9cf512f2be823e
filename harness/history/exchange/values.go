package exchange

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
)

// value interns any datum: structurally equal data get the same value. It returns a number, a
// text's index, or Nil. A history has numbers or texts; if one value is no integer, all are texts.
func (b *builder) value(d foreign.Datum) (history.Value, error) {
	if d.IsNil() {
		return history.Nil, nil
	}
	if d.Kind == foreign.KindInt && (b.how.Numeric || !b.how.Texts && len(b.values.List) == 0) {
		b.numbers = true
		return history.Value(d.Num), nil
	}
	text, ok := d.Identity()
	switch {
	case d.Kind == foreign.KindGarbled: // it cannot have been written, so it is garbage
		text = d.Canonical()
	case !ok:
		return history.Nil, noValue(d)
	}
	if b.how.Numeric {
		return history.Garbage, nil
	}
	if b.numbers {
		b.how.Texts = true
		return history.Nil, foreign.Again{How: b.how}
	}
	v, fresh := b.values.Index(d.Kind, text)
	if fresh {
		b.origins = append(b.origins, origin{line: d.Line, kind: d.Kind})
		b.reads.spelled = b.reads.spelled || spellsNumber(d)
	}
	if fresh && b.to != nil && b.to.Text != nil {
		b.to.Text(history.Value(v), b.values.List[v])
	}
	return history.Value(v), nil
}

func noValue(d foreign.Datum) error {
	return fmt.Errorf("%v is not a valid EDN or JSON value%s", d, encodingAdvice(d))
}

// encodingAdvice returns what to do about a datum that holds bytes in another encoding.
func encodingAdvice(d foreign.Datum) string {
	if d.Kind == foreign.KindGarbled || slices.ContainsFunc(d.Items, func(item foreign.Datum) bool { return encodingAdvice(item) != "" }) {
		return "; save the file as UTF-8"
	}
	return ""
}

// written is like value for the argument of a write, which must not be nil or garbled.
func (b *builder) written(d foreign.Datum) (history.Value, error) {
	if d.IsNil() {
		return history.Nil, errors.New("a write has no value: use a delete to remove the key")
	}
	if d.Kind == foreign.KindGarbled {
		return history.Nil, noValue(d)
	}
	v, err := b.value(d)
	if err == nil && len(b.origins) > 0 {
		w := &b.reads.written
		w.other, w.collection = w.other || d.Kind != foreign.KindInt, w.collection || d.Collection()
		b.origins[v].written = true
	}
	return v, err
}

// requireValues rejects a file that writes nil and has no other value. Its values were probably
// lost or are in another field, and it would pass every check.
func (b *builder) requireValues() (line int, err error) {
	if b.nilWrite == 0 || b.numbers || len(b.values.List) > 0 {
		return 0, nil
	}
	return b.nilWrite, errors.New("a write has no value, and neither has any other operation: " +
		"if a different field holds the values, use --field NAME=value; otherwise record a delete")
}

// oneKind rejects a history in which a value is written as one type and read as another, such as 1 and "1". The two are
// not equal, so checkers would report a false violation. The line is that of the read.
func (b *builder) oneKind() (line int, err error) {
	first := int32(len(b.origins)) // of those seen: they are numbered in their order
	b.values.Alike(func(wrote, saw int32) {
		if b.origins[saw].written {
			wrote, saw = saw, wrote
		}
		if !b.origins[saw].written && b.origins[wrote].written {
			first = min(first, saw)
		}
	})
	if int(first) == len(b.origins) {
		return 0, nil
	}
	return b.origins[first].line, fmt.Errorf("%s is read as one type and written as another (number, "+
		"string or keyword): use the same type for both", b.values.List[first])
}

// pair returns the arguments of a compare-and-set. Nil stands for an absent key in both.
func (b *builder) pair(d foreign.Datum) (from, to history.Value, err error) {
	if d.Kind != foreign.KindList || len(d.Items) != 2 {
		return history.Nil, history.Nil, fmt.Errorf("cas needs two values like [1 2], not %v", d)
	}
	if from, err = b.value(d.Items[0]); err != nil {
		return history.Nil, history.Nil, err
	}
	if d.Items[1].Kind == foreign.KindNil {
		return from, history.Nil, nil
	}
	to, err = b.written(d.Items[1])
	return from, to, err
}

// transfer returns the accounts and the amount of a transfer, which stand in a list
// or in a map.
func (b *builder) transfer(d foreign.Datum) (accounts, amount history.Value, err error) {
	from, to, much := d.Get("from"), d.Get("to"), d.Get("amount")
	if d.Kind == foreign.KindList && len(d.Items) == 3 {
		from, to, much = d.Items[0], d.Items[1], d.Items[2]
	}
	if from.IsNil() || to.IsNil() || much.Kind != foreign.KindInt {
		return history.Nil, history.Nil, fmt.Errorf("a transfer must be [from to amount] or {:from 0, :to 1, :amount 5}, not %v", d)
	}
	i, err := b.account(from)
	if err != nil {
		return history.Nil, history.Nil, err
	}
	j, err := b.account(to)
	return history.Accounts(i, j), history.Value(much.Num), err
}

// account returns the number of an account. That is the account itself where accounts
// are small numbers, as the places of a list of balances are.
func (b *builder) account(d foreign.Datum) (int, error) {
	text, ok := d.Scalar()
	if !ok {
		return 0, fmt.Errorf("an account must be a number or a name, not %v", d)
	}
	// The keys of a JSON object are texts, whatever they were.
	n, err := strconv.Atoi(text)
	if !b.how.Accounts {
		if err == nil && n >= 0 && n <= history.MaxAccount {
			return n, nil
		}
		b.how.Accounts = true
		return 0, foreign.Again{How: b.how}
	}
	i, _ := b.accounts.Index(foreign.KindText, text)
	if i > history.MaxAccount {
		return 0, fmt.Errorf("more than %d accounts", history.MaxAccount+1)
	}
	return int(i), nil
}

// balances returns those of a map by their accounts' numbers.
func (b *builder) balances(d foreign.Datum) (history.List, error) {
	l := history.List{}
	for i := 0; i+1 < len(d.Items); i += 2 {
		account, err := b.account(d.Items[i])
		if err != nil {
			return nil, err
		}
		if !b.how.Accounts && account > 4*len(d.Items)+64 {
			b.how.Accounts = true // or the list would be mostly empty
			return nil, foreign.Again{How: b.how}
		}
		balance := d.Items[i+1]
		switch {
		case balance.Kind == foreign.KindInt:
		case balance.IsNil():
			balance.Num = int64(history.Nil)
		case b.how.Numeric:
			balance.Num = int64(history.Garbage)
		default:
			b.reads.spelled = b.reads.spelled || spellsNumber(balance) || balance.Kind == foreign.KindNumber
			return nil, fmt.Errorf("%v is not a valid balance for account %v: "+
				"a map that is read must map accounts to integer balances", balance, d.Items[i])
		}
		for len(l) <= account {
			l = append(l, 0)
		}
		l[account] = history.Value(balance.Num)
	}
	return l, nil
}

// elements appends the values of a list or a set.
func (b *builder) elements(l history.List, d foreign.Datum) (history.List, error) {
	l = slices.Grow(l, len(d.Items))
	for _, item := range d.Items {
		v, err := b.value(item)
		if err != nil {
			return nil, err
		}
		l = append(l, v)
	}
	return l, nil
}

// list records the values that were seen together, Nil if there was nothing.
func (b *builder) list(d foreign.Datum) (history.Value, error) {
	if d.IsNil() {
		return history.Nil, nil
	}
	l := make(history.List, 0, len(d.Items))
	var err error
	switch {
	case d.Kind == foreign.KindList || d.Kind == foreign.KindSet:
		l, err = b.elements(l, d)
	case d.Kind == foreign.KindMap && (!b.how.Lists || b.how.Numeric):
		l, err = b.balances(d)
	case d.Kind == foreign.KindOther:
		err = noValue(d)
	default: // garbage, which is one element that nobody added
		l, err = b.elements(l, list(foreign.Datum{Kind: foreign.KindSymbol, Line: d.Line, Text: "no list: " + d.Canonical()}))
	}
	if err != nil {
		return history.Nil, err
	}
	b.h.Lists = append(b.h.Lists, l)
	return history.Value(len(b.h.Lists) - 1), nil
}
