package foreign

import (
	"encoding/json"
	"fmt"
	"strings"
)

// FromJSON parses a JSON value. The result is absent if the text is invalid.
func FromJSON(text string) Datum {
	if !json.Valid([]byte(text)) {
		return Datum{}
	}
	tokens := json.NewDecoder(strings.NewReader(text))
	tokens.UseNumber()
	return nextValue(tokens)
}

// nextValue reads a value of JSON that is valid.
func nextValue(tokens *json.Decoder) Datum {
	switch token, _ := tokens.Token(); t := token.(type) {
	case string:
		return Datum{Kind: KindText, Text: t}
	case bool:
		return Datum{Kind: KindBool, Text: fmt.Sprint(t)}
	case json.Number:
		return Datum{Kind: KindNumber, Text: t.String()}
	case json.Delim:
		d := Datum{Kind: KindList}
		if t == '{' {
			d.Kind = KindMap
		}
		for tokens.More() {
			d.Items = append(d.Items, nextValue(tokens))
		}
		_, _ = tokens.Token() // the bracket that closes it
		return d
	}
	return Datum{Kind: KindNil}
}

// JSON returns any datum as JSON: keywords and the keys of maps as strings, sets as lists. It
// is an error if JSON has no such value.
func (d Datum) JSON() (string, error) {
	if d.Kind == KindJSON {
		return d.Text, nil
	}
	plain, ok := d.forJSON()
	text := JSON.Append(nil, plain)
	if !ok || !json.Valid(text) {
		return "", fmt.Errorf("%v cannot be written as JSON", d)
	}
	return string(text), nil
}

func (d Datum) forJSON() (plain Datum, ok bool) {
	plain = Datum{Kind: max(d.Kind, KindNil), Num: d.Num, Text: d.Text}
	if d.Kind == KindSymbol {
		plain.Kind = KindText
	}
	for i, item := range d.Items {
		if name, scalar := item.Scalar(); scalar && d.Kind == KindMap && i%2 == 0 {
			item = Datum{Kind: KindText, Text: name}
		}
		if item, ok = item.forJSON(); !ok {
			return Datum{}, false
		}
		plain.Items = append(plain.Items, item)
	}
	return plain, d.Kind != KindOther && d.Kind != KindGarbled
}
