// Command followers is a store whose first node leads for good, and has all data in memory. The others join it once.
package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"time"
)

const leader = "node0"

var (
	self  = flag.String("id", "", "this node's host name")
	join  = flag.Bool("join", false, "join the leader")
	habit = flag.String("habit", "", "how followers behave; see assay.yaml")

	started         = time.Now()
	values, members sync.Map
)

func main() {
	flag.Parse()
	members.Store(leader, true)
	if *join && *habit != "outside" {
		if _, err := ask(http.MethodPut, "/members/"+*self); err != nil {
			log.Fatal(err)
		}
	}

	// The variant of the first start must not be used again.
	if err := os.Mkdir("/data/started", 0o755); err != nil && *join {
		log.Fatal("asked to join twice")
	}

	http.HandleFunc("/kv/{key}", serveKey)
	http.HandleFunc("/forwarded/kv/{key}", serveKey)
	http.HandleFunc("/members/{name...}", serveMembers)
	http.HandleFunc("/leader", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, knownLeader()) })
	http.HandleFunc("/ids", func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(map[string]string{"id": *self, "leader": cmp.Or(knownLeader(), "nobody")})
	})

	server := &http.Server{Addr: ":8080"}
	if *habit == "pool" {
		server.ConnState = limitWorkers(4)
	}
	log.Fatal(server.ListenAndServe())
}

// limitWorkers returns a hook that stops accepting connections while each worker has one.
func limitWorkers(n int) func(net.Conn, http.ConnState) {
	workers := make(chan bool, n)
	return func(_ net.Conn, state http.ConnState) {
		switch state {
		case http.StateNew:
			workers <- true
		case http.StateClosed:
			<-workers
		}
	}
}

func leads() bool { return *self == leader && time.Since(started) > time.Second }

func knownLeader() string {
	outside := *habit == "outside" || *habit == "misleading"
	forgets := *habit == "never-rejoin" || *habit == "stale-redirect"
	if leads() || (*self != leader && !outside && (*join || !forgets)) {
		return leader
	}
	return ""
}

func ask(method, path string) ([]byte, error) {
	request, _ := http.NewRequest(method, "http://"+leader+":8080"+path, nil)
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()

	if reply.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s %s: %s", method, path, reply.Status)
	}
	return io.ReadAll(reply.Body)
}

func serveMembers(w http.ResponseWriter, r *http.Request) {
	switch {
	case *self != leader && *habit == "redirect-members":
		refuse(w, r)
	case *self != leader && r.Method == http.MethodGet:
		list, _ := ask(r.Method, r.URL.Path)
		w.Write(list)
	case !leads():
		http.Error(w, "not the leader", http.StatusServiceUnavailable)
	case r.Method == http.MethodPut:
		members.Store(r.PathValue("name"), true)
	case r.Method == http.MethodDelete:
		members.Delete(r.PathValue("name"))
	default:
		for name := range members.Range {
			fmt.Fprintln(w, name)
		}
	}
}

func serveKey(w http.ResponseWriter, r *http.Request) {
	key := r.PathValue("key")
	switch {
	case !leads():
		refuse(w, r)
	case r.Method == http.MethodPut:
		text, _ := io.ReadAll(r.Body)
		values.Store(key, string(text))
	default:
		value, _ := values.Load(key)
		json.NewEncoder(w).Encode(map[string]any{key: value})
	}
}

func refuse(w http.ResponseWriter, r *http.Request) {
	scheme, address := "http:", leader+":8080"
	path := r.URL.Path
	switch {
	case *habit == "refuse", *habit == "outside", *habit == "never-rejoin":
		http.Error(w, "not the leader", http.StatusServiceUnavailable)
		return
	case *habit == "elsewhere":
		address = "elsewhere.invalid:8080"
	case *habit == "other-port":
		address = leader + ":7000"
	case *habit == "loop-after-restart" && !*join:
		address = *self + ":8080"
	case *habit == "no-scheme":
		scheme = ""
	case *habit == "other-path" && *self != leader:
		path = "/forwarded" + path
	case *habit == "wrong-path":
		path = "/"
	}
	http.Redirect(w, r, scheme+"//"+address+path, http.StatusTemporaryRedirect)
}
