package foreign

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// header is the row of a table that names its columns.
type header struct {
	line      int
	separator byte
	names     []string
}

// headerWithin is the number of lines, such as titles and comments, among which a header is sought.
const headerWithin = 50

// findHeader returns the first line that is a row of names, two of which are those of fields.
func findHeader(head []byte, fields *Fields) (header, bool) {
	if text, _ := beginning(head); len(text) == 0 || text[0] == '{' || text[0] == '[' || text[0] == '(' {
		return header{}, false
	}
	line := 0
	for text := range bytes.Lines(head) {
		if line++; line > headerWithin || logEventAt(text) >= 0 || bytes.ContainsRune(text, '{') {
			break
		}
		for _, separator := range []byte(",\t;|") {
			if names := namesIn(text, separator, fields); names != nil {
				return header{line, separator, names}, true
			}
		}
	}
	return header{}, false
}

// namesIn returns the cells of a line if it is a header, and nil otherwise.
func namesIn(line []byte, separator byte, fields *Fields) []string {
	t := tableReader{scanner: new(scanner), separator: separator}
	t.load(line, 1)
	if t.row() != nil || len(t.cells) < 3 || strings.HasPrefix(t.cells[0], ";") || line[0] == ';' && separator != ';' {
		return nil
	}
	known := 0
	for i, cell := range t.cells {
		t.cells[i] = strings.TrimLeft(cell, "#: ")
		if f := fields.describe(t.cells[i], false); f.role != noRole || f.suspect != noRole {
			known++
		}
	}
	if known < 2 || bytes.HasPrefix(line, []byte("# ")) && known < len(t.cells) { // a comment
		return nil
	}
	return t.cells
}

// tableReader splits CSV (RFC 4180) or TSV into cells.
//
// It is our own because cells hold JSON, whose quotes writers of TSV do not escape.
// encoding/csv accepts these only in a mode in which an unclosed quote swallows the rest of the file.
type tableReader struct {
	*scanner
	separator byte
	cells     []string
	rowLine   int
	ended     bool // the row has a line break
}

// row reads the cells of the next row, without the spaces around them; io.EOF if there is none.
func (t *tableReader) row() error {
	t.cells, t.rowLine = t.cells[:0], t.line
	if _, ok := t.at(0); !ok {
		return io.EOF
	}
	for {
		if err := t.cell(); err != nil {
			return err
		}
		c, ok := t.at(0)
		if t.ended = ok; !ok {
			return nil
		}
		t.pos++
		if c == t.separator {
			continue
		}
		if next, _ := t.at(0); c == '\r' && next == '\n' {
			t.pos++
		}
		t.line++
		return nil
	}
}

// unquoted consumes the bytes up to the end of the cell.
func (t *tableReader) unquoted() []byte {
	start := t.pos
	for c, ok := t.at(0); ok && c != t.separator && c != '\n' && c != '\r'; c, ok = t.at(0) {
		t.pos++
	}
	return bytes.TrimSpace(t.buf[start:t.pos])
}

func (t *tableReader) cell() error {
	start := t.pos
	if text := t.unquoted(); len(text) == 0 || text[0] != '"' {
		t.cells = append(t.cells, t.word(text))
		return nil
	}
	t.pos = start + bytes.IndexByte(t.buf[start:], '"') + 1
	t.text = t.text[:0]
	for {
		c, ok := t.at(0)
		if !ok {
			return fmt.Errorf("%w: the quote of line %d is not closed", errCutOff, t.rowLine)
		}
		t.pos++
		if next, _ := t.at(0); c == '"' && next != '"' {
			break
		} else if c == '"' {
			t.pos++
		} else if c == '\n' {
			t.line++
		}
		t.text = append(t.text, c)
	}
	if rest := t.unquoted(); len(rest) > 0 {
		return fmt.Errorf(`%q follows the closing quote of a cell: write a quote inside a cell as ""`, Short(string(rest)))
	}
	t.cells = append(t.cells, t.word(t.text))
	return nil
}

// tableSource returns each row of a table as a map from the names of the columns.
type tableSource struct {
	t       tableReader
	header  header
	columns []field
	values  *scanner // of one cell
	items   []Datum
}

func newTableSource(r *bufio.Reader, fields *Fields) Source {
	s := &tableSource{t: tableReader{scanner: newScanner(r)}, values: new(scanner)}
	head, _ := r.Peek(min(r.Size(), HeadSize)) // the scanner meets an error again
	s.header, _ = findHeader(head, fields)
	for range s.header.line - 1 {
		_, _ = r.ReadSlice('\n') // it is in the buffer
		s.t.line++
	}
	s.t.separator = s.header.separator
	for _, name := range s.header.names {
		s.columns = append(s.columns, fields.describe(name, false))
	}
	return s
}

