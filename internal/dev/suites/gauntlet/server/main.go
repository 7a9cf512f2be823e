// Command server is a node of the gauntlet's store. Its argument is the primary's address; the primary
// has none.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/replica"
)

type server struct {
	mu      sync.Mutex
	replica *replica.Replica
	file    *os.File
}

func main() {
	s := open()
	if len(os.Args) > 1 {
		go s.follow(os.Args[1])
	}
	listener, err := net.Listen("tcp", fmt.Sprint(":", replica.Port))
	check(err)
	for {
		conn, err := listener.Accept()
		check(err)
		go s.serve(conn)
	}
}

func open() *server {
	file, err := os.OpenFile(replica.DataDir+"/log", os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o644)
	check(err)
	records, err := io.ReadAll(file)
	check(err)
	r, intact := replica.Recover(records)
	check(file.Truncate(int64(intact)))
	check(file.Sync())
	dir, err := os.Open(replica.DataDir)
	check(err)
	defer dir.Close()
	check(dir.Sync())
	return &server{replica: r, file: file}
}

func (s *server) follow(primary string) {
	for range time.Tick(replica.CopyInterval) {
		ctx, cancel := context.WithTimeout(context.Background(), 4*replica.CopyInterval)
		values, err := replica.Call(ctx, primary, replica.Request{Op: replica.Copy})
		cancel()
		if err == nil {
			s.mu.Lock()
			s.replica.Adopt(values)
			s.mu.Unlock()
		}
	}
}

// serve handles one request. Errors of the connection are left to the client.
func (s *server) serve(conn net.Conn) {
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Minute))
	var q replica.Request
	if err := json.NewDecoder(conn).Decode(&q); err != nil {
		return
	}
	effects := s.apply(q)
	if effects.Sync {
		check(s.file.Sync())
	}
	if effects.Answer != nil {
		json.NewEncoder(conn).Encode(effects.Answer)
	}
	io.Copy(io.Discard, conn)
}

func (s *server) apply(q replica.Request) replica.Effects {
	s.mu.Lock()
	defer s.mu.Unlock()
	effects := s.replica.Handle(q)
	if effects.Append != nil {
		_, err := s.file.Write(effects.Append)
		check(err)
	}
	return effects
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
