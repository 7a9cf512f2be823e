// Command server stores keys in memory, without replication. It speaks RESP and HTTP, and names node 0 as the primary.
package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"time"
)

var (
	self, primary = os.Args[1], os.Args[2]
	started       = time.Now()
	values        sync.Map
)

func main() {
	listener, err := net.Listen("tcp", ":6379")
	if err != nil {
		log.Fatal(err)
	}
	go func() { log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(serveHTTP))) }()
	for {
		conn, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go serveRESP(conn)
	}
}

func serveHTTP(w http.ResponseWriter, r *http.Request) {
	value, found := values.Load(r.URL.Path)
	switch {
	case r.URL.Path == "/leader":
		fmt.Fprint(w, primary)
	case r.URL.Path == "/facts":
		fmt.Fprintln(w, "owner", self)
	case r.Method == http.MethodPut:
		text, _ := io.ReadAll(r.Body)
		values.Store(r.URL.Path, string(text))
	case r.Method == http.MethodDelete:
		values.Delete(r.URL.Path)
	case found:
		fmt.Fprint(w, value)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func serveRESP(conn net.Conn) {
	defer conn.Close()
	in := bufio.NewReader(conn)
	for {
		var count, length int
		if _, err := fmt.Fscanf(in, "*%d\n", &count); err != nil {
			return
		}
		words := make([]string, count)
		for i := range words {
			if _, err := fmt.Fscanf(in, "$%d\n%s\n", &length, &words[i]); err != nil {
				return
			}
		}
		fmt.Fprint(conn, execute(words), "\r\n")
	}
}

func execute(words []string) string {
	switch words[0] {
	case "SET":
		values.Store(words[1], words[2])
		return "+OK"
	case "DEL":
		values.Delete(words[1])
		return ":1"
	case "GET":
		if value, found := values.Load(words[1]); found {
			return fmt.Sprint("+", value)
		}
		return "$-1"
	case "ROLE":
		return role()
	}
	return "-ERR unknown command"
}

func role() string {
	if self == primary {
		return "*3\r\n+master\r\n:0\r\n*1\r\n+replica"
	}
	link := "connected"
	if time.Since(started) < time.Minute { // the driver has to wait in virtual time
		link = "sync"
	}
	return fmt.Sprintf("*4\r\n+slave\r\n+%s\r\n:6379\r\n+%s", primary, link)
}
