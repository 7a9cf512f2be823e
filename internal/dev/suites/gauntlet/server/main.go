// Command server is a node of the gauntlet's store. Its argument is the primary's host; the primary has none. Its
// protocol, its habits and its failure come from the environment; see package behavior.
package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/net/netutil"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// The parameters of habits.
const (
	startDelay     = 3 * time.Second
	stopDelay      = 5 * time.Second
	idleTimeout    = time.Second
	workers        = 20
	maxConnections = 64
)

// retryPause separates the attempts at something that a fault prevents.
const retryPause = 100 * time.Millisecond

// config is set once, at the start.
var config behavior.Behavior

func main() {
	id := flag.Int("id", store.Primary, "the number of this node")
	flag.Parse()
	check(json.Unmarshal([]byte(cmp.Or(os.Getenv(behavior.Variable), "{}")), &config))

	stop := stopSignals()
	if config.Has(behavior.SlowStart) {
		time.Sleep(startDelay)
	}

	n := newNode(*id, flag.Arg(0))
	go accept(listen(store.PeerPort), n.servePeer)
	if !n.isPrimary() {
		go n.follow()
	}

	if !config.Has(behavior.IgnoresClock) {
		go readClock()
	}

	clients := limited(listen(store.ClientPort))
	if config.Protocol == behavior.Redis {
		go accept(clients, n.serveRedis)
	} else {
		go n.serveHTTP(clients)
	}

	<-stop
	shutDown(n)
}

var lastTick atomic.Int64

// readClock stands for the leases, metrics and logs of other servers. A clock fault takes effect only on a node that
// reads its clock.
func readClock() {
	for {
		time.Sleep(retryPause)
		lastTick.Store(time.Now().UnixNano())
	}
}

func stopSignals() <-chan os.Signal {
	stop := make(chan os.Signal, 1)
	if config.Has(behavior.NoSignals) {
		return stop
	}

	switch {
	case config.Has(behavior.InterruptOnly):
		signal.Notify(stop, os.Interrupt)
	case config.Has(behavior.IgnoresSigterm):
		signal.Ignore(syscall.SIGTERM)
	case config.Has(behavior.StopsOnSigquit):
		signal.Notify(stop, syscall.SIGQUIT)
	default:
		signal.Notify(stop, syscall.SIGTERM, os.Interrupt)
	}
	return stop
}

func shutDown(n *node) {
	if config.Has(behavior.SlowStop) {
		time.Sleep(stopDelay)
	}

	n.mu.Lock() // No change is in progress from now on.
	if config.Has(behavior.LockFile) {
		os.Remove(lockPath) // The next start replaces a lock file that remains.
	}

	switch {
	case config.Has(behavior.StopsWithStatus):
		os.Exit(143)
	case config.Has(behavior.StopsByLogFatal):
		log.Fatal("http: Server closed")
	}
}

func listen(port int) net.Listener {
	l, err := net.Listen("tcp", fmt.Sprint(":", port))
	check(err)
	return l
}

// accept serves each connection in a goroutine of its own.
func accept(l net.Listener, serve func(net.Conn)) {
	for {
		conn, err := l.Accept()
		if err != nil { // A fault may have limited the number of descriptors.
			time.Sleep(retryPause)
			continue
		}

		go func() {
			defer conn.Close()
			serve(conn)
		}()
	}
}

// limited applies the habits that bound the number of connections.
func limited(l net.Listener) net.Listener {
	switch {
	case config.Has(behavior.BoundedPool):
		return netutil.LimitListener(l, workers)
	case config.Has(behavior.RejectsExcess):
		return rejectingListener{l, make(chan struct{}, maxConnections)}
	}
	return l
}

func check(err error) {
	if err != nil {
		log.Fatal("FATAL: ", err)
	}
}
