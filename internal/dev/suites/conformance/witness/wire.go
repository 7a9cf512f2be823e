package witness

import (
	"encoding/json"
	"io"
)

// Ask sends one request over conn, reads the reply, and closes conn.
func Ask(conn io.ReadWriteCloser, q Request) (r Reply, err error) {
	defer conn.Close()
	if err = json.NewEncoder(conn).Encode(q); err == nil {
		err = json.NewDecoder(conn).Decode(&r)
	}
	return r, err
}

// Answer is the other side of Ask.
func Answer(conn io.ReadWriteCloser, do func(Request) Reply) {
	defer conn.Close()
	var q Request
	if json.NewDecoder(conn).Decode(&q) == nil {
		_ = json.NewEncoder(conn).Encode(do(q)) // the client sees the failure
	}
}
