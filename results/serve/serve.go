// Package serve serves a results directory over HTTP: its failures, runs, hunts, matrices and nightly runs, with an
// interactive view of each run's operations. The server is read-only, executes nothing, and serves no
// file outside the directory.
// This package is outside assay's supported API.
//
// The index groups failures as package [github.com/assay-chaos/assay/results/serve/internal/triage] describes.
// Its query parameters are setting, quorums (such as 3/2/2), world, from and to (inclusive dates in UTC), verdict,
// workload, nemesis, text, sort, and expected=show.
//
// This package is part of assay's implementation. It keeps working for existing programs, but new code
// should not use it; package assay lists the supported API.
package serve

import (
	"bytes"
	_ "embed" // the parts of the pages
	"errors"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/sameorigin"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results"
)

// Server is an [http.Handler] over one results folder.
type Server struct {
	dir  string
	root *os.Root
	log  *slog.Logger
	mux  *http.ServeMux
	runs *runs

	catalog *catalog
	// patience is how long a client may take to read the next part of an answer.
	patience time.Duration
}

// New opens a results folder. Close gives it back.
func New(dir string, log *slog.Logger) (*Server, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("serve: opening the results directory: %w", err)
	}
	s := &Server{dir: dir, root: root, log: log, mux: http.NewServeMux(), runs: newRuns(dir, root), patience: patience}
	s.catalog = &catalog{top: directory{rel: ".", listing: stamp{file: dir}}}
	s.mux.HandleFunc("GET /{$}", s.index)
	s.mux.HandleFunc("GET /run/{path...}", s.run)
	s.mux.HandleFunc("GET /compare", s.compare)
	s.mux.HandleFunc("GET /part/{path...}", s.part)
	s.mux.HandleFunc("GET /file/{path...}", s.file)
	return s, nil
}

// Close closes the folder.
func (s *Server) Close() error { return s.root.Close() }

// ServeHTTP answers one request.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w = &paced{w, http.NewResponseController(w), s.patience}
	h := w.Header()
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("X-Frame-Options", "DENY")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	if !sameorigin.ByAddress(r.Host) {
		// A page of another site that made its name lead here would be able to
		// read everything.
		http.Error(w, "invalid Host header: use the server's listen address or localhost", http.StatusMisdirectedRequest)
		return
	}
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		h.Set("Allow", "GET, HEAD")
		http.Error(w, "this server is read-only", http.StatusMethodNotAllowed)
		return
	}
	s.mux.ServeHTTP(w, r)
}

// fail sends an error response.
func (s *Server) fail(w http.ResponseWriter, r *http.Request, err error) {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrInvalid) || errors.Is(err, errOutside) {
		http.Error(w, "not found: "+r.URL.Path, http.StatusNotFound)
		return
	}
	s.log.Warn("rendering a page failed", "path", r.URL.Path, "error", err)
	http.Error(w, err.Error(), http.StatusInternalServerError)
}

// send sends a whole page, or says that it could not be made.
func (s *Server) send(w http.ResponseWriter, r *http.Request, make func(io.Writer) error) {
	var b bytes.Buffer
	if err := make(&b); err != nil {
		s.fail(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-cache")
	_, _ = w.Write(b.Bytes())
}

var (
	//go:embed assets/index.html
	indexSource   string
	indexTemplate = template.Must(template.New("index").Funcs(template.FuncMap{
		"unbroken": unbroken, "pill": pillOf, "minute": minute, "code": plot.Code, "plural": textfmt.Plural,
	}).Parse(indexSource))
)

func (s *Server) index(w http.ResponseWriter, r *http.Request) {
	q := query{r.URL.Query()}
	if err := q.validate(); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	m := newIndex(s.find(), q)
	s.send(w, r, func(w io.Writer) error { return indexTemplate.Execute(w, m) })
}

func (s *Server) run(w http.ResponseWriter, r *http.Request) {
	rel := r.PathValue("path") // "": the folder is a run directory itself
	if s.runs.isFile(rel) {    // its page links to it
		http.Redirect(w, r, "/file/"+escape(rel), http.StatusFound)
		return
	}
	if !strings.HasSuffix(r.URL.Path, "/") { // links in the page are relative to the run
		to := runLink(rel)
		if r.URL.RawQuery != "" {
			to += "?" + r.URL.RawQuery
		}
		http.Redirect(w, r, to, http.StatusFound)
		return
	}
	rel = strings.TrimSuffix(rel, "/")
	run, err := s.runs.get(rel)
	if err != nil {
		s.fail(w, r, err)
		return
	}
	s.send(w, r, func(w io.Writer) error { return results.ExplorePage(w, run, r.URL.Query(), "/part/"+escape(rel)) })
}

// compare puts two runs above each other.
func (s *Server) compare(w http.ResponseWriter, r *http.Request) {
	var runs [2]*results.Run
	var names [2]string
	for i, which := range []string{"first", "second"} {
		var err error
		names[i] = r.FormValue(which)
		if runs[i], err = s.runs.get(names[i]); err != nil {
			s.fail(w, r, err)
			return
		}
	}
	c, err := results.CompareRuns(runs[0], runs[1])
	if err != nil {
		s.fail(w, r, err)
		return
	}
	c.Names, c.Links = names, [2]string{runLink(names[0]), runLink(names[1])}
	s.send(w, r, c.HTML)
}

func (s *Server) part(w http.ResponseWriter, r *http.Request) {
	run, err := s.runs.get(r.PathValue("path"))
	if err == nil && run.History == nil {
		err = fs.ErrNotExist
	}
	if err != nil {
		s.fail(w, r, err)
		return
	}
	s.send(w, r, func(w io.Writer) error {
		return results.Explore(w, run, results.ParseWindow(run.History, r.URL.Query()))
	})
}

// types are the files that are shown; others are for download.
var types = map[string]string{
	".html": "text/html; charset=utf-8", ".json": "application/json", ".jsonl": "text/plain; charset=utf-8",
	".log": "text/plain; charset=utf-8",
	".txt": "text/plain; charset=utf-8", ".md": "text/plain; charset=utf-8", ".xml": "text/plain; charset=utf-8", ".svg": "image/svg+xml",
}

func (s *Server) file(w http.ResponseWriter, r *http.Request) {
	rel := r.PathValue("path")
	if dir, ok := strings.CutSuffix(rel, "/index.html"); ok && s.runs.isFile(dir+"/test.json") {
		http.Redirect(w, r, runLink(dir), http.StatusFound) // the page of a run, and more
		return
	}
	name := filepath.FromSlash(path.Clean(rel))
	info, err := s.root.Stat(name)
	if err != nil {
		s.fail(w, r, outside(err))
		return
	}
	if !info.Mode().IsRegular() { // opening a FIFO would wait for a writer
		s.fail(w, r, fs.ErrNotExist)
		return
	}
	f, err := s.root.Open(name)
	if err != nil {
		s.fail(w, r, outside(err))
		return
	}
	defer f.Close()
	kind := types[strings.ToLower(path.Ext(rel))]
	if kind == "" {
		kind = "application/octet-stream"
		w.Header().Set("Content-Disposition", "attachment")
	}
	// Pages have a stricter policy of their own; Porcupine's has its own script.
	w.Header().Set("Content-Security-Policy", "sandbox allow-scripts; default-src 'none'; "+
		"style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:")
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Cache-Control", "no-cache")
	http.ServeContent(w, r, "", info.ModTime(), f)
}

// escape escapes a path for a URL.
func escape(rel string) string { return (&url.URL{Path: rel}).EscapedPath() }
