// Command store is a small Dynamo-style store: strict N/R/W quorums, wall-clock last-writer-wins,
// blocking read repair, tombstones, anti-entropy, and a synced log with snapshots.
// It is correct unless -bug names a mistake. It avoids net/http, which is costly to simulate.
package main

import (
	"bufio"
	"flag"
	"io"
	"log"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	self, n, r, w int
	dir, bug      string
	hosts         []string
)

func main() {
	flag.IntVar(&self, "id", 0, "index in -hosts")
	flag.IntVar(&n, "n", 3, "replicas")
	flag.IntVar(&r, "r", 2, "read quorum")
	flag.IntVar(&w, "w", 2, "write quorum")
	flag.StringVar(&dir, "data", "/data", "data directory")
	flag.StringVar(&bug, "bug", "none", "the mistake to make")
	list := flag.String("hosts", "127.0.0.1", "addresses of all nodes")
	flag.Parse()
	if hosts = strings.Split(*list, ","); n > len(hosts) || min(r, w) < 1 || max(r, w) > n {
		log.Fatalf("bad N/R/W %d/%d/%d for %d nodes", n, r, w, len(hosts))
	}
	openDisk()
	links = make([]link, len(hosts))
	go listen(":7000", servePeer)
	for node := range hosts {
		if node != self {
			go connect(node)
			go repair(node)
		}
	}
	listen(":8080", serveClient)
}

func listen(address string, serve func(net.Conn)) {
	l, err := net.Listen("tcp", address)
	must(err)
	for {
		c, err := l.Accept()
		if err != nil {
			time.Sleep(tick)
			continue
		}
		go func() { serve(c); c.Close() }()
	}
}

// serveClient speaks just enough HTTP/1.1.
func serveClient(c net.Conn) {
	for in := bufio.NewReader(c); ; {
		line, err := in.ReadString('\n')
		request, size := strings.Fields(line), 0
		for err == nil && line != "\r\n" {
			line, err = in.ReadString('\n')
			if v, ok := strings.CutPrefix(line, "Content-Length:"); ok {
				size, _ = strconv.Atoi(strings.TrimSpace(v))
			}
		}
		if err != nil || len(request) != 3 || size < 0 || size > 1<<20 {
			return
		}
		body := make([]byte, size)
		if _, err := io.ReadFull(in, body); err != nil {
			return
		}
		status, text := route(request[0], request[1], string(body))
		io.WriteString(c, "HTTP/1.1 "+status+"\r\nContent-Length: "+strconv.Itoa(len(text))+"\r\n\r\n"+text)
	}
}

func route(method, path, body string) (status, text string) {
	area, key, _ := strings.Cut(path[1:], "/")
	key = url.QueryEscape(key)
	rec, ok := record{value: "="}, true
	if method == "DELETE" {
		if bug == "delete-panics" {
			panic("no tombstones")
		}
		switch bug { // these are not bugs, but the ways in which a server lacks the route
		case "delete-reads":
			method = "GET"
		case "delete-not-found":
			return "404 Not Found", ""
		case "delete-rejected":
			return "405 Method Not Allowed", ""
		}
	}
	switch method + " " + area {
	case "GET health":
	case "GET local":
		if !slices.Contains(owners(key), self) {
			return "421 Misdirected Request", ""
		}
		rec = lookup(key)
	case "GET kv":
		rec, ok = read(key)
	case "PUT kv":
		ok = write(key, "="+url.QueryEscape(body))
	case "DELETE kv":
		ok = write(key, tombstone)
	default:
		return "400 Bad Request", ""
	}
	if !ok {
		return "503 Service Unavailable", "no quorum"
	}
	if rec.value == tombstone {
		return "404 Not Found", ""
	}
	text, _ = url.QueryUnescape(rec.value[1:])
	return "200 OK", text
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
