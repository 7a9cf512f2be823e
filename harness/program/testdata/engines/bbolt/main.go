package main

import (
	"bytes"
	"errors"

	bolt "go.etcd.io/bbolt"

	"example.org/engines/serve"
)

var (
	bucket    = []byte("kv")
	errAbsent = errors.New("absent")
)

func main() {
	db := serve.Must(bolt.Open("/data/db", 0o600, &bolt.Options{NoSync: !serve.Has("sync")}))
	serve.Must(0, db.Update(func(tx *bolt.Tx) error {
		_, err := tx.CreateBucketIfNotExists(bucket)
		return err
	}))
	get := func(key []byte) (value []byte, err error) {
		err = db.View(func(tx *bolt.Tx) error {
			if value = bytes.Clone(tx.Bucket(bucket).Get(key)); value == nil {
				return errAbsent
			}
			return nil
		})
		return value, err
	}
	put := func(key, value []byte) error {
		return db.Update(func(tx *bolt.Tx) error { return tx.Bucket(bucket).Put(key, value) })
	}
	serve.HTTP(get, put, errAbsent)
}