func (s *tableSource) Line() int { return max(1, s.t.rowLine) }

func (s *tableSource) Next() (Datum, error) {
	if s.columns == nil {
		return Datum{}, errors.New("the table has no header such as process,type,f,key,value,time")
	}
	for {
		if err := s.t.parse(s.t.row); err != nil {
			return Datum{}, err
		}
		if !s.skipped(s.t.cells) {
			return s.event(s.t.cells)
		}
	}
}

// skipped reports whether a row is empty, a comment, or the header, which joined files repeat.
func (s *tableSource) skipped(cells []string) bool {
	return !slices.ContainsFunc(cells, func(c string) bool { return c != "" }) ||
		strings.HasPrefix(cells[0], "#") && len(cells) < len(s.columns) ||
		slices.EqualFunc(cells, s.header.names, func(c, name string) bool { return strings.TrimLeft(c, "#: "+bom) == name })
}

func (s *tableSource) event(cells []string) (Datum, error) {
	shared := min(len(cells), len(s.columns))
	extra := slices.ContainsFunc(cells[shared:], func(c string) bool { return c != "" })
	missing := slices.ContainsFunc(s.columns[shared:], func(f field) bool {
		return f.name != "" && !s.t.ended || f.role == roleKey || f.role == roleTime
	})
	if extra || missing {
		return Datum{}, fmt.Errorf("the row has %d cells, and the header on line %d has %d; a cell that contains %q needs quotes",
			len(cells), s.header.line, len(s.columns), s.header.separator)
	}
	s.items = s.items[:0]
	for i, cell := range cells[:shared] {
		// A table cannot tell a value that is missing from one that is nil.
		if c := &s.columns[i]; cell != "" || c.role == roleValue || c.role == roleOutput {
			cell, err := s.plain(cell, c)
			if err != nil {
				return Datum{}, err
			}
			s.items = append(s.items, Datum{Kind: KindText, Text: c.name}, s.datum(cell))
		}
	}
	return Datum{Kind: KindMap, Line: s.t.rowLine, Items: s.items}, nil
}

var (
	grouped      = regexp.MustCompile(`^-?[1-9]\d{0,2}(?:[,' \x{a0}\x{202f}\x{fffd}]\d{3})+(?:[.,]\d+)?$`)
	pointGrouped = regexp.MustCompile(`^-?[1-9]\d{0,2}(?:\.\d{3})+(?:,\d+)?$`)
	decimalComma = regexp.MustCompile(`^-?\d+,\d+$`)
)

// plain undoes what spreadsheets and data frames do to values and times. It returns an error
// for a number that can be read in two ways.
func (s *tableSource) plain(cell string, c *field) (string, error) {
	isTime := c.role == roleTime || c.role == roleStart || c.role == roleEnd
	if !isTime && c.role != roleValue && c.role != roleOutput && c.role != roleSeen {
		return cell, nil
	}
	switch cell {
	case "NA", "N/A", "n/a", "#N/A", "<NA>", "NaN", "nan", "NaT", "-":
		return "", nil
	}
	switch {
	case cell == "" || cell[0] > '9' || strings.TrimLeft(cell, "0123456789") == "":
	case grouped.MatchString(cell), s.header.separator == ';' && pointGrouped.MatchString(cell):
		return "", fmt.Errorf("%q in the column %q may have a thousands separator: write numbers without one, "+
			"and fractions with a point and not three decimals", Short(cell), Short(c.name))
	case isTime && decimalComma.MatchString(cell):
		return strings.Replace(cell, ",", ".", 1), nil
	}
	return cell, nil
}

// datum returns the value of a cell: what it is in JSON or EDN, or else its text. Digits with a
// leading zero are a text.
func (s *tableSource) datum(cell string) Datum {
	d := Datum{Kind: KindText, Line: s.t.rowLine}
	switch cell {
	case "", "nil", "null", "NULL", "None", `\N`:
		d.Kind = KindNil
		return d
	case "true", "false", "True", "False", "TRUE", "FALSE":
		d.Kind, d.Text = KindBool, strings.ToLower(cell)
		return d
	}
	s.values.text = append(s.values.text[:0], cell...)
	if text := s.values.text; d.setSmallInt(text) || isJSONNumber(text) && d.setNumber(cell) {
		return d
	}
	if strings.IndexByte(`[{(#":`, cell[0]) >= 0 {
		for _, parse := range []func(int) error{jsonReader{s.values}.value, ednReader{s.values}.form} {
			if s.values.load([]byte(cell), d.Line); parse(1) == nil && s.values.pos == len(cell) && s.values.stack[0].Kind != KindOther {
				d = s.values.stack[0]
				d.Items = slices.Clone(d.Items)
				return d
			}
		}
	}
	if d.Text = cell; !utf8.ValidString(cell) {
		d.Kind = KindGarbled
	}
	return d
}
