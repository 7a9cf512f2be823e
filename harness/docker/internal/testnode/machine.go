package main

import (
	"net/http"
	"os"
)

// What a node sees and uses of its machine:
//
//	GET /file?path=[&value=] → what a file holds; with a value it is written instead
//	GET /spin                → computes from now on
//	GET /hoard               → opens files until it cannot, and then exits
func init() {
	http.HandleFunc("/file", func(w http.ResponseWriter, r *http.Request) {
		var content []byte
		var err error
		if path := r.FormValue("path"); r.Form.Has("value") {
			err = os.WriteFile(path, []byte(r.FormValue("value")), 0o644)
		} else {
			content, err = os.ReadFile(path)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
		w.Write(content)
	})
	http.HandleFunc("/spin", func(http.ResponseWriter, *http.Request) {
		go func() {
			for {
				os.Getpid()
			}
		}()
	})
	http.HandleFunc("/hoard", func(http.ResponseWriter, *http.Request) {
		for {
			f, err := os.Open("/")
			if err != nil {
				os.Exit(1)
			}
			hoard = append(hoard, f)
		}
	})
}

// hoard keeps the collector from closing files.
var hoard []*os.File
