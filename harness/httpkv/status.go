package httpkv

import "net/http"

// Meaning is what the status of a response says about an operation.
type Meaning int

// The meanings, with the statuses that have them unless [API.Status] overrides it.
const (
	// Unknown: the operation may have happened, or may still happen. This is every status that is not
	// listed below, including 202, 429, 499 and 503. If your server sends one only when it has done
	// nothing, declare it as Unchanged: the checkers can then rule out more.
	Unknown Meaning = iota
	// Done: the operation happened. 200, 201 and 203 to 205.
	Done
	// Unchanged: nothing was changed and never will be. 307, 308, 400, 401, 403, 405, 410, 411, 413 to
	// 415, 421 and 422.
	Unchanged
	// Absent: the key has no value. 404. A read has seen that, and a deletion has found nothing to
	// remove (see history.Op.SetFoundAbsent); for other operations it is as Unchanged.
	Absent
	// Mismatch: a compare-and-set found a different value; for other operations it is as Unchanged. 412.
	//
	// An undeclared 409 rejects a compare-and-set too, but is a mismatch only if [API.Seen] shows a
	// different value. The same holds for 412 if [API.Swapped] is set.
	Mismatch
)

// definite lists the statuses that determine an outcome, by their definitions in RFC 9110, section 15.
//
// The class of a status proves nothing. 202 only promises an attempt, and grpc-gateway
// (runtime/errors.go) sends 499 for Canceled and 429 for ResourceExhausted, which can follow a change.
var definite = map[int]Meaning{
	http.StatusOK:                   Done,
	http.StatusCreated:              Done,
	http.StatusNonAuthoritativeInfo: Done,
	http.StatusNoContent:            Done,
	http.StatusResetContent:         Done,

	http.StatusTemporaryRedirect:     Unchanged,
	http.StatusPermanentRedirect:     Unchanged,
	http.StatusBadRequest:            Unchanged,
	http.StatusUnauthorized:          Unchanged,
	http.StatusForbidden:             Unchanged,
	http.StatusMethodNotAllowed:      Unchanged,
	http.StatusGone:                  Unchanged,
	http.StatusLengthRequired:        Unchanged,
	http.StatusRequestEntityTooLarge: Unchanged,
	http.StatusRequestURITooLong:     Unchanged,
	http.StatusUnsupportedMediaType:  Unchanged,
	http.StatusMisdirectedRequest:    Unchanged,
	http.StatusUnprocessableEntity:   Unchanged,

	http.StatusNotFound:           Absent,
	http.StatusPreconditionFailed: Mismatch,
}

// meaning returns what a status means, and whether the API declares that.
func (a *API) meaning(status int) (m Meaning, declared bool) {
	if m, ok := a.Status[status]; ok {
		return m, true
	}
	return definite[status], false
}

// isConflict reports whether a status rejects a compare-and-set without implying a comparison.
// RFC 9110 allows any conflict as the cause of 409, and grpc-gateway sends it for Aborted. A store
// that reports its comparisons in a field does not do so with 412.
func (a *API) isConflict(undeclared int) bool {
	return undeclared == http.StatusConflict || (undeclared == http.StatusPreconditionFailed && a.Swapped != "")
}
