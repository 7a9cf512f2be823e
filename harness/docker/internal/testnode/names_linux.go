package main

import (
	"net/http"
	"os"
)

func init() {
	http.HandleFunc("/truncate", func(w http.ResponseWriter, r *http.Request) {
		if err := os.Truncate(file(os.Args[2], r), 0); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	// The key gets the file of the key "from", and the directory is synced if that is asked for.
	http.HandleFunc("/rename", func(w http.ResponseWriter, r *http.Request) {
		dir := os.Args[2]
		err := os.Rename(dir+"/key-"+r.FormValue("from"), file(dir, r))
		if err == nil && r.Form.Has("sync") {
			err = syncDir(dir)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
}

func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	defer dir.Close()
	return dir.Sync()
}
