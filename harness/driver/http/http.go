// Package http is the driver for key-value stores with an HTTP API. It declares an [httpkv.API] in
// options, and that package decides which errors are definite.
//
// A request is one string: a method, a path, and optionally a body.
//
//	POST /cas/{key} {"expect": {old}, "value": "{value}"}
//
// {key}, {value} and {old} are escaped in the path. In the body a value is a JSON number or array, or
// a JSON string if the placeholder is in quotes.
//
// A field of a JSON response is named by a path with dots, such as node.value or kvs.0.value.
package http

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	nethttp "net/http"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/harness/httpkv"
)

// Driver holds the options. The zero value uses GET, PUT and DELETE on /kv/{key}.
type Driver struct {
	// Read is the request that reads a key. The default is "GET /kv/{key}". A store that has only sets or
	// counters has "none".
	Read string `yaml:"read"`
	// Write is the request that writes a key. The default is PUT on the path of read. If it has no
	// {value}, the value is the body.
	Write string `yaml:"write"`
	// Delete is the request that deletes a key, or "none". The default is DELETE on the path of read,
	// if read is a GET.
	Delete string `yaml:"delete"`
	// CAS is the request of a compare-and-set, with {value} and either {old} or {context}. Empty means that
	// there is none.
	CAS string `yaml:"cas"`
	// Create is the request of a compare-and-set that expects an absent key. The default is cas, with
	// null for {old}.
	Create string `yaml:"create"`
	// Local is the request that reads a key from the node's own state, without asking other nodes.
	// Without it, replicas are not compared.
	Local string `yaml:"local"`

	driver.Requests `yaml:",inline"`

	// Value is the field that has the value in the response to a read. Empty means the whole body.
	Value string `yaml:"value"`
	// LocalValue is the same for local, or "." for the whole body. The default is value.
	LocalValue string `yaml:"local-value" json:",omitempty"`
	// Siblings is the path of a key's concurrent values in the response to a read, such as siblings.*.value.
	// It selects the workload siblings. The word none states that an array in value holds no siblings.
	Siblings string `yaml:"siblings" json:",omitempty"`
	// ContextHeader is the header with a read's version, ETag or vector clock, which a change sends as {context}.
	ContextHeader string `yaml:"context-header" json:",omitempty"`
	// ContextField is the field with that context, if it is in the body. It may be any JSON value.
	ContextField string `yaml:"context-field" json:",omitempty"`
	// InitialContext is the text of {context} if the client has none, such as 0 or {}.
	InitialContext string `yaml:"initial-context" json:",omitempty"`
	// Swapped is the field that is true if a compare-and-set succeeded. Empty means that the status
	// says so.
	Swapped string `yaml:"swapped"`
	// Seen is the field that has the key's value in the response to a failed compare-and-set, or "."
	// for the whole body. Empty means that the response does not have it.
	Seen string `yaml:"seen"`
	// Succeeded is the field that is true if a write or a delete succeeded. Empty means that the status says so.
	Succeeded string `yaml:"succeeded" json:",omitempty"`
	// Error is the field that has a message if a request failed despite its status. The outcome is then unknown.
	Error string `yaml:"error" json:",omitempty"`
	// OmitsEmpty is whether responses omit empty and false fields, as JSON made from Protocol Buffers
	// does. Otherwise a missing field is an error.
	OmitsEmpty bool `yaml:"omits-empty"`
	// Base64 is whether keys and values are encoded in base64, in bodies and in responses. In a path, write
	// {key64} or {key64url}.
	Base64 bool `yaml:"base64"`
	// Status is the meaning of status codes, where it differs from the default.
	Status Status `yaml:"status"`
	// NotLeader is a status code, or a regular expression for the status and the body, with which a node answers that it
	// does not lead. A redirect to a node of the cluster needs none.
	NotLeader string `yaml:"not-leader" json:",omitempty"`

	// Headers are the headers to send with every request. Content-Type is application/json by default.
	Headers map[string]string `yaml:"headers"`
	// RequestHeaders are further headers for one request, such as read or set.add. They may have placeholders.
	RequestHeaders map[string]map[string]string `yaml:"request-headers" json:",omitempty"`
	// SecretHeaders are headers whose values must not be saved, such as Authorization.
	SecretHeaders map[string]string `yaml:"secret-headers"`

	// ReadyRequest is a request, or a path to GET, that succeeds when a node is ready. The default is a read.
	ReadyRequest string `yaml:"ready"`
	// FindLeader is the way to ask a node for the leader, so that faults can target it.
	FindLeader Leader `yaml:"leader"`
	// VersionRequest is a request, or a path to GET, whose response is saved as the node's version.
	VersionRequest string `yaml:"version"`

	// Protocol, if not nil, carries the requests in place of HTTP/1.1.
	Protocol *Protocol `yaml:"-" json:"-"`
}

// A Protocol lets another driver reuse the templates, field paths and outcome rules of this one.
type Protocol struct {
	// Name is the other driver's key in a subject file.
	Name string
	// Transport is as in [httpkv.API].
	Transport func(addr string) nethttp.RoundTripper
}

func (d Driver) name() string {
	if d.Protocol != nil {
		return d.Protocol.Name
	}
	return "http"
}

