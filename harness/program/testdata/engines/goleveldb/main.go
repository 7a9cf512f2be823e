package main

import (
	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"

	"example.org/engines/serve"
)

func main() {
	db := serve.Must(leveldb.OpenFile("/data", nil))
	get := func(key []byte) ([]byte, error) { return db.Get(key, nil) }
	put := func(key, value []byte) error { return db.Put(key, value, &opt.WriteOptions{Sync: serve.Has("sync")}) }
	serve.HTTP(get, put, leveldb.ErrNotFound)
}
