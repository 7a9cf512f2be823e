// Command server is a node of the faulty store. Its argument is the primary's address; the primary has none.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/testdata/faulty"
)

type handler func(faulty.Request) (faulty.Answer, error)

func main() {
	handle := forward
	if len(os.Args) == 1 {
		handle = open().execute
	}

	listener, err := net.Listen("tcp", fmt.Sprint(":", faulty.Port))
	check(err)
	for {
		conn, err := listener.Accept()
		check(err)
		go serve(conn, handle)
	}
}

// serve handles one request. Errors of the connection are left to the client.
func serve(conn net.Conn, handle handler) {
	defer conn.Close()
	var q faulty.Request
	if err := json.NewDecoder(conn).Decode(&q); err != nil {
		return
	}

	replies := json.NewEncoder(conn)
	replies.Encode(struct{}{})
	switch q.Symptom {
	case faulty.Panic:
		panic("generated failure")
	case faulty.Hang:
		io.Copy(io.Discard, conn)
	case faulty.Error:
		replies.Encode(faulty.Answer{})
	default:
		if answer, err := handle(q); err == nil {
			replies.Encode(answer)
		}
	}
}

func forward(q faulty.Request) (faulty.Answer, error) {
	conn, err := net.DialTimeout("tcp", os.Args[1], time.Second)
	if err != nil {
		return nil, err
	}

	conn.SetDeadline(time.Now().Add(5 * time.Second))
	return faulty.Exchange(conn, q, func() {})
}

type primary struct {
	mu    sync.Mutex
	store *faulty.Store
	log   *os.File
}

func open() *primary {
	file, err := os.OpenFile(faulty.DataDir+"/log", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o644)
	check(err)
	records, err := io.ReadAll(file)
	check(err)

	store, intact := faulty.Recover(records)
	check(file.Truncate(int64(intact)))
	check(file.Sync())

	dir, err := os.Open(faulty.DataDir)
	check(err)
	defer dir.Close()
	check(dir.Sync())
	return &primary{store: store, log: file}
}

func (p *primary) execute(q faulty.Request) (faulty.Answer, error) {
	p.mu.Lock()
	answer := p.store.Execute(q)
	_, err := p.log.Write(q.Record())
	check(err)
	p.mu.Unlock()

	check(p.log.Sync())
	return answer, nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
