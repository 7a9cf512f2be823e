package main

import (
	"bytes"

	"github.com/cockroachdb/pebble"

	"example.org/engines/serve"
)

func main() {
	db := serve.Must(pebble.Open("/data", &pebble.Options{}))
	get := func(key []byte) ([]byte, error) {
		value, closer, err := db.Get(key)
		if err != nil {
			return nil, err
		}
		defer closer.Close()
		return bytes.Clone(value), nil
	}
	put := func(key, value []byte) error {
		return db.Set(key, value, &pebble.WriteOptions{Sync: serve.Has("sync")})
	}
	serve.HTTP(get, put, pebble.ErrNotFound)
}
