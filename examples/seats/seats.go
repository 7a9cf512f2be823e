// Package seats has operations and a model that assay does not have: guests book the seats of
// flights, and cancel. A program or a test that imports it can name the workload and the model
// "seats". This file is all that it takes.
// This package is outside assay's supported API.
package seats

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/assay-chaos/assay/checkers/model"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/workloads"
)

// Request is what is asked of a flight. The answer is the guest who had the seat, 0 for none.
type Request struct {
	Do    string `json:"do"` // book, cancel or look
	Seat  int    `json:"seat"`
	Guest int    `json:"guest,omitempty"` // who books
}

// Model says what a request does to one seat, whose state is the guest who has it.
var Model = model.Define(model.Spec[int, Request, int]{
	Name: "seats",
	Apply: func(had int, r Request) (has, answer int) {
		switch {
		case r.Do == "book" && had == 0:
			return r.Guest, had
		case r.Do == "cancel":
			return 0, had
		}
		return had, had
	},
	Kind:      func(r Request) string { return r.Do },
	ReadOnly:  func(r Request) bool { return r.Do == "look" },
	Partition: func(r Request) string { return fmt.Sprint(r.Seat) },
	Describe:  describe,
})

func describe(r Request, had *int) string {
	call := fmt.Sprintf("%s(seat %d)", r.Do, r.Seat)
	if r.Do == "book" {
		call = fmt.Sprintf("book(seat %d, guest %d)", r.Seat, r.Guest)
	}
	switch {
	case had == nil:
		return call
	case *had == 0:
		return call + " → was free"
	}
	return fmt.Sprintf("%s → was guest %d's", call, *had)
}

func init() {
	w := workloads.Open(Model, draw, perform)
	w.Doc, w.NeedsCAS = "guests book the seats of flights, and cancel", true
	workloads.Define(w)
}

const seats = 2 // of a flight

// draw returns the n-th request of a run.
func draw(r *gen.Rand, n int) Request {
	seat := r.IntN(seats)
	return []Request{{"book", seat, n}, {"cancel", seat, 0}, {"look", seat, 0}}[r.IntN(3)]
}

// perform is the service under test. It keeps a flight as one value of a store.
func perform(ctx context.Context, kv workloads.KV, flight string, r Request) (had int, err error) {
	err = workloads.Change(ctx, kv, flight, func(old string) (string, error) {
		var guests [seats]int
		if old != "" && json.Unmarshal([]byte(old), &guests) != nil {
			had = -1 // an answer that the model refuses: an error would be judged by nobody
			return old, nil
		}
		if had = guests[r.Seat]; r.Do == "look" || r.Do == "book" && had != 0 {
			return old, nil
		}
		guests[r.Seat] = r.Guest
		value, err := json.Marshal(guests)
		return string(value), err
	})
	return had, err
}
