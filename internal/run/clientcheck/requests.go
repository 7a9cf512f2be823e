package clientcheck

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A wrong template in a driver's options looks like a store that refuses or loses everything. These checks tell the two
// apart where the driver describes its replies, so that a mistake in the setup is never reported as a bug of the store.

// A RequestError is a mistake in one of a driver's requests.
type RequestError struct {
	// Key is the path of the request in a subject file, such as driver.http.set.add.
	Key string
	Err error
}

func (e *RequestError) Error() string { return e.Err.Error() }
func (e *RequestError) Unwrap() error { return e.Err }

// described reports whether the exchange used a request of a driver's table.
func (x *exchange) described() bool { return x.raw.Driver != "" && x.raw.Option != "" }

func (x *exchange) key() string { return "driver." + x.raw.Driver + "." + x.raw.Option }

// wrongRequest returns the error that attributes a problem to the exchange's own template.
func (x *exchange) wrongRequest(problem string) error {
	return x.mistake(part{"": "check " + x.key()}, problem)
}

// persists reports whether a condition holds for as long as a node may need to recover. A store that is still starting,
// or that applies changes late, can reply like one with a wrong template.
func (a *attempt) persists(ctx context.Context, condition func() bool) bool {
	end := a.world.Now() + int64(a.ServeWithin+patience)
	for i := 1; condition(); i++ {
		if a.world.Now() >= end {
			return true
		}
		if a.world.Sleep(ctx, min(time.Duration(i)*poll, time.Second)) != nil {
			return false
		}
	}
	return false
}

// checkRejected returns a mistake if no node accepts an operation, because of the request itself.
func (a *attempt) checkRejected(ctx context.Context, r *reply, op history.Op) error {
	rejected := func(r *reply) bool { return r.err != nil && r.described() && r.raw.Rejected }
	if !rejected(r) {
		return r.err
	}

	everywhere := func() bool {
		for _, node := range a.nodes {
			if !rejected(a.invokeAt(ctx, node, op)) {
				return false
			}
		}
		return true
	}

	// In real time the run itself reports such replies sooner than this wait would.
	certain := r.raw.Unsupported && everywhere()
	if certain || (a.Disposable && a.persists(ctx, everywhere)) {
		return final{r.wrongRequest("every node rejects a request, without any fault")}
	}
	return r.err
}

// final marks a mistake that needs no confirmation on a second key.
type final struct{ error }

func (f final) Unwrap() error { return f.error }

// invokeAt performs an operation on a new connection to a node.
func (a *attempt) invokeAt(ctx context.Context, node int, op history.Op) *reply {
	other := *a
	other.node = node
	if other.open(ctx) != nil {
		return other.last
	}
	defer other.close(ctx)
	return other.invoke(ctx, op)
}

// checkAbsence returns a mistake if a node fails to read only those keys that have no value. Those failures would count
// as an outage. The reply may also stand for real failures, so the user has to say what it means.
func (a *attempt) checkAbsence(ctx context.Context, failed *reply) error {
	const otherKey = 3000 // after those of checkOtherKeys
	if !a.MustServe || !failed.described() || failed.raw.Status == "" || failed.raw.Reply == "" {
		return nil
	}

	// The attempt's own key must stay absent.
	other := *a
	other.key, _ = a.unusedKey(otherKey)
	if other.invokeAt(ctx, a.node, history.Op{F: a.Change, Arg: a.value()}).err != nil {
		return nil
	}
	if present := other.invokeAt(ctx, a.node, history.Op{F: a.Read}); present.err != nil || present.isEmpty() {
		return nil
	}

	again := a.invokeAt(ctx, a.node, history.Op{F: a.Read})
	if again.err == nil || again.raw.Status != failed.raw.Status {
		return nil
	}

	line := fmt.Sprintf("absent: %q", regexp.QuoteMeta(textfmt.Clip(strings.TrimSpace(again.raw.Reply), 200)))
	remedy := "write a pattern for that reply under driver." + again.raw.Driver + ", such as " + line
	return again.mistake(part{"": remedy}, "a read fails only if its key is absent")
}

