package console

import (
	"bufio"
	"bytes"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// otherClients remembers which keys other clients, such as curl, may have changed through the nodes' addresses. Their
// writes are in no history, so a check would take them for anomalies. A request that is not understood may have
// changed any key. It is safe for concurrent use.
type otherClients struct {
	mu      sync.Mutex
	active  bool
	changes int // requests that may have been writes
	changed map[string]bool
	anyKey  bool
}

// observe receives the result of one read from a client's connection.
func (o *otherClients) observe(data []byte) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.active = true

	request := parseHTTP(data)
	if isRedisRead(data) || (request != nil && isHTTPRead(request)) {
		return
	}

	o.changes++
	key, ok := changedKey(request)
	if !ok {
		o.anyKey = true
		return
	}
	if o.changed == nil {
		o.changed = map[string]bool{}
	}
	o.changed[key] = true
}

// mayHaveChanged reports whether another client may have written a key so far. distrustReads means that requests which
// look like reads may be writes too.
func (o *otherClients) mayHaveChanged(key string, distrustReads bool) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.changed[key] || o.mayHaveChangedAny(distrustReads)
}

// mayHaveChangedAny reports whether a request may have written a key that it does not name. The caller holds mu.
func (o *otherClients) mayHaveChangedAny(distrustReads bool) bool {
	return o.anyKey || (o.active && distrustReads)
}

// foreignWrites summarizes what other clients may have changed.
type foreignWrites struct {
	count int
	keys  []string
	// unknownKeys means that further keys may have been changed.
	unknownKeys bool
}

// writes returns the possible writes so far. distrustReads is as in [otherClients.mayHaveChanged].
func (o *otherClients) writes(distrustReads bool) foreignWrites {
	o.mu.Lock()
	defer o.mu.Unlock()

	return foreignWrites{
		count:       o.changes,
		keys:        slices.Sorted(maps.Keys(o.changed)),
		unknownKeys: o.mayHaveChangedAny(distrustReads),
	}
}

// parseHTTP returns nil unless data is exactly one whole request.
func parseHTTP(data []byte) *http.Request {
	reader := bufio.NewReader(bytes.NewReader(data))
	request, err := http.ReadRequest(reader)
	if err != nil {
		return nil
	}
	if _, err := io.Copy(io.Discard, request.Body); err != nil {
		return nil
	}
	if _, err := reader.ReadByte(); err == nil {
		return nil
	}
	return request
}

func isHTTPRead(r *http.Request) bool {
	return r.Method == http.MethodGet || r.Method == http.MethodHead
}

// changedKey returns the key of a request to the reference store's API, which changes no other.
func changedKey(r *http.Request) (key string, ok bool) {
	if r == nil {
		return "", false
	}

	// Other stores have the same path, and options that select many keys.
	options := r.URL.Query()
	options.Del("r")
	options.Del("w")

	key, ok = strings.CutPrefix(r.URL.Path, "/v1/kv/")
	return key, ok && key != "" && len(options) == 0
}

// redisRead matches one of the commands with which a person looks at a Redis server, and nothing after it.
var redisRead = regexp.MustCompile(
	`(?i)\A\*\d+\r\n\$\d+\r\n(command|dbsize|exists|get|hello|info|keys|mget|ping|role|scan|ttl|type)\r\n(\$\d+\r\n.*\r\n)*\z`)

func isRedisRead(data []byte) bool { return redisRead.Match(data) }
