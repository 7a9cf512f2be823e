package foreign

import "bufio"

// Source reads the events of a foreign file, one after another. An event is a map, usually
// with Jepsen's names: :process, :type, :f, :value and so on.
type Source interface {
	// Next returns io.EOF after the last event. The next call overwrites the slice Items of
	// the event, but nothing that the items refer to.
	Next() (Datum, error)
	// Line is where the source is, for its errors.
	Line() int
}

// Open returns the events of a file, nil for a notation that is not known. The fields, which
// may be nil, help to find the header of a table.
func Open(n Notation, r *bufio.Reader, fields *Fields) Source {
	skipBOM(r)
	switch n {
	case JSON:
		return &jsonSource{j: jsonReader{newScanner(r)}}
	case EDN:
		return &ednSource{e: ednReader{newScanner(r)}}
	case Log:
		return &logSource{in: lines{r: r}, edn: ednReader{new(scanner)}}
	case CSV, TSV:
		return newTableSource(r, fields)
	}
	return nil
}
