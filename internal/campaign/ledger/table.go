package ledger

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/internal/base/xslices"
)

type ordered[K any] interface {
	comparable
	compare(K) int
}

// A mergeable has an associative and commutative merge, whose identity is the zero value.
type mergeable[V any] interface{ merge(V) V }

// Table is a map whose values merge. Its JSON is a sorted list.
type Table[K ordered[K], V mergeable[V]] map[K]V

func (t *Table[K, V]) add(key K, value V) {
	if *t == nil {
		*t = Table[K, V]{}
	}
	(*t)[key] = (*t)[key].merge(value)
}

func (t *Table[K, V]) addAll(other Table[K, V]) {
	for key, value := range other {
		t.add(key, value)
	}
}

// Keys returns the keys in order.
func (t Table[K, V]) Keys() []K { return slices.SortedFunc(maps.Keys(t), K.compare) }

type row[K, V any] struct {
	Key   K `json:"of"`
	Value V `json:"is"`
}

// MarshalJSON implements json.Marshaler.
func (t Table[K, V]) MarshalJSON() ([]byte, error) {
	rows := xslices.Map(t.Keys(), func(key K) row[K, V] { return row[K, V]{key, t[key]} })
	return json.Marshal(rows)
}

// UnmarshalJSON implements json.Unmarshaler.
func (t *Table[K, V]) UnmarshalJSON(text []byte) error {
	var rows []row[K, V]
	if err := json.Unmarshal(text, &rows); err != nil {
		return err
	}
	*t = nil
	for _, r := range rows {
		t.add(r.Key, r.Value)
	}
	return nil
}

// merged returns a new map with the entries of two.
func merged[K comparable, V mergeable[V]](a, b map[K]V) map[K]V {
	all := make(map[K]V, len(a))
	maps.Copy(all, a)
	for key, value := range b {
		all[key] = all[key].merge(value)
	}
	return all
}

// union returns a new sorted set.
func union(set []string, more ...string) []string { return xslices.SortedSet(set, more) }
