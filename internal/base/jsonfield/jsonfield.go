// Package jsonfield reads a field of a JSON document as text. Numbers keep all their digits.
package jsonfield

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// Text returns the field at a path with dots, such as kvs.0.value. The paths "" and "." select the whole
// document, which then need not be JSON. A missing field is empty if it is optional, and otherwise the
// error "no PATH". The notations of jq and JSONPath, such as $.kvs[0].value, also work.
func Text(document []byte, path string, optional bool) (string, error) {
	if path == "" || path == "." {
		return plain(document), nil
	}
	field, err := find(document, path)
	dotted := strings.TrimPrefix(strings.TrimPrefix(indexesAsNames.Replace(path), "$."), ".")
	if field == nil && dotted != path { // tried second, because a name may contain brackets
		field, err = find(document, dotted)
	}
	switch {
	case err != nil:
		return "", fmt.Errorf("no %s: %w", path, err)
	case field == nil && !optional:
		return "", fmt.Errorf("no %s", path)
	}
	return plain(field), nil
}

var indexesAsNames = strings.NewReplacer(".[", ".", "[", ".", "]", "")

// find returns the field at a path with dots, or nil if it is missing.
func find(document json.RawMessage, path string) (json.RawMessage, error) {
	for name := range strings.SplitSeq(path, ".") {
		object, err := members(document)
		if document = object[name]; err != nil || document == nil {
			return nil, err
		}
	}
	return document, nil
}

// members returns the fields of a JSON object, or the elements of an array by their index.
func members(raw json.RawMessage) (map[string]json.RawMessage, error) {
	object := map[string]json.RawMessage{}
	var array []json.RawMessage
	if json.Unmarshal(raw, &array) != nil {
		err := json.Unmarshal(raw, &object)
		return object, err
	}
	for i, element := range array {
		object[strconv.Itoa(i)] = element
	}
	return object, nil
}

// plain returns the content of a JSON string, "" for null, and compact JSON for other values, because a store may
// reformat JSON. It treats invalid JSON as text.
func plain(raw []byte) string {
	var text string
	if json.Unmarshal(raw, &text) == nil {
		return text
	}
	var compact bytes.Buffer
	if json.Compact(&compact, raw) == nil {
		return compact.String()
	}
	return strings.TrimSpace(string(raw))
}