// named prefixes an error with the driver's name.
func (d Driver) named(err error) error { return fmt.Errorf("%s driver: %w", d.name(), err) }

// Status lists status codes by their meaning. A code that is not listed keeps its default.
type Status struct {
	// Done is the codes which mean that the operation took effect. By default these are 200, 201 and
	// 203 to 205.
	Done []int `yaml:"done"`
	// Unchanged is the codes which mean that the operation did not take effect and never will. By default
	// these are 307, 308, 400, 401, 403, 405, 410, 411, 413 to 415, 421 and 422.
	Unchanged []int `yaml:"unchanged"`
	// Absent is the codes which mean that the key has no value. The default is 404.
	Absent []int `yaml:"absent"`
	// Mismatch is the codes which mean that a compare-and-set found a different value. The default is
	// 412. An unlisted 409 fails a compare-and-set, but is a mismatch only if seen shows a different value.
	Mismatch []int `yaml:"mismatch"`
	// Unknown is the codes which mean that the operation may have taken effect, or may still do so. By
	// default these are all other codes, including 202, 429, 499 and 503.
	Unknown []int `yaml:"unknown"`
	// Siblings is the codes with which a read lists siblings, if other responses have a single value.
	Siblings []int `yaml:"siblings" json:",omitempty"`
	// NotAReplica is the codes with which local answers for another node's key.
	NotAReplica []int `yaml:"not-a-replica" json:",omitempty"`
}

// Leader says how to ask a node for the leader.
type Leader struct {
	// Request is a request, or a path to GET, whose response names the leader: by host name, address
	// or URL, or by its number from 0. An empty answer means that there is no leader, and true or false
	// says whether the node itself leads.
	Request string `yaml:"request"`
	// Field is the field that names the leader. Empty means the whole body.
	Field string `yaml:"field"`
	// ID is the field that has the node's own identifier, if the leader is named by such an identifier.
	ID string `yaml:"id" json:",omitempty"`
	// Expect is a regular expression that the answer matches only at the leader, or one whose groups named
	// leader and id capture those values.
	Expect string `yaml:"expect" json:",omitempty"`
	// IDs are the store's own identifiers of the nodes, in order, if a node does not report its own.
	// Any other answer then means that there is no leader.
	IDs []string `yaml:"ids"`
}

var _ interface {
	driver.Driver
	driver.Leader
	driver.Querier
	driver.Versioned
} = Driver{}

// Describe implements [driver.Driver].
func (d Driver) Describe() (driver.Info, error) {
	api, err := d.api()
	info := driver.Info{
		Name: d.name(), Simulated: true, Workloads: kvdriver.Workloads(d.CAS != "", false),
		CAS: d.CAS != "", Deletes: api.Delete.Method != "", Leads: d.FindLeader.Request != "",
		AssumesDeletes: d.Delete == "", OptionalDeletes: d.Delete == "",
	}
	if api.Siblings != "" {
		info.Workloads = []string{"siblings"}
		info.WholeContexts = true
	}
	if err == nil {
		err = cmp.Or(d.checkProbes(), checkLocal(api), api.Describe(&info), d.checkContext(api))
	}
	if err != nil {
		return driver.Info{}, d.named(err)
	}

	if i := slices.IndexFunc(d.Status.Absent, func(code int) bool { return code >= 500 }); i >= 0 && d.Protocol == nil {
		info.Warning = fmt.Sprintf("driver.http.status.absent lists %d, which servers also send when they fail, so a "+
			"failed read may count as an absent key: use driver.http.absent to match the text", d.Status.Absent[i])
	}
	// A key with a compare-and-set has one value, and so has each key in the reply to a range request of etcd.
	if d.Siblings == "" && d.CAS == "" && firstElement.MatchString(d.Value) && !etcdRange.MatchString(d.Value) {
		info.Warning = fmt.Sprintf("driver.%[1]s.value (%[2]s) reads only the first element of an array, so assay "+
			"cannot detect a lost sibling: set driver.%[1]s.siblings to the path of all values, or to none", d.name(), d.Value)
	}
	for _, name := range slices.Sorted(maps.Keys(d.SecretHeaders)) {
		value := d.SecretHeaders[name]
		if value != "" {
			info.Secrets = append(info.Secrets, value)
		}
		// The token of "Bearer TOKEN" may appear alone, as in a server's arguments.
		if _, token, _ := strings.Cut(value, " "); token != "" {
			info.Secrets = append(info.Secrets, token)
		}
	}
	return info, nil
}

// checkProbes validates the requests that are not operations.
func (d Driver) checkProbes() error {
	if l := d.FindLeader; l.Request == "" && (l.Field+l.ID+l.Expect != "" || l.IDs != nil) {
		return errors.New("leader needs a request")
	}
	for _, option := range [][2]string{{"ready", d.ReadyRequest}, {"leader.request", d.FindLeader.Request}, {"version", d.VersionRequest}} {
		if _, err := httpkv.ParseRequest(option[1]); err != nil && option[1] != "" {
			return fmt.Errorf("%s: %w", option[0], err)
		}
	}
	if _, err := kvdriver.NotLeader(d.NotLeader); err != nil {
		return err
	}
	_, err := d.leaderRule()
	return err
}
