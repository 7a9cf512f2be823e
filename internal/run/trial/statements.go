package trial

import (
	"bufio"
	"cmp"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

const (
	maxSpool     = 1 << 30 // bytes of statements in one run
	maxStatement = 4 << 10 // characters of a statement's text
	maxArg       = 1 << 10 // characters of a parameter
	maxArgs      = 256     // parameters of a statement
	maxSavedOps  = 1000    // of one counterexample
)

// spool holds the statements of all operations in a temporary file, because any operation may turn
// out to be part of a counterexample. The file is created for the first statement.
type spool struct {
	dir     string // of the file; "" is the system's temporary directory
	secrets redact.Secrets
	limit   int // bytes

	mu      sync.Mutex
	file    *os.File
	buffer  *bufio.Writer
	encoder *gob.Encoder
	size    int
	err     error // why later statements were dropped
}

// spooled is one entry of a spool.
type spooled struct {
	Op   int // -1 for a final read
	Read rundir.FinalRead
}

// add implements [harness.Options.Transcript].
func (s *spool) add(t harness.Transcript) {
	entry := spooled{t.Op, rundir.FinalRead{Key: t.Key, Node: t.Node}}
	entry.Read.Omitted = t.Omitted
	size := 0
	for _, sent := range t.Statements {
		saved := rundir.Statement{Node: sent.Node, Text: textfmt.Clip(s.secrets.Text(sent.Text), maxStatement)}
		for _, arg := range sent.Args[:min(len(sent.Args), maxArgs)] {
			text := s.literal(arg)
			saved.Args, size = append(saved.Args, text), size+len(text)
		}
		if more := len(sent.Args) - maxArgs; more > 0 {
			saved.Args = append(saved.Args, fmt.Sprintf("… %d more", more))
		}
		entry.Read.Statements, size = append(entry.Read.Statements, saved), size+len(saved.Text)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file == nil && s.err == nil {
		s.err = s.create()
	}
	if s.size += size; s.size > s.limit && s.err == nil {
		s.err = fmt.Errorf("the run sent more than %s", textfmt.Bytes(uint64(s.limit)))
	}
	if s.err == nil {
		s.err = s.encoder.Encode(entry)
	}
}

func (s *spool) create() (err error) {
	if s.file, err = os.CreateTemp(s.dir, ".statements-*"); err != nil {
		return err
	}
	_ = os.Remove(s.file.Name()) // where an open file cannot be removed, close does it
	s.buffer = bufio.NewWriterSize(s.file, 64<<10)
	s.encoder = gob.NewEncoder(s.buffer)
	return nil
}

// literal formats a bound parameter. Numbers are the workload's own values, and are never redacted.
func (s *spool) literal(arg any) string {
	v := reflect.ValueOf(arg)
	if v.Kind() == reflect.Pointer && (v.IsNil() || v.Elem().Kind() != reflect.Struct) {
		v = v.Elem()
	}
	var text string
	switch t, isTime := arg.(time.Time); {
	case !v.IsValid():
		return "NULL"
	case v.CanInt() || v.CanUint() || v.CanFloat() || v.Kind() == reflect.Bool:
		return fmt.Sprint(v)
	case isTime:
		text = t.Format(time.RFC3339Nano)
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		text = string(v.Bytes())
	default:
		text = fmt.Sprint(v)
	}
	return strconv.Quote(textfmt.Clip(s.secrets.Text(text), maxArg))
}

// of returns the statements of a checked run's counterexamples, or nil if there are none.
func (s *spool) of(run *results.Run) *rundir.Statements {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file == nil && s.err == nil {
		return nil
	}
	ops, keys := wanted(run)
	if len(ops)+len(keys) == 0 {
		return nil
	}
	found := &rundir.Statements{Ops: map[int]rundir.Transcript{}}
	err := s.each(func(e spooled) {
		if ops[e.Op] {
			found.Ops[e.Op] = e.Read.Transcript
		} else if e.Op < 0 && keys[e.Read.Key] {
			found.Reads = slices.DeleteFunc(found.Reads, func(r rundir.FinalRead) bool { return compareReads(r, e.Read) == 0 })
			found.Reads = append(found.Reads, e.Read)
		}
	})
	slices.SortFunc(found.Reads, compareReads)
	if err = cmp.Or(s.err, err); err != nil {
		found.Incomplete = err.Error()
	} else if len(found.Ops)+len(found.Reads) == 0 {
		return nil
	}
	return found
}

func compareReads(a, b rundir.FinalRead) int {
	return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Node, b.Node))
}

// wanted returns the operations of the counterexamples, and the keys whose final reads belong to one.
func wanted(run *results.Run) (ops map[int]bool, keys map[int32]bool) {
	ops, keys = map[int]bool{}, map[int32]bool{}
	for i := range run.Verdicts.Results {
		r := &run.Verdicts.Results[i]
		if r.Verdict != checkers.Broken {
			continue
		}
		for _, list := range [][]int{results.OpsOf(run.History, r), results.OpsOf(run.History, &checkers.Result{Ops: r.Ops})} {
			for _, op := range list[max(0, len(list)-maxSavedOps):] {
				ops[op] = true
			}
		}
		if results.ShowsAtEnd(r) {
			keys[r.Key] = true
		}
	}
	return ops, keys
}

// each calls f for the entries that were written.
func (s *spool) each(f func(spooled)) error {
	if s.file == nil {
		return nil
	}
	unwritten := s.buffer.Flush()
	if _, err := s.file.Seek(0, io.SeekStart); err != nil {
		return err
	}
	decoder := gob.NewDecoder(s.file)
	for {
		var e spooled
		if err := decoder.Decode(&e); errors.Is(err, io.EOF) {
			return unwritten
		} else if err != nil {
			return cmp.Or(unwritten, err)
		}
		f(e)
	}
}

// close removes the file. Later statements are dropped.
func (s *spool) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err = os.ErrClosed; s.file != nil {
		_ = s.file.Close() // nothing in it is needed any more
		_ = os.Remove(s.file.Name())
	}
}