// checkUnread returns a mistake if an acknowledged value never appears. A read may return another number instead, such
// as a version or a size.
func (a *attempt) checkUnread(ctx context.Context, r *reply) error {
	if r.err != nil || !r.described() {
		return r.err
	}

	nowhere := func() bool {
		for _, node := range a.nodes {
			if r := a.invokeAt(ctx, node, history.Op{F: a.Read}); r.err != nil || r.has(a.value()) {
				return false
			}
		}
		return true
	}
	if !a.persists(ctx, nowhere) {
		return nil
	}

	problem := fmt.Sprintf("no node has returned an acknowledged value within %s, without any fault",
		textfmt.Span(a.ServeWithin+patience))
	if !r.isEmpty() {
		return r.mistake(reading, problem)
	}
	return r.mistake(part{"": "check " + r.key() + ", and the request that writes"}, problem)
}

// checkOtherKeys returns a mistake if keys that nobody has changed have the value that a read has returned. The server
// then ignores the key, and every run would find values that were never written.
func (a *attempt) checkOtherKeys(ctx context.Context, read *reply) error {
	const firstKey, keys = 2000, 3 // after those of awaitMembership
	if !read.described() {
		return nil
	}

	other := *a
	for i := range keys {
		other.key, _ = a.unusedKey(firstKey + i)
		read = other.invoke(ctx, history.Op{F: a.Read})
		if !read.has(a.value()) {
			return nil
		}
	}

	remedy := part{"": "put {key} where the server expects it in " + read.key() + ", and in the request that writes"}
	return final{read.mistake(remedy, "keys that nobody has changed have the value of another key")}
}

// checkUninspected returns a mistake if no replica ever shows a value that a read has returned. All replicas would then
// agree, whatever the store does.
func (a *attempt) checkUninspected(ctx context.Context) error {
	var last *reply
	hidden := func() bool {
		for _, node := range a.nodes {
			last = a.inspect(ctx, node)
			absent := last.err == nil && last.isEmpty()
			if !last.described() || !(absent || last.raw.Rejected) {
				return false
			}
		}
		return true
	}

	if !a.Compares || !a.persists(ctx, hidden) {
		return nil
	}
	return last.wrongRequest(fmt.Sprintf("no replica shows the value %v, which a read has returned", a.value()))
}

// checkToken returns a mistake if the options describe a session token that neither a change nor a read has.
func (a *attempt) checkToken(change, read *reply) error {
	if !change.raw.Tokenless || !read.raw.Tokenless {
		return nil
	}
	remedy := "check session-header or session-field under driver." + change.raw.Driver
	return change.mistake(part{"": remedy}, "no reply has a session token")
}

// checkRemoval tries the declared request that removes the value. A store that acknowledges it without any effect is
// left to the run.
func (a *attempt) checkRemoval(ctx context.Context) error {
	if a.Removal == 0 || !a.readBack || !a.last.described() {
		return nil
	}

	removal := history.Op{F: a.Removal, Arg: a.value()}
	r := a.invokeAt(ctx, a.node, removal)
	if r.raw.Unsupported && a.Removal == history.Delete && !r.raw.OwnCommand {
		return nil // Files of earlier releases may have this request from a template. The planner names the gap.
	}
	if r.err != nil {
		if err := a.checkRejected(ctx, r, removal); errors.Is(err, ErrClient) {
			return err
		}
		return nil
	}

	// A server answers an unknown path as it answers an absent key.
	missesTheKey := func() bool {
		r = a.invokeAt(ctx, a.node, removal)
		if !r.raw.Absent {
			return false
		}
		read := a.invokeAt(ctx, a.node, history.Op{F: a.Read})
		return read.err == nil && !read.isEmpty()
	}
	if r.raw.Absent && a.persists(ctx, missesTheKey) {
		return r.wrongRequest("a removal reports an absent key, but reads still return its value")
	}
	return nil
}
