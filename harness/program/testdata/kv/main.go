//go:build wasip1

// Command kv is what the tests of package program run: a store that keeps each key in a file,
// and the clients of that store. Some keys have a meaning of their own, see put.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/httpkv"
)

func main() {
	run := serve
	if os.Args[0] == "clients" {
		run = func() error {
			return docker.ServeWith(system{}, []harness.Invariant{{Name: "stored", Read: readStored}})
		}
		if os.Getenv("OPERATOR") != "" {
			run = func() error { return docker.Serve(operator{}) }
		}
	} else if len(os.Args) > 1 && os.Args[1] == "init" {
		run = initialize
	}
	if err := run(); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

var recovering sync.Mutex

// serve is a node. An argument is why it does not start.
func serve() error {
	if len(os.Args) > 1 {
		return errors.New(os.Args[1])
	}
	http.HandleFunc("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		if key := r.PathValue("key"); trials[key] != nil {
			told, err := try(key)
			answer(w, told, err)
			return
		}
		if text, ok := describe(r.PathValue("key")); ok {
			answer(w, []byte(text), nil)
			return
		}
		value, err := os.ReadFile(file(r.PathValue("key")))
		if errors.Is(err, fs.ErrNotExist) {
			http.NotFound(w, r)
			return
		}
		answer(w, value, err)
	})
	http.HandleFunc("PUT /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err == nil {
			err = put(r.Context(), r.PathValue("key"), string(value))
		}
		answer(w, nil, err)
	})
	if marker := os.Getenv("DEADLOCK"); marker != "" { // Writes hang if the file shows an earlier start.
		if _, err := os.OpenFile(marker, os.O_CREATE|os.O_EXCL, 0o644); err != nil {
			recovering.Lock()
		}
	}
	go hear()
	return http.ListenAndServe(":80", nil)
}

// hear puts what comes in datagrams, and answers with the address of this node.
func hear() {
	conn, err := net.ListenPacket("udp", ":80")
	for buf := make([]byte, 1<<10); err == nil; {
		var n int
		var from net.Addr
		if n, from, err = conn.ReadFrom(buf); err != nil {
			break
		}
		key, value, _ := strings.Cut(string(buf[:n]), "=")
		if err = put(context.Background(), key, value); err == nil {
			_, err = conn.WriteTo([]byte(address()), from)
		}
	}
	fmt.Println("no datagrams any more:", err)
}

// tell has another node put a key, by one datagram.
func tell(node, key, value string) error {
	conn, err := net.Dial("udp", node+":80")
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(100 * time.Millisecond))
	if _, err := fmt.Fprintf(conn, "%s=%s", key, value); err != nil {
		return err
	}
	buf := make([]byte, 100)
	n, err := conn.Read(buf)
	if at := net.JoinHostPort(string(buf[:n]), "80"); err == nil && at != conn.RemoteAddr().String() {
		return fmt.Errorf("%v takes itself for %s", conn.RemoteAddr(), at)
	}
	return err
}

// address is what the interfaces of this machine say.
func address() string {
	addrs, _ := net.InterfaceAddrs()
	for _, a := range addrs {
		if ip := a.(*net.IPNet).IP; !ip.IsLoopback() {
			return ip.String()
		}
	}
	return ""
}

func file(key string) string { return filepath.Join("/data", key) }

func answer(w http.ResponseWriter, value []byte, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = w.Write(value)
}

// put writes a key. One that begins with "synced" is made durable, one as in "key@node1" is
// written there, as one in "key~node1" by a datagram, and the others in the switch end the program or keep it busy.
func put(ctx context.Context, key, value string) error {
	recovering.Lock()
	recovering.Unlock()
	switch key {
	case "exit":
		fmt.Println("exiting as told")
		os.Exit(3)
	case "panic":
		go panic("on purpose") // which a handler would survive
		select {}
	case "bug":
		go func() { _ = value[len(value)] }()
		select {}
	case "linger": // for so long after SIGTERM; less than nothing is a bug
		d, err := time.ParseDuration(value)
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGTERM)
		go func() {
			<-signals
			signal.Stop(signals)
			if d < 0 {
				panic("close of closed channel")
			}
			time.Sleep(d)
			os.Exit(0)
		}()
		return err
	case "hang":
		for {
		}
	}
	if key, node, elsewhere := strings.Cut(key, "~"); elsewhere {
		return tell(node, key, value)
	}
	if key, node, elsewhere := strings.Cut(key, "@"); elsewhere {
		r, err := http.NewRequestWithContext(ctx, http.MethodPut, "http://"+node+"/kv/"+key, strings.NewReader(value))
		if err != nil {
			return err
		}
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			return err
		}
		return resp.Body.Close()
	}
	f, err := os.Create(file(key))
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err := f.WriteString(value); err != nil || !strings.HasPrefix(key, "synced") {
		return err
	}
	return f.Sync()
}

// system is what the clients need to know of the store.
type system struct{}

func (system) Name() string { return "kv" }

func (system) Ready(ctx context.Context, addr string) error { return httpkv.API{}.Ready(ctx, addr) }

func (system) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return httpkv.API{}.Open(w.(*docker.World).Addr(node))
}

func (system) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}
