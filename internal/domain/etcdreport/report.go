// Package etcdreport defines and formats the requests and responses that etcd's robustness tests record
// (tests/robustness in etcd's repository). In a history they are open operations of the model [Model].
// Package exchange reads them, and package checkers checks them.
package etcdreport

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// Model is the name of the model.
const Model = "etcd"

// AllClients is the key of the operations of a whole report. Under any other key, requests of
// other clients may be missing.
const AllClients = "all clients"

// The types of requests, and of the actions of a transaction.
const (
	TypeRange       = "range"
	TypeTxn         = "txn"
	TypeLeaseGrant  = "leaseGrant"
	TypeLeaseRevoke = "leaseRevoke"
	TypeCompact     = "compact"
	TypeDefragment  = "defragment"
	TypeWatch       = "watch" // a step of a watch; see [ReadWatches]

	ActionRange  = "range-operation"
	ActionPut    = "put-operation"
	ActionDelete = "delete-operation"
)

// Request is an input. Its Type says which field counts. A put or a delete is a transaction.
type Request struct {
	Type                    string
	Range                   Range                    `json:",omitzero"`
	Txn                     Txn                      `json:",omitzero"`
	LeaseGrant, LeaseRevoke struct{ LeaseID int64 }  `json:",omitzero"`
	Compact                 struct{ Revision int64 } `json:",omitzero"`
	Watch                   watchop.Input            `json:",omitzero"`
}

// Range asks for the keys in [Start, End), or without End for Start alone. Revision 0 is the
// current one, and Limit 0 is none.
type Range struct {
	Start, End      string `json:",omitzero"`
	Limit, Revision int64  `json:",omitzero"`
	KeysOnly        bool   `json:",omitzero"`
}

// Contains reports whether a key is in the range.
func (r Range) Contains(key string) bool {
	if r.End == "" {
		return key == r.Start
	}
	return r.Start <= key && (key < r.End || r.End == "\x00")
}

// Txn performs one of two lists of actions, depending on whether all its conditions hold.
type Txn struct {
	Conditions                               []Condition `json:",omitempty"`
	OperationsOnSuccess, OperationsOnFailure []Action    `json:",omitempty"`
}

// Branch returns the actions that follow if the conditions fail, or hold.
func (t Txn) Branch(failure bool) []Action {
	if failure {
		return t.OperationsOnFailure
	}
	return t.OperationsOnSuccess
}

// Actions returns those of both branches.
func (t Txn) Actions() []Action { return slices.Concat(t.OperationsOnSuccess, t.OperationsOnFailure) }

// Condition compares a key's version if it expects one, else the revision of its last change.
type Condition struct {
	Key                               string
	ExpectedRevision, ExpectedVersion int64 `json:",omitzero"`
}

// Action is a part of a transaction. Its Type says which field counts.
type Action struct {
	Type   string
	Range  Range                `json:",omitzero"`
	Put    Put                  `json:",omitzero"`
	Delete struct{ Key string } `json:",omitzero"`
}

// Put sets a key, which is deleted when its lease, if it has one, is revoked.
type Put struct {
	Key     string
	Value   Value
	LeaseID int64 `json:",omitzero"`
}

// Value is a text, or the hash of a long one.
type Value struct {
	Value string `json:",omitzero"`
	Hash  uint32 `json:",omitzero"`
}

// AsRead returns the value as reads record it: from 20 bytes on, by its FNV-1a hash.
func (v Value) AsRead() Value {
	if len(v.Value) < 20 {
		return v
	}
	sum := fnv.New32a()
	sum.Write([]byte(v.Value))
	return Value{Hash: sum.Sum32()}
}

// Response is an output.
type Response struct {
	Range Result    `json:",omitzero"`
	Txn   TxnResult `json:",omitzero"`
	// Revision is that of the store after the request.
	Revision int64
	// ClientError is why etcd refused the request.
	ClientError string         `json:",omitzero"`
	Watch       watchop.Output `json:",omitzero"`
}

// TxnResult has a result for each action of the branch that was taken.
type TxnResult struct {
	Failure bool     `json:",omitzero"`
	Results []Result `json:",omitempty"`
}

// Result is what a range found, with the Count of keys before its limit, or how many keys a
// delete removed.
type Result struct {
	KVs            []KV  `json:",omitempty"`
	Count, Deleted int64 `json:",omitzero"`
}

// KV is a version of a key. Older reports have no Version.
type KV struct {
	Key         string
	Value       Value
	ModRevision int64
	Version     int64 `json:",omitzero"`
}

// ReadOnly reports whether the request only reads.
func (r Request) ReadOnly() bool {
	writes := func(a Action) bool { return a.Type != ActionRange }
	return r.Type == TypeRange || r.Type == TypeWatch ||
		r.Type == TypeTxn && !slices.ContainsFunc(r.Txn.Actions(), writes)
}

// Decode parses and validates an operation of a history. If output is empty, out is nil.
func Decode(input, output string) (in Request, out *Response, err error) {
	if err = json.Unmarshal([]byte(input), &in); err == nil && output != "" {
		out = new(Response)
		err = json.Unmarshal([]byte(output), out)
	}
	return in, out, cmp.Or(err, in.Validate(out))
}

// Validate returns an error if the request is unknown or malformed, or if out does not match it. out may be nil.
func (r Request) Validate(out *Response) error {
	if r.Type == TypeWatch {
		if r.Watch.Kind != watchop.Open && r.Watch.Kind != watchop.Poll {
			return fmt.Errorf("a step of a watch is %q, not %s or %s", r.Watch.Kind, watchop.Open, watchop.Poll)
		}
		return r.Watch.Validate(nil)
	}
	if !slices.Contains([]string{TypeRange, TypeTxn, TypeLeaseGrant, TypeLeaseRevoke, TypeCompact, TypeDefragment}, r.Type) {
		return fmt.Errorf("unknown etcd request %q", r.Type)
	}
	for _, a := range r.Txn.Actions() {
		if !(a.Type == ActionRange || a.Type == ActionPut && a.Put.Key != "" || a.Type == ActionDelete && a.Delete.Key != "") {
			return fmt.Errorf("%q in an etcd txn is not a range, put or delete", a.Type)
		}
	}
	if out == nil || !r.Judged(out) {
		return nil
	}
	if out.Revision < 1 {
		return fmt.Errorf("the response to a %s has neither a Revision nor an Error", r.Type)
	}
	if n := len(r.Txn.Branch(out.Txn.Failure)); n != len(out.Txn.Results) {
		return fmt.Errorf("a txn of %d operations has %d results", n, len(out.Txn.Results))
	}
	return nil
}

// Judged reports whether a request is checked against the order of revisions: it is neither maintenance nor a watch,
// and was not refused. out is nil if the outcome is unknown.
func (r Request) Judged(out *Response) bool {
	return r.Type != TypeCompact && r.Type != TypeDefragment && r.Type != TypeWatch && (out == nil || out.ClientError == "")
}
