package txn

import (
	"iter"
	"unsafe"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// index is all that is kept of a history. Transactions have the numbers of their operations.
type index struct {
	opts     verdict.Options
	txns     paged[transaction]
	accesses paged[access]
	keys     paged[key]
	inFlight map[int32]history.Txn // what they asked for
	free     []history.Txn         // memory for inFlight
	misreads []misread
	// Values that were written more than once; see repeats.go.
	repeated map[view.ValueAt]bool // by writers that did not fail, or the initial value by one
	retried  map[versionOf]bool    // also by a failed transaction
	attempts []attempt             // all of those

	ok        int    // transactions
	keyBytes  int    // of versions and orders
	registers bool   // some key is one
	unsorted  bool   // calls do not ascend
	dropped   bool   // reads of a list, which had too many orders already
	ended     bool   // nothing follows
	unfit     string // why the history cannot be judged
}

// nobody stands where there is no transaction.
const nobody = -1

type transaction struct {
	call, ret int64
	process   int32
	first, n  int32 // its accesses
	outcome   history.Outcome
}

// access is a write of a transaction that has not failed, or a read of one that was ok.
type access struct {
	key int32
	// at is the version, except in a read of a list, which saw so many elements of an order.
	at    int32
	order uint16
	kind  accessKind
}

type accessKind uint8

const (
	write accessKind = iota
	read
	badRead // contradicts its own transaction, so no dependency is inferred from it
)

// misread is a badRead.
type misread struct {
	access
	txn    int32
	writes int32 // that the transaction had made to the key
	future int32 // the version that it saw before writing it, if any
}

// initial is the version of a key before the first write. The others count from 1.
const initial = 0

// version is a value of a register or an element of a list.
type version struct {
	value  history.Value
	writer int32
	rank   uint16 // how many writes to the key its writer had made before
	final  bool   // its writer made none after
	seen   bool
}

// order is a list as it was read. A read that is a prefix of it takes no memory of its own.
type order struct {
	versions []int32
	reader   int32 // who saw all of it
}

type key struct {
	versions       []version
	byValue        map[history.Value]int32 // once they are too many to scan
	orders         []order                 // several if reads disagree
	list, register bool
	readInitial    bool // a transaction read the initial value
	// Of the transaction being added: its writes so far, and the last of them.
	writes, last int32
}

// scanned is how many versions are looked up without a map, which would double their memory.
const scanned = 128

func (k *key) version(v int32) *version { return &k.versions[v-1] }

// ambiguous reports whether nothing can be inferred from the key.
func (k *key) ambiguous() bool { return k.list && k.register }

// elements returns the versions that a read of a list saw.
func (k *key) elements(r access) []int32 {
	if r.at == 0 {
		return nil
	}
	return k.orders[r.order].versions[:r.at]
}

// intern returns the version that has a value, and adds one without a writer if there is none.
func (x *index) intern(k *key, value history.Value) int32 {
	if k.byValue == nil {
		for i := len(k.versions) - 1; i >= 0; i-- {
			if k.versions[i].value == value {
				return int32(i + 1)
			}
		}
	} else if v, ok := k.byValue[value]; ok {
		return v
	}
	return x.addVersion(k, value)
}

// addVersion adds a version without a writer. If another has the same value, intern finds the new one.
func (x *index) addVersion(k *key, value history.Value) int32 {
	before := cap(k.versions)
	k.versions = append(k.versions, version{value: value, writer: nobody})
	x.keyBytes += (cap(k.versions) - before) * int(unsafe.Sizeof(version{}))
	if len(k.versions) > scanned {
		i := len(k.versions) - 1
		if k.byValue == nil {
			k.byValue, i = make(map[history.Value]int32), 0
		}
		for ; i < len(k.versions); i++ {
			k.byValue[k.versions[i].value] = int32(i + 1)
			x.keyBytes += 32
		}
	}
	return int32(len(k.versions))
}

// of yields the accesses of a transaction with their keys, except those of ambiguous keys.
func (x *index) of(t int32) iter.Seq2[access, *key] {
	return func(yield func(access, *key) bool) {
		tx := x.txns.at(t)
		for i := range tx.n {
			c := *x.accesses.at(tx.first + i)
			if k := x.keys.at(c.key); !k.ambiguous() && !yield(c, k) {
				return
			}
		}
	}
}

// writer returns who wrote a version of a key.
func (x *index) writer(key, v int32) int32 {
	if v == initial {
		return nobody
	}
	return x.keys.at(key).version(v).writer
}

func (x *index) bytes() int {
	return x.txns.bytes() + x.accesses.bytes() + x.keys.bytes() + x.keyBytes + 32*(len(x.repeated)+len(x.attempts))
}

// paged is an array that grows without being copied, and so never needs twice its memory.
type paged[T any] struct {
	pages [][]T
	n     int32
}

const pageSize = 1 << 14

// at returns an element. The pointer is valid until the next add.
func (p *paged[T]) at(i int32) *T { return &p.pages[uint32(i)/pageSize][uint32(i)%pageSize] }

func (p *paged[T]) add(v T) {
	if p.n%pageSize == 0 { // the first page begins small
		p.pages = append(p.pages, make([]T, 0, min(p.n+8, pageSize)))
	}
	last := &p.pages[len(p.pages)-1]
	*last = append(*last, v)
	p.n++
}

func (p *paged[T]) bytes() int {
	var v T
	return int(p.n) * int(unsafe.Sizeof(v))
}
