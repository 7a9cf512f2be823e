package exchange

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
)

// ofEtcd reports whether an input of Porcupine is a request of etcd's robustness tests.
func ofEtcd(in foreign.Datum) bool {
	return in.Get("Type").Kind == foreign.KindText &&
		field(in, "range", "txn", "leasegrant", "leaserevoke", "compact", "defragment").Kind != foreign.KindAbsent
}

// etcd reduces a request and its response to the fields that are checked. As in etcd's own tests, an error makes the
// outcome unknown.
func (c *call) etcd() error {
	var in etcdreport.Request
	var out *etcdreport.Response
	c.err = c.out.Get("Error").Text
	if c.err != "" || !isZero(field(c.out, "persisted", "partialresponse")) {
		c.outcome = history.Info
	}
	asked := c.in
	err := recode(&c.in, &in)
	if err == nil {
		err = dropped(foreign.Datum{}, asked, foreign.FromJSON(c.in.Text))
	}
	if c.outcome == history.OK {
		out = new(etcdreport.Response)
		err = cmp.Or(err, recode(&c.out, out))
	}
	c.f, c.query = in.Type, in.ReadOnly()
	return cmp.Or(err, in.Validate(out))
}

// recode decodes d into a Go value, and replaces d with that value's JSON.
func recode(d *foreign.Datum, into any) error {
	s, err := d.JSON()
	if err = cmp.Or(err, json.Unmarshal([]byte(s), into)); err != nil {
		return fmt.Errorf("not an operation of etcd's robustness tests: %w", err)
	}
	short, err := json.Marshal(into)
	*d = foreign.Datum{Kind: foreign.KindJSON, Text: string(short)}
	return err
}

// dropped returns an error if decoding discarded a non-zero field of a request, because that field may affect the
// correct response.
func dropped(name, asked, kept foreign.Datum) (err error) {
	if _, scalar := asked.Scalar(); scalar && !isZero(asked) && kept.IsNil() {
		return unknownField(name)
	}
	for i, item := range asked.Items {
		switch {
		case asked.Kind == foreign.KindMap && i%2 == 1:
			err = cmp.Or(err, dropped(asked.Items[i-1], item, field(kept, strings.ToLower(asked.Items[i-1].Text))))
		case asked.Kind == foreign.KindList && i >= len(kept.Items):
			return unknownField(name)
		case asked.Kind == foreign.KindList:
			err = cmp.Or(err, dropped(name, item, kept.Items[i]))
		}
	}
	return err
}

// ImportDir reads the history of a directory: a report of etcd's robustness tests, of which it
// joins the files client-*/operations.json and client-*/watch.json, or one of
// Jepsen's store (see [InStore]).
func (im Importer) ImportDir(dir string) (*history.History, error) {
	clients, _ := fs.Glob(os.DirFS(dir), "client-*/operations.json") // the pattern is valid
	if len(clients) > 0 {
		return importReport(dir, clients, (*foreign.Fields)(im.Fields))
	}
	path, err := InStore(dir)
	if err != nil {
		return nil, err
	}
	return im.importFile(path)
}

func importReport(dir string, clients []string, fields *foreign.Fields) (*history.History, error) {
	var all []call
	for _, name := range clients {
		f, err := os.Open(filepath.Join(dir, name))
		if err != nil {
			return nil, fmt.Errorf("import history: %w", err)
		}
		calls, line, err := readCalls(foreign.Open(foreign.JSON, bufio.NewReader(f), nil), etcdreport.Model, fields)
		f.Close()
		if err != nil {
			return nil, &ImportError{File: f.Name(), Line: line, Err: err}
		}
		all = append(all, calls...)
	}
	all, err := addWatches(all, dir)
	if err != nil {
		return nil, err
	}
	for i := range all {
		all[i].key = text(etcdreport.AllClients)
	}
	h, _, err := buildCalls(all, foreign.Reading{Model: etcdreport.Model})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	return h, nil
}

// addWatches appends the steps of a report's watches. Each watch is a client of its own.
func addWatches(calls []call, dir string) ([]call, error) {
	var lastClient int64
	for _, c := range calls {
		lastClient = max(lastClient, c.client)
	}
	files, _ := fs.Glob(os.DirFS(dir), "client-*/watch.json") // the pattern is valid
	count := 0
	for _, name := range files {
		f, err := os.Open(filepath.Join(dir, name))
		if err != nil {
			return nil, fmt.Errorf("import history: %w", err)
		}
		watches, err := etcdreport.ReadWatches(bufio.NewReader(f), count+1)
		f.Close()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name(), err)
		}
		for _, steps := range watches {
			count++
			for _, s := range steps {
				calls = append(calls, call{client: lastClient + int64(count), at: s.Time, end: s.Time,
					f: s.Request.Type, model: etcdreport.Model,
					in: jsonDatum(s.Request), out: jsonDatum(s.Response), outcome: history.OK, query: true})
			}
		}
	}
	return calls, nil
}

func jsonDatum[T etcdreport.Request | etcdreport.Response](v T) foreign.Datum {
	text, _ := json.Marshal(v) // plain values
	return foreign.Datum{Kind: foreign.KindJSON, Text: string(text)}
}
