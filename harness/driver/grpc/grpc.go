// Package grpc is the driver for key-value stores with a gRPC API.
//
// A request is one string: a unary method, and its input in the JSON form of Protocol Buffers.
//
//	etcdserverpb.KV/Put {"key": "{key}", "value": "{value}"}
//
// The driver translates its options to those of the HTTP driver, and so has the same placeholders, field paths and
// outcome rules. Only the transport differs.
//
// A status other than OK leaves the outcome of a change unknown, unless [Status] lists it. gRPC guarantees nothing
// about a code, because a server may return any of them after a change. A change that found no connection has failed.
package grpc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"regexp"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/driver/http"
	"github.com/assay-chaos/assay/harness/driver/internal/kvdriver"
	"github.com/assay-chaos/assay/internal/base/refusal"
)

// Driver holds the options. Read, Write and either Value or Siblings are required, unless Read is "none".
type Driver struct {
	// Protos is the list of .proto files that describe the methods. Without it, the server must offer reflection.
	Protos []string `yaml:"protos"`
	// ImportPaths is the list of directories that have those files and their imports. The default is that of the
	// subject file.
	ImportPaths []string `yaml:"import-paths"`
	// Descriptors is a serialized FileDescriptorSet, which replaces Protos. See [Driver.Compile].
	Descriptors []byte `yaml:"-"`

	// Read is the request that reads {key}.
	Read string `yaml:"read"`
	// Write is the request that writes {value} to {key}.
	Write string `yaml:"write"`
	// Delete is the request that deletes {key}, if there is one.
	Delete string `yaml:"delete"`
	// CAS is the request of a compare-and-set, with {value} and either {old} or {context}.
	CAS string `yaml:"cas"`
	// Create is the request of a compare-and-set that expects an absent key. The default is cas.
	Create string `yaml:"create"`
	// Local is the request that reads a key from the node's own state. Without it, replicas are not compared.
	Local string `yaml:"local"`

	driver.Requests `yaml:",inline"`

	// Value is the field that has the value in the response to a read. An empty value means an absent key.
	Value string `yaml:"value"`
	// LocalValue is the same for local. The default is value.
	LocalValue string `yaml:"local-value"`
	// Siblings is the path of a key's concurrent values, such as siblings.*.value, or none.
	Siblings string `yaml:"siblings"`
	// ContextField is the field with a read's version or vector clock, which a change sends as {context}.
	ContextField string `yaml:"context-field"`
	// InitialContext is the text of {context} if the client has none.
	InitialContext string `yaml:"initial-context"`
	// Swapped is the field that is true if a compare-and-set succeeded. Empty means that the status says so.
	Swapped string `yaml:"swapped"`
	// Seen is the field that has the key's value in the response to a failed compare-and-set.
	Seen string `yaml:"seen"`
	// Succeeded is the field that is true if a write or a delete succeeded. Empty means that the status says so.
	Succeeded string `yaml:"succeeded"`
	// Error is the field that has a message if a request failed despite its status. The outcome is then unknown.
	Error string `yaml:"error"`
	// Base64 is whether keys and values are encoded in base64, as fields of the type bytes require.
	Base64 bool `yaml:"base64"`
	// Status is the meaning of status codes, by names such as NOT_FOUND.
	Status Status `yaml:"status"`
	// NotLeader is a regular expression for the code and the message with which a node answers that it does not lead.
	NotLeader string `yaml:"not-leader" json:",omitempty"`

	// Metadata is sent with every request.
	Metadata map[string]string `yaml:"metadata"`
	// RequestMetadata is further metadata for one request, such as read or set.add. It may have placeholders.
	RequestMetadata map[string]map[string]string `yaml:"request-metadata"`
	// SecretMetadata is metadata whose values must not be saved.
	SecretMetadata map[string]string `yaml:"secret-metadata"`
}

var _ interface {
	driver.Driver
	driver.Querier
} = Driver{}

var requestPattern = regexp.MustCompile(`(?s)^\s*/?([\w.]+/\w+)(\s.*)?$`)

// asHTTP returns a request in the notation of the HTTP driver.
func asHTTP(request string) (string, error) {
	m := requestPattern.FindStringSubmatch(request)
	if m == nil {
		return "", fmt.Errorf(`%q is not a request: write a method and its input, as in kv.Store/Get {"key": "{key}"}`,
			request)
	}
	return "POST /" + m[1] + m[2], nil
}

