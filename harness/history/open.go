package history

import (
	"errors"
	"fmt"
)

// The open functions, whose meaning is that of a user's model: see History.Model. Arg is
// the input, and Out the output of one that was ok, both as JSON; Arg2 is the name of its
// kind, such as "reserve". All three are indices into History.Texts.
const (
	Update F = iota + 64 // it may change the state
	Query                // it cannot
)

// Open reports whether the function is [Update] or [Query].
func (f F) Open() bool { return f == Update || f == Query }

// KindName returns the name of an operation's kind: that of its function, or of an open
// operation the one that its model gave it.
func (h *History) KindName(o *Op) string {
	if o.F.Open() && o.Arg2 >= 0 && int64(o.Arg2) < int64(len(h.Texts)) {
		return h.Texts[o.Arg2]
	}
	return o.F.String()
}

// SetModel names the model of the open operations, before the first of them.
func (r *Recorder) SetModel(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if name == "" || !r.writable("model", name) {
		return
	}
	if r.tables.Model != "" {
		r.misuse("model %s follows model %s; a history has only one model", name, r.tables.Model)
		return
	}
	r.tables.Model = name
	r.enc.name(evModel, name)
}

func (d *decoder) model() {
	switch name := d.string(); {
	case d.err != nil:
	case d.h.Model != "":
		d.fail("the model is named twice")
	default:
		d.h.Model = name
	}
}

// validOpen validates the texts that an open operation refers to.
func (h *History) validOpen(texts ...Value) error {
	if h.Model == "" {
		return errors.New("an open operation, but the history names no model")
	}
	for _, v := range texts {
		if v < 0 || int64(v) >= int64(len(h.Texts)) {
			return fmt.Errorf("text %v, but there are %d texts", v, len(h.Texts))
		}
	}
	return nil
}
