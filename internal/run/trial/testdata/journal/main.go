// Command journal is a store of registers for tests of disk faults. It appends each write to one
// file, and reads that file when it starts.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

func main() {
	dir := flag.String("dir", "/data", "the directory of the journal")
	link := flag.String("link", "", "make -dir a symbolic link to this directory")
	synced := flag.Bool("sync", false, "sync each write")
	access := flag.Bool("access", false, "log each request in /data")
	second := flag.String("copy", os.DevNull, "also append each write to this file")
	flag.Parse()
	if *link != "" {
		check(os.MkdirAll(*link, 0o755))
		_ = os.Symlink(*link, *dir) // an earlier process may have made it
	}
	check(os.MkdirAll(*dir, 0o755))
	logged := open("/data/server.log")
	fmt.Fprintln(logged, "started")

	path, values := filepath.Join(*dir, "journal"), map[string]string{}
	journal, copied := open(path), open(*second)
	text, err := os.ReadFile(path)
	check(err)
	for line := range strings.Lines(string(text)) {
		if key, value, ok := strings.Cut(line, " "); ok && strings.HasSuffix(value, ";\n") {
			values[key] = strings.TrimSuffix(value, ";\n")
		}
	}

	var mu sync.Mutex
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if *access {
			fmt.Fprintln(logged, r.Method, r.URL)
		}
		key, value := r.FormValue("key"), r.FormValue("value")
		if value != "" {
			_, err := fmt.Fprintf(io.MultiWriter(journal, copied), "\n%s %s;\n", key, value)
			if check(err); *synced {
				check(journal.Sync())
			}
			values[key] = value
		}
		fmt.Fprint(w, values[key])
	})))
}

func open(path string) *os.File {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	check(err)
	return f
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
