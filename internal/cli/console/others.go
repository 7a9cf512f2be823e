package console

import (
	"bytes"
	"net/url"
	"sync"
)

// otherClients remembers what other clients, such as curl, have sent to the nodes' addresses. Their writes are in no
// history, so a check would take them for anomalies. It is safe for concurrent use.
type otherClients struct {
	mu     sync.Mutex
	active bool
	// changes is the text of the requests that may have been writes. If it overflows, any key may have been changed.
	changes    []byte
	overflowed bool
}

const mostRememberedBytes = 4 << 20

func (o *otherClients) observe(request []byte) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.active = true

	if bytes.HasPrefix(request, []byte("GET ")) || bytes.HasPrefix(request, []byte("HEAD ")) {
		return
	}
	o.overflowed = o.overflowed || len(o.changes)+len(request) > mostRememberedBytes
	if !o.overflowed {
		o.changes = append(append(o.changes, request...), '\n')
	}
}

// mayHaveChanged reports whether another client may have written a key. foreignValue means that a read of it has
// returned a value which was never typed.
func (o *otherClients) mayHaveChanged(key string, foreignValue bool) bool {
	o.mu.Lock()
	defer o.mu.Unlock()

	named := containsWord(o.changes, key) || containsWord(o.changes, url.PathEscape(key))
	return named || o.overflowed || (o.active && foreignValue)
}

// containsWord reports whether a word occurs in a text other than as a part of a longer word.
func containsWord(text []byte, word string) bool {
	for at := 0; ; at++ {
		next := bytes.Index(text[at:], []byte(word))
		if next < 0 {
			return false
		}

		at += next
		if !isLetterOrDigit(text, at-1) && !isLetterOrDigit(text, at+len(word)) {
			return true
		}
	}
}

func isLetterOrDigit(text []byte, at int) bool {
	if at < 0 || at >= len(text) {
		return false
	}
	b := text[at]
	return 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z' || '0' <= b && b <= '9'
}
