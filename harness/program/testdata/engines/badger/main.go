package main

import (
	"bytes"

	"github.com/dgraph-io/badger/v4"

	"example.org/engines/serve"
)

// padding makes values long enough for the value log.
var padding = make([]byte, 32)

func main() {
	options := badger.DefaultOptions("/data").WithSyncWrites(serve.Has("sync"))
	if serve.Has("huge") {
		options.ValueLogFileSize = 1 << 30
	}
	if serve.Has("tiny") { // uses the value log, and rotates and flushes often
		options.ValueThreshold, options.ValueLogMaxEntries, options.MemTableSize = int64(len(padding)), 50, 8<<10
	}
	db := serve.Must(badger.Open(options))
	get := func(key []byte) (value []byte, err error) {
		err = db.View(func(txn *badger.Txn) error {
			item, err := txn.Get(key)
			if err == nil {
				value, err = item.ValueCopy(nil)
			}
			return err
		})
		return bytes.TrimSuffix(value, padding), err
	}
	put := func(key, value []byte) error {
		return db.Update(func(txn *badger.Txn) error { return txn.Set(key, append(value, padding...)) })
	}
	serve.HTTP(get, put, badger.ErrKeyNotFound)
}
