// Command pogreb serves a Pogreb database over HTTP, and syncs every change.
package main

import (
	"log"
	"net/http"
	"sync"

	"github.com/akrylysov/pogreb"
	"github.com/akrylysov/pogreb/fs"

	"github.com/assay-chaos/assay/bench/engines/internal/kv"
)

type store struct {
	mu sync.Mutex // makes a compare-and-set atomic, and hides a change until it is synced
	db *pogreb.DB
}

func main() {
	db, err := pogreb.Open("/data/db", &pogreb.Options{FileSystem: fs.OS, BackgroundSyncInterval: -1})
	if err != nil {
		log.Fatal("opening the database: ", err)
	}
	log.Fatal(http.ListenAndServe(":"+kv.Port, kv.Handler(&store{db: db})))
}

func (s *store) Get(key string) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	value, err := s.db.Get([]byte(key))
	return string(value), err
}

func (s *store) Commit(c kv.Change) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	current, err := s.db.Get([]byte(c.Key))
	if err == nil {
		err = c.Check(string(current))
	}
	switch {
	case err != nil:
		return err
	case c.Value == "":
		return s.db.Delete([]byte(c.Key))
	}
	return s.db.Put([]byte(c.Key), []byte(c.Value))
}
