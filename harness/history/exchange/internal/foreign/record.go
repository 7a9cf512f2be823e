package foreign

import (
	"fmt"
	"slices"
)

// slot is a field of an event with its value.
type slot struct {
	*field
	value *Datum
}

// record is the fields of one event, by their roles.
type record struct {
	slots   [roles]slot
	further []slot // have a role that is taken: further parts of a key or a process, or other times
	unknown []slot

	fields *Fields
	own    bool              // the file begins with assay's header
	names  map[string]*field // of the file so far
	places [2][]*field       // the latest two names at each position, which saves most lookups
	filled [roles]bool       // in any event so far
}

// maxNames bounds the names whose meaning is cached.
const maxNames = 1 << 12

var absent Datum

// value returns the value that has a role; it is absent if there is none.
func (r *record) value(of role) *Datum {
	if v := r.slots[of].value; v != nil {
		return v
	}
	return &absent
}

func (r *record) has(of role) bool { return !r.value(of).IsNil() }

// field returns the meaning of the name at a position in an event.
func (r *record) field(name string, at int) *field {
	const cached = 16
	if r.names == nil {
		r.names, r.places = make(map[string]*field), [2][]*field{make([]*field, cached), make([]*field, cached)}
	}
	at %= cached
	for _, latest := range r.places {
		if f := latest[at]; f != nil && f.name == name {
			return f
		}
	}
	f := r.names[name]
	if f == nil {
		described := r.fields.describe(name, r.own)
		if f = &described; len(r.names) < maxNames || f.rank == byUser {
			r.names[name] = f
		}
	}
	r.places[0][at], r.places[1][at] = f, r.places[0][at]
	return f
}

// load sorts the fields of an event by their roles.
func (r *record) load(d *Datum) error {
	if d.Kind != KindMap {
		return fmt.Errorf("an operation must be a map like {:process 0, :type :invoke, :f :read, :value nil}, not %v", *d)
	}
	r.slots, r.further, r.unknown = [roles]slot{}, r.further[:0], r.unknown[:0]
	for i := 0; i+1 < len(d.Items); i += 2 {
		name, ok := d.Items[i].Word()
		if !ok {
			continue
		}
		s := slot{r.field(name, i/2), &d.Items[i+1]}
		switch to := &r.slots[s.role]; {
		case s.ignored:
		case s.role == noRole, s.rank == byAlias && s.role != roleTime && !isNumeric(s.value):
			r.unknown = append(r.unknown, s)
		case to.value == nil:
			*to, r.filled[s.role] = s, true
		default:
			if err := r.share(to, s); err != nil {
				return err
			}
		}
	}
	return nil
}

// share resolves two fields with the same role.
func (r *record) share(to *slot, s slot) error {
	switch {
	case s.rank == byName && to.rank == byName && s.role != roleError && s.role != roleNode && s.role != roleServer:
		return fmt.Errorf("the map has :%s twice", s.name)
	case s.value.IsNil():
	case to.value.IsNil():
		*to = s
	case s.role == roleKey, s.rank == to.rank && (s.rank == byAlias || s.role == roleProcess):
		r.further = append(r.further, s)
	case s.rank == byUser && to.rank == byUser && s.role != roleError && s.role != roleNode && s.role != roleServer:
		return fmt.Errorf("the fields %q and %q are both the %v", Short(to.name), Short(s.name), s.role)
	case s.rank > to.rank:
		*to = s
	}
	return nil
}

// rival returns a further field that has a role, and the same rank as the one that is read.
func (r *record) rival(of role) (slot, bool) {
	i := slices.IndexFunc(r.further, func(s slot) bool { return s.role == of && s.rank == r.slots[of].rank })
	if i < 0 {
		return slot{}, false
	}
	return r.further[i], true
}

// mapped reports whether the user has given a role to one of the fields that have it.
func (r *record) mapped(of role) bool {
	byTheUser := func(s slot) bool { return s.field != nil && s.role == of && s.rank == byUser }
	return byTheUser(r.slots[of]) || slices.ContainsFunc(r.further, byTheUser)
}

// compound returns the value of a role: of several fields, a map of them all.
func (r *record) compound(of role) *Datum {
	all := r.value(of)
	parts := 1
	for _, s := range r.further {
		if s.role != of {
			continue
		}
		if parts++; parts == 2 {
			all = &Datum{Kind: KindMap, Line: all.Line, Items: []Datum{{Kind: KindKeyword, Text: r.slots[of].name}, *all}}
		}
		all.Items = append(all.Items, Datum{Kind: KindKeyword, Text: s.name}, *s.value)
	}
	return all
}

// unused returns an error for a field that was given a role which no event has: its name is
// probably mistyped.
func (r *record) unused() error {
	if r.fields == nil || r.own {
		return nil
	}
	var missing []string
	for name, role := range r.fields.Roles {
		if !r.filled[roleNamed(role)] {
			missing = append(missing, name)
		}
	}
	if missing == nil {
		return nil
	}
	name := slices.Min(missing)
	return fmt.Errorf("no event has the field %q, which --field names as the %s", name, r.fields.Roles[name])
}
