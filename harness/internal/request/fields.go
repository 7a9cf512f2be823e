package request

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/internal/base/jsonfield"
)

// place returns a path with the reply's key in it.
func (r *Reply) place(path string) string { return Operands{Key: r.key}.Fill(path, Verbatim) }

// Text returns the field at a path; see httpkv.API.Value.
func (r *Reply) Text(path string) (string, error) {
	if r.Exact && (path == "" || path == ".") {
		return string(r.Body), nil
	}
	if i, err := strconv.Atoi(path); err == nil && 0 <= i && i < len(r.Items) {
		return r.Items[i], nil // JSON would change a text that is not UTF-8.
	}

	text, err := jsonfield.Text(r.Body, r.place(path), r.table.OmitsEmpty)
	if err != nil {
		return "", r.malformed("the answer %q has %w", r.Body, err)
	}
	return text, nil
}

// optional returns the field at a path, or "" if the body has another form, as that of an absent key may.
func (r *Reply) optional(path string) string {
	text, _ := jsonfield.Text(r.Body, r.place(path), true)
	return text
}

// value returns the stored value at a path.
func (r *Reply) value(path string) (string, error) {
	text, err := r.Text(path)
	if err != nil || !r.table.Base64 {
		return text, err
	}

	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return "", r.malformed("the value %q is not base64: %w", text, err)
	}
	return string(decoded), nil
}

// values returns the stored values at a path that has a * for the index of an array.
func (r *Reply) values(path string) ([]string, error) {
	array, rest, _ := strings.Cut(path, "*")
	text, err := r.Text(strings.TrimRight(array, "$.["))
	if err != nil || text == "" {
		return nil, err
	}

	var elements []json.RawMessage
	if err := json.Unmarshal([]byte(text), &elements); err != nil {
		return nil, r.malformed("the answer %q has no array for %s", r.Body, path)
	}

	values := make([]string, len(elements))
	for i, body := range elements {
		element := *r
		element.Body = body
		element.Items = nil
		element.Exact = false
		if values[i], err = element.value(strings.TrimLeft(rest, "].")); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// fields returns the fields of a body that is a JSON object, or else nil.
func (r *Reply) fields() (fields map[string]json.RawMessage) {
	if json.Unmarshal(r.Body, &fields) != nil {
		return nil
	}
	return fields
}

// resultPath returns the row's field, or else that of a register if the reply is an object that has it. An index would
// select only one element of a set.
func (r *Reply) resultPath() string {
	if own := r.table.Rows[r.op].Result; own != "" {
		return own
	}

	usual := r.table.Rows[Read].Result
	if _, err := jsonfield.Text(r.Body, r.place(usual), false); err != nil || r.fields() == nil {
		return ""
	}
	return usual
}

// elements returns the elements of a set.
func (r *Reply) elements() ([]string, error) {
	path := r.resultPath()
	switch {
	case strings.Contains(path, "*"):
		return r.values(path)
	case path != "" && path != ".":
		return r.values(path + ".*")
	case r.Items != nil && !r.table.Base64:
		return r.Items, nil
	}

	body := bytes.TrimSpace(r.Body)
	switch {
	case bytes.HasPrefix(body, []byte("{")):
		return r.onlyArray()
	case bytes.HasPrefix(body, []byte("[")), string(body) == "null":
		return r.values("*")
	}
	return r.lines()
}

// onlyArray returns the elements of the only array in an object. Go encodes an empty slice as null.
func (r *Reply) onlyArray() ([]string, error) {
	fields := r.fields()
	var arrays []string
	mayBeEmpty := r.table.OmitsEmpty && fields != nil
	for name, field := range fields {
		if field[0] == '[' {
			arrays = append(arrays, name)
		}
		mayBeEmpty = mayBeEmpty || string(field) == "null"
	}

	if len(arrays) == 0 && mayBeEmpty {
		return nil, nil
	}
	if len(arrays) != 1 {
		return nil, r.malformed("the answer %q has %d arrays: name the elements in set.value", r.Body, len(arrays))
	}

	array := *r
	array.Body = fields[arrays[0]]
	array.Exact = false
	return array.values("*")
}

func (r *Reply) lines() (elements []string, _ error) {
	for text := range bytes.Lines(r.Body) {
		line := *r
		line.Body = bytes.TrimSpace(text)
		element, err := line.value("")
		if err != nil {
			return nil, err
		}
		if element != "" {
			elements = append(elements, element)
		}
	}
	return elements, nil
}

// total returns the text of a counter, which is empty for 0. It is a number, and so is never in base64.
func (r *Reply) total() (string, error) {
	path := r.resultPath()
	fields := r.fields()
	if path != "" || fields == nil {
		return r.Text(path)
	}

	if len(fields) == 0 && r.table.OmitsEmpty {
		return "", nil
	}
	if len(fields) != 1 {
		return "", r.malformed("the answer %q has %d fields: name the total in counter.value", r.Body, len(fields))
	}
	return jsonfield.Text(slices.Collect(maps.Values(fields))[0], "", false)
}
