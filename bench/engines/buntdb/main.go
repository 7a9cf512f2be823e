// Command buntdb serves a BuntDB database over HTTP, and syncs every change.
package main

import (
	"errors"
	"flag"
	"log"
	"net/http"

	"github.com/tidwall/buntdb"

	"github.com/assay-chaos/assay/bench/engines/internal/kv"
)

type store struct{ db *buntdb.DB }

func main() {
	config := buntdb.Config{SyncPolicy: buntdb.Always}
	path := flag.String("file", "/data/kv.db", "the database")
	flag.IntVar(&config.AutoShrinkMinSize, "shrink-min-size", 32<<20, "bytes from which the file is rewritten")
	flag.IntVar(&config.AutoShrinkPercentage, "shrink-percentage", 100, "growth after which the file is rewritten")
	flag.Parse()
	db, err := buntdb.Open(*path)
	if err == nil {
		err = db.SetConfig(config)
	}
	if err != nil {
		log.Fatal("opening the database: ", err)
	}
	log.Print("serving ", *path)
	log.Fatal(http.ListenAndServe(":"+kv.Port, kv.Handler(store{db})))
}

func get(tx *buntdb.Tx, key string) (string, error) {
	value, err := tx.Get(key)
	if errors.Is(err, buntdb.ErrNotFound) {
		return "", nil
	}
	return value, err
}

func (s store) Get(key string) (value string, err error) {
	err = s.db.View(func(tx *buntdb.Tx) (err error) {
		value, err = get(tx, key)
		return err
	})
	return value, err
}

func (s store) Commit(c kv.Change) error {
	return s.db.Update(func(tx *buntdb.Tx) error {
		current, err := get(tx, c.Key)
		if err == nil {
			err = c.Check(current)
		}
		switch {
		case err != nil:
		case c.Value != "":
			_, _, err = tx.Set(c.Key, c.Value, nil)
		case current != "":
			_, err = tx.Delete(c.Key)
		}
		return err
	})
}