// http returns the equivalent HTTP driver.
func (d Driver) http() (h http.Driver, err error) {
	h = http.Driver{
		Delete: "none", Value: d.Value, LocalValue: d.LocalValue, Siblings: d.Siblings,
		InitialContext: d.InitialContext, Swapped: d.Swapped, Seen: d.Seen, NotLeader: d.NotLeader,
		Succeeded: d.Succeeded, Error: d.Error, OmitsEmpty: true, Base64: d.Base64,
		Headers: d.Metadata, RequestHeaders: d.RequestMetadata, SecretHeaders: d.SecretMetadata,
		Requests: d.Requests,
	}
	if d.Set != (driver.Set{}) {
		h.Set.Value = cmp.Or(d.Set.Value, d.Value)
	}
	if d.Counter != (driver.Counter{}) {
		h.Counter.Value = cmp.Or(d.Counter.Value, d.Value)
	}
	if d.ContextField != "" {
		h.ContextHeader = contextHeader
	}
	listsSiblings := d.Siblings != "" && d.Siblings != "none"
	if d.Read == "none" {
		h.Read = d.Read
	} else if d.Read == "" || d.Write == "" || (d.Value == "" && !listsSiblings) {
		return h, errors.New("read, write and either value or siblings are required")
	}
	if (d.Set.Read != "" && h.Set.Value == "") || (d.Counter.Read != "" && h.Counter.Value == "") {
		return h, errors.New("a set or a counter needs value, which is the field with the result of a read")
	}
	targets := map[string]*string{
		"read": &h.Read, "write": &h.Write, "delete": &h.Delete, "cas": &h.CAS, "create": &h.Create, "local": &h.Local,
		"set.add": &h.Set.Add, "set.remove": &h.Set.Remove, "set.read": &h.Set.Read, "set.local": &h.Set.Local,
		"counter.add": &h.Counter.Add, "counter.read": &h.Counter.Read, "counter.local": &h.Counter.Local,
	}
	for _, o := range d.operations() {
		*targets[o.name], err = asHTTP(o.request)
		if err != nil {
			return h, &driver.OptionError{Key: o.name, Err: err}
		}
	}
	h.Status, err = d.Status.asHTTP()
	h.Protocol = &http.Protocol{Name: "grpc", Transport: func(addr string) nethttp.RoundTripper {
		return &transport{driver: d, addr: addr}
	}}
	return h, err
}

// An operation is a request of the options, with the fields that are read from its response.
type operation struct {
	name, request string
	fields        []string
}

// operations returns those that the options define.
func (d Driver) operations() (all []operation) {
	siblings := d.Siblings
	if siblings == "none" {
		siblings = ""
	}
	local := cmp.Or(d.LocalValue, d.Value)
	elements := cmp.Or(d.Set.Value, d.Value)
	total := cmp.Or(d.Counter.Value, d.Value)
	for _, o := range []operation{
		{"read", d.Read, []string{d.Value, siblings, d.ContextField}},
		{"write", d.Write, []string{d.Succeeded}},
		{"delete", d.Delete, []string{d.Succeeded}},
		{"cas", d.CAS, []string{d.Swapped, d.Seen}},
		{"create", d.Create, []string{d.Swapped, d.Seen}},
		{"local", d.Local, []string{local, siblings}},
		{"set.add", d.Set.Add, []string{d.Set.Succeeded}},
		{"set.remove", d.Set.Remove, []string{d.Set.Succeeded}},
		{"set.read", d.Set.Read, []string{elements}},
		{"set.local", d.Set.Local, []string{elements}},
		{"counter.add", d.Counter.Add, []string{d.Counter.Succeeded}},
		{"counter.read", d.Counter.Read, []string{total}},
		{"counter.local", d.Counter.Local, []string{total}},
	} {
		if o.request != "" && o.request != "none" {
			all = append(all, o)
		}
	}
	return all
}

// Describe implements [driver.Driver]. It also checks the options against the .proto files, if there are any.
func (d Driver) Describe() (driver.Info, error) {
	h, err := d.http()
	if err != nil {
		return driver.Info{}, fmt.Errorf("grpc driver: %w", err)
	}

	var misfit error
	if d.hasSchema() {
		if _, err := d.checkedSchema(); err != nil {
			misfit = fmt.Errorf("grpc driver: %w", err)
		}
	}

	info, err := h.Describe()
	if err != nil {
		return info, cmp.Or(misfit, err)
	}
	return info, refusal.OfNewRuns(misfit)
}

// Ready implements [driver.Driver].
func (d Driver) Ready(ctx context.Context, c driver.Cluster, node int) error {
	h, err := d.http()
	if err != nil {
		return kvdriver.Permanent(err)
	}
	return d.Status.diagnose(h.Ready(ctx, c, node))
}

// Setup implements [driver.Driver]. There is nothing to create.
func (d Driver) Setup(ctx context.Context, c driver.Cluster) error {
	return kvdriver.CheckUsable(ctx, d, c)
}

// Open implements [driver.Driver].
func (d Driver) Open(ctx context.Context, c driver.Cluster, node int) (harness.Client, error) {
	h, err := d.http()
	if err != nil {
		return nil, kvdriver.Permanent(err)
	}
	return h.Open(ctx, c, node)
}

// Inspect implements [driver.Driver].
func (d Driver) Inspect(ctx context.Context, c driver.Cluster, node int, keys []string) ([]harness.Replica, error) {
	h, err := d.http()
	if err != nil {
		return nil, kvdriver.Permanent(err)
	}
	return h.Inspect(ctx, c, node, keys)
}

// Query implements [driver.Querier]. It returns the response as JSON.
func (d Driver) Query(ctx context.Context, c driver.Cluster, node int, request string) (string, error) {
	h, err := d.http()
	if err == nil {
		request, err = asHTTP(request)
	}
	if err != nil {
		return "", kvdriver.Permanent(err)
	}
	return h.Query(ctx, c, node, request)
}
