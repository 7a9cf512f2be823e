package exchange

import (
	"bufio"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Format is a file format for histories.
type Format string

// The formats.
const (
	Assay Format = "assay" // that of package history
	JSONL Format = "jsonl" // JSON lines, see docs/reference/formats.md; nothing is lost
	EDN   Format = "edn"   // Jepsen's and Knossos'; see Lost
	Log   Format = "log"   // Jepsen's text log; it can only be read
	CSV   Format = "csv"   // a table with a header, see docs/reference/formats.md; it can only be read
	TSV   Format = "tsv"   // the same; the header of either shows which separator it has
	// Porcupine is porcupine.Operation or porcupine.Event as JSON, also of etcd's robustness tests;
	// it can only be read.
	Porcupine Format = "porcupine"
)

// FormatOf returns the format that the extension of a file's name stands for, and false if
// it stands for none.
func FormatOf(name string) (Format, bool) {
	switch f := Format(strings.TrimPrefix(strings.ToLower(filepath.Ext(name)), ".")); f {
	case "ndjson":
		return JSONL, true
	default:
		return f, slices.Contains([]Format{Assay, JSONL, EDN, Log, CSV, TSV}, f)
	}
}

func unknownFormat(f Format) error {
	return textfmt.Unknown("format", string(f), []string{
		string(Assay), string(JSONL), string(EDN), string(Log), string(CSV), string(TSV), string(Porcupine),
	})
}

// InStore returns the path of the history in a directory of Jepsen's store, as Jepsen and
// Maelstrom leave one for each test.
func InStore(dir string) (path string, err error) { return foreign.InStore(dir) }

// Export writes a history. JSON and EDN hold only texts that are valid UTF-8, and no write
// of nil.
func Export(w io.Writer, h *history.History, f Format) error {
	write, name := writeJSONL, "JSON lines"
	switch f {
	case Assay:
		return history.Encode(w, h)
	case JSONL:
	case EDN:
		write, name = writeEDN, "EDN"
	case Log:
		return fmt.Errorf("histories cannot be exported as a Jepsen text log; use %s", EDN)
	case CSV, TSV:
		return fmt.Errorf("histories cannot be exported as tables; use %s", JSONL)
	case Porcupine:
		return fmt.Errorf("histories cannot be exported as Porcupine operations; use %s", JSONL)
	default:
		return unknownFormat(f)
	}
	err := exportable(h)
	if err == nil {
		b := bufio.NewWriterSize(w, 64<<10)
		// A bufio.Writer keeps its first error, and Flush returns it.
		if err = write(b, h); err == nil {
			err = b.Flush()
		}
	}
	if err != nil {
		return fmt.Errorf("export %s: %w", name, err)
	}
	return nil
}

// Lost describes the parts of a history that a format cannot hold. Operations are never lost.
func Lost(h *history.History, f Format) []string {
	if f != EDN {
		return nil
	}
	var lost []string
	if n := len(h.Phases); n > 0 {
		lost = append(lost, fmt.Sprintf("the %d phases", n))
	}
	if n := len(h.Faults); n > 0 {
		lost = append(lost, fmt.Sprintf("the evidence for the %d faults", n))
	}
	if h.Cut != nil {
		lost = append(lost, "that the history is truncated")
	}
	if h.UnitGuessed {
		lost = append(lost, "that the unit of the times is uncertain")
	}
	if n := ties(h); n > 0 {
		lost = append(lost, fmt.Sprintf("that %d events were simultaneous with another event (they are ordered so "+
			"that the same operations overlap)", n))
	}
	return lost
}

// ties returns how many events share their time with an earlier one.
func ties(h *history.History) int {
	var times []int64
	for i := range h.Ops {
		if times = append(times, h.Ops[i].Call); h.Ops[i].Return != history.Never {
			times = append(times, h.Ops[i].Return)
		}
	}
	slices.Sort(times)
	all := len(times)
	return all - len(slices.Compact(times))
}
