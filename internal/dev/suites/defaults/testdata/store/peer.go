package main

import (
	"bufio"
	"io"
	"log"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A link holds the queue of the connection to a peer, or nil if there is none.
type link struct{ atomic.Pointer[chan string] }

type answer struct {
	node   int
	body   string
	failed bool
}

var (
	links   []link
	callsMu sync.Mutex
	calls   = map[string]chan answer{}
	lastID  int
	freeIDs []string // bug:id-reused-after-timeout
)

func expect() (id string, in chan answer) {
	callsMu.Lock()
	defer callsMu.Unlock()
	lastID++
	id, in = strconv.Itoa(lastID), make(chan answer, n*(patience+1))
	if bug == "id-reused-after-timeout" && len(freeIDs) > 0 {
		id = freeIDs[0]
		freeIDs = freeIDs[1:]
	}
	calls[id] = in
	return id, in
}

func forget(id string, timedOut bool) {
	callsMu.Lock()
	defer callsMu.Unlock()
	delete(calls, id)
	if bug == "id-reused-after-timeout" && timedOut {
		freeIDs = append(freeIDs, id)
	}
}

func deliver(id string, a answer) {
	callsMu.Lock()
	defer callsMu.Unlock()
	select {
	case calls[id] <- a:
	default:
	}
}

func send(node int, id, verb, body string) {
	if node == self {
		go func() { deliver(id, answer{node: node, body: handle(verb, body)}) }()
		return
	}
	if queue := links[node].Load(); queue != nil {
		select {
		case *queue <- id + " " + verb + " " + body + "\n":
			return
		default:
		}
	}
	deliver(id, answer{node: node, failed: true})
}

// connect keeps a connection to a peer, and replaces it when it fails or stays silent.
func connect(node int) {
	var heard time.Time // bug:never-reconnects
	backoff := tick     // bug:backoff-never-reset
	for ; ; time.Sleep(tick) {
		c, err := net.DialTimeout("tcp", hosts[node]+":7000", 10*tick)
		if err != nil {
			if bug == "never-reconnects" && !heard.IsZero() && time.Since(heard) > 5*time.Second {
				return
			}
			if bug == "backoff-never-reset" && !heard.IsZero() {
				time.Sleep(backoff)
				backoff = min(2*backoff, time.Minute)
			}
			continue
		}
		log.Printf("node %d is up", node)
		queue, done := make(chan string, 1024), make(chan bool)
		links[node].Store(&queue)
		go func() {
			for {
				select {
				case line := <-queue:
					io.WriteString(c, line)
				case <-done:
					return
				}
			}
		}()
		for in := bufio.NewReader(c); ; {
			c.SetReadDeadline(time.Now().Add(2 * repairEvery))
			line, err := in.ReadString('\n')
			if err != nil {
				log.Printf("node %d is down: %v", node, err)
				break
			}
			heard = time.Now() // bug:never-reconnects
			id, body, _ := strings.Cut(line[:len(line)-1], " ")
			deliver(id, answer{node: node, body: body})
		}
		links[node].Store(nil)
		close(done)
		c.Close()
	}
}

func servePeer(c net.Conn) {
	for in := bufio.NewReader(c); ; {
		line, err := in.ReadString('\n')
		parts := strings.SplitN(strings.TrimSuffix(line, "\n"), " ", 3)
		if err != nil || len(parts) != 3 {
			return
		}
		if _, err := io.WriteString(c, parts[0]+" "+handle(parts[1], parts[2])+"\n"); err != nil {
			return
		}
	}
}
