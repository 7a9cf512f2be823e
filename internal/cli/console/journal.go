package console

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// An operation is a typed put, get or delete. Its times are on the world's clock, and "" is an absent value.
type operation struct {
	f, key        string
	node          int
	input, output string
	err           error
	errorText     string // with the address that the user knows
	start, end    int64
	// shared means that another client may have changed the key before the operation ended.
	shared bool
}

type journal []operation

func (j journal) keys() (keys []string) {
	for _, op := range j {
		if !slices.Contains(keys, op.key) {
			keys = append(keys, op.key)
		}
	}
	return keys
}

// isForeign reports whether a read has returned a value that no typed put has written.
func (j journal) isForeign(read operation) bool {
	wrote := func(op operation) bool { return op.key == read.key && op.input == read.output }
	return read.isAnswer() && read.output != "" && !slices.ContainsFunc(j, wrote)
}

// isAnswer reports whether an operation is a successful read.
func (op operation) isAnswer() bool { return op.f == "read" && op.err == nil }

// split separates the operations that can be checked from those at which another client may have changed their key.
func (j journal) split() (own, shared journal) {
	isShared := map[string]bool{}
	for _, op := range j {
		isShared[op.key] = isShared[op.key] || op.shared
		if isShared[op.key] {
			shared = append(shared, op)
		} else {
			own = append(own, op)
		}
	}
	return own, shared
}

// An event is a line of a JSON-lines history.
type event struct {
	Type    string  `json:"type"`
	Process int     `json:"process"`
	F       string  `json:"f"`
	Key     string  `json:"key"`
	Value   *string `json:"value"`
	Node    int     `json:"node"`
	Time    int64   `json:"time_ns"`
	Error   string  `json:"error,omitempty"`
}

type faultEvent struct {
	Type   string `json:"type"`
	Kind   string `json:"kind"`
	Detail string `json:"detail"`
	Start  int64  `json:"start"`
	End    int64  `json:"end,omitempty"`
}

// history returns the operations and the faults as JSON lines. Each node has one session, which an operation of
// unknown outcome ends.
func (j journal) history(faults faultList) ([]byte, error) {
	var lines []any
	for _, f := range faults {
		lines = append(lines, faultEvent{"fault", f.spec.Kind, f.entry, f.start, f.end})
	}

	sessions := map[int]int{}
	started := 0
	for _, op := range j {
		if _, ok := sessions[op.node]; !ok {
			sessions[op.node] = started
			started++
		}

		call := event{Type: "invoke", Process: sessions[op.node], F: op.f, Key: escapeBytes(op.key), Node: op.node, Time: op.start}
		call.Value = orNull(op.input)
		reply := op.reply(call)
		if reply.Type == "info" {
			delete(sessions, op.node)
		}
		lines = append(lines, call, reply)
	}

	var text bytes.Buffer
	for _, line := range lines {
		if err := json.NewEncoder(&text).Encode(line); err != nil {
			return nil, err
		}
	}
	return text.Bytes(), nil
}

// reply returns the event that completes a call.
func (op operation) reply(call event) event {
	e := call
	e.Time = op.end
	if op.err == nil {
		e.Type = "ok"
		e.Value = orNull(op.output)
		return e
	}

	e.Type = "info"
	if op.failed() {
		e.Type = "fail"
	}
	e.Error = op.errorText
	return e
}

func orNull(value string) *string {
	if value == "" {
		return nil
	}

	escaped := escapeBytes(value)
	return &escaped
}

// escapeBytes returns UTF-8 that differs for different texts. The JSON encoder would replace every invalid byte with
// U+FFFD, and so make keys or values equal that the store keeps apart. Here the byte's code follows that character.
func escapeBytes(text string) string {
	var escaped strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		escaped.WriteRune(r)
		if r == utf8.RuneError {
			fmt.Fprintf(&escaped, "(%x)", text[:size])
		}
		text = text[size:]
	}
	return escaped.String()
}
