// Command bbolt serves a bbolt database over HTTP, with one transaction for each request.
package main

import (
	"flag"
	"log"
	"net/http"

	"go.etcd.io/bbolt"

	"github.com/assay-chaos/assay/bench/engines/internal/kv"
)

var bucket = []byte("kv")

type store struct{ db *bbolt.DB }

func main() {
	var options bbolt.Options
	path := flag.String("file", "/data/kv.db", "the database")
	freelist := flag.String("freelist-type", string(bbolt.FreelistArrayType), "array or hashmap")
	flag.IntVar(&options.PageSize, "page-size", 4096, "bytes in a page of a new database")
	flag.IntVar(&options.InitialMmapSize, "initial-mmap-size", 0, "bytes to map at the start")
	flag.BoolVar(&options.NoFreelistSync, "no-freelist-sync", false, "rebuild the list of free pages at the start")
	flag.Parse()
	options.FreelistType = bbolt.FreelistType(*freelist)
	db, err := bbolt.Open(*path, 0o600, &options)
	if err == nil {
		err = db.Update(func(tx *bbolt.Tx) error {
			_, err := tx.CreateBucketIfNotExists(bucket)
			return err
		})
	}
	if err != nil {
		log.Fatal("opening the database: ", err)
	}
	log.Print("serving ", *path)
	log.Fatal(http.ListenAndServe(":"+kv.Port, kv.Handler(store{db})))
}

func (s store) Get(key string) (value string, err error) {
	err = s.db.View(func(tx *bbolt.Tx) error {
		value = string(tx.Bucket(bucket).Get([]byte(key)))
		return nil
	})
	return value, err
}

func (s store) Commit(c kv.Change) error {
	return s.db.Update(func(tx *bbolt.Tx) error {
		b, key := tx.Bucket(bucket), []byte(c.Key)
		if err := c.Check(string(b.Get(key))); err != nil {
			return err
		}
		if c.Value == "" {
			return b.Delete(key)
		}
		return b.Put(key, []byte(c.Value))
	})
}
