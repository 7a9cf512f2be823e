//go:build unix

package gauntlet

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// A variant is a generated store. Without a protocol, it runs in the harness's process.
type variant struct {
	Type string // the name of the workload
	behavior.Behavior
	// FirstAttempt means that the subject file lacks the lines that the habits need.
	FirstAttempt bool `json:",omitempty"`
}

func (v variant) String() string {
	words := []string{v.Type}
	if v.Protocol != "" {
		words[0] = string(v.Protocol) + "-" + v.Type
	}

	if f := v.Failure; f.Symptom != "" {
		words[0] += "." + f.Op
		words = append(words, string(f.Symptom), string(f.Onset), string(f.Scope), string(f.Keys))
	}
	for _, h := range v.Habits {
		words = append(words, string(h))
	}
	return strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), ",")
}

func promisesOf(dataType string) []assay.Promise {
	recovers := assay.Promise{Claim: checkers.Recovers}
	switch dataType {
	case "siblings":
		return []assay.Promise{{Claim: checkers.FreshReads}, {Claim: checkers.NoLostWrites}, recovers}
	case "txn-append", "txn-wr":
		return []assay.Promise{{Claim: "strict-serializable"}, recovers}
	case "semaphore": // assay rejects the promise to recover, because a healthy semaphore refuses too.
		return []assay.Promise{{Claim: checkers.Linearizable}}
	}
	return []assay.Promise{{Claim: checkers.Linearizable}, recovers}
}

const subjectFileName = "assay.yaml"

// A mapping is a part of a subject file.
type mapping = map[string]any

// writeSubjectFile describes a variant as its author would.
func (w workspace) writeSubjectFile(v variant) {
	server, err := filepath.Abs("server")
	require.NoError(w, err)
	settings, err := json.Marshal(v.Behavior)
	require.NoError(w, err)

	role := mapping{
		"count":   3,
		"go":      server,
		"command": `-id {{index}} {{if index}}{{ip "n0"}}{{end}}`,
		"env":     mapping{behavior.Variable: string(settings)},
		"ports":   []int{store.ClientPort},
		"data":    store.DataDir,
	}
	if v.Has(behavior.StopsOnSigquit) {
		role["stop-signal"] = "SIGQUIT"
	}

	file := mapping{
		"name":           "gauntlet",
		"roles":          mapping{"node": role},
		"driver":         mapping{string(v.Protocol): v.driverOptions()},
		"workload":       v.Type,
		"promises":       v.promisedClaims(),
		"failover":       false,
		"recover-within": "15s",
	}
	if !v.Has(behavior.SmallValues) {
		file["max-value-size"] = behavior.MaxValueSize
	}
	if !v.Has(behavior.SmallValues) && !v.Has(behavior.RefusesBinary) && !v.Has(behavior.SavesAsText) {
		file["binary-values"] = true
	}

	for _, h := range v.Habits {
		if l, needed := neededLines[h]; needed && !v.FirstAttempt {
			insert(file, strings.Replace(l.path, "DRIVER", string(v.Protocol), 1), l.value)
		}
	}

	text, err := yaml.Marshal(file)
	require.NoError(w, err)
	require.NoError(w, os.WriteFile(filepath.Join(w.dir, subjectFileName), text, 0o644))
	w.Logf("%s:\n%s", subjectFileName, text)
}

func insert(m mapping, path string, value any) {
	key, rest, nested := strings.Cut(path, "/")
	if nested {
		insert(m[key].(mapping), rest, value)
		return
	}
	m[key] = value
}

func (v variant) promisedClaims() (claims []checkers.Claim) {
	eventual := []checkers.Claim{checkers.NoLostWrites, checkers.Converges, checkers.Recovers}
	if v.Has(behavior.ReadsOwnCopy) {
		return eventual
	}
	if v.Has(behavior.SessionTokens) {
		return append(eventual, checkers.ReadYourWrites, checkers.MonotonicReads)
	}

	for _, p := range promisesOf(v.Type) {
		claims = append(claims, p.Claim)
	}
	if v.Protocol == behavior.HTTP { // Only this protocol shows a node's own copy.
		claims = append(claims, checkers.Converges)
	}
	return claims
}

func (v variant) driverOptions() mapping {
	if v.Protocol == behavior.Redis {
		return mapping{"commands": "all"} // This declares DEL. None of the data types of this protocol needs a script.
	}

	path := "/kv/{key}"
	if v.Type == "siblings" {
		path = "/siblings/{key}"
	}
	options := mapping{"read": "GET " + path, "local": "GET /local" + path, "ready": "/health"}
	if !slices.ContainsFunc(unknownRequests.habits, v.Has) {
		options["delete"] = "DELETE " + path
	}

	if v.Has(behavior.SessionTokens) {
		options["session-header"] = "Session"
	}
	if v.Type == "set" || v.Type == "counter" {
		options[v.Type] = requestsOf(v.Type)
	}

	if v.Type != "siblings" {
		options["cas"] = fmt.Sprintf("PUT %s?old={old} {value}", path)
		return options
	}

	withContext := mapping{"X-Context": "{context}"}
	options["siblings"] = "values.*"
	options["context-header"] = "X-Context"
	options["request-headers"] = mapping{"write": withContext, "delete": withContext}
	return options
}

// requestsOf describes the server's own sets or counters.
func requestsOf(dataType string) mapping {
	path := "/" + dataType + "/{key}"
	requests := mapping{"read": "GET " + path, "local": "GET /local" + path, "add": "POST " + path + "/add/{value}"}
	if dataType == "set" {
		requests["remove"] = "POST " + path + "/remove/{value}"
	} else {
		requests["amounts"] = "any"
	}
	return requests
}
