package api

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// freeAddresses returns n distinct loopback addresses on which nothing listens.
func freeAddresses(t *testing.T, n int) (addresses []string) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		defer l.Close()
		addresses = append(addresses, l.Addr().String())
	}
	return addresses
}

// startCASPaxos starts a cluster with one node from each directory, and returns the addresses for clients.
func startCASPaxos(t *testing.T, bins ...string) []string {
	addresses := freeAddresses(t, 2*len(bins))
	peers, clients := addresses[:len(bins)], addresses[len(bins):]
	for id, bin := range bins {
		cmd := exec.CommandContext(t.Context(), filepath.Join(bin, "assay-node"), "--protocol", "caspaxos",
			"--id", strconv.Itoa(id), "--peers", strings.Join(peers, ","), "--data", t.TempDir(),
			"--listen-peer", peers[id], "--listen-client", clients[id], "--timeout", "1m")
		must(t, cmd.Start())
		t.Cleanup(func() { _ = cmd.Wait() }) // The end of the test has killed it.
	}
	deadline := time.Now().Add(time.Minute)
	for _, address := range clients {
		for {
			status, body := call(http.MethodPut, address, "kv/counter", "0")
			if status == http.StatusNoContent {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("the node at %s does not serve: %s", address, body)
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	return clients
}

// call returns the status and body of a response, or 0 and the text of an error.
func call(method, address, path, body string) (int, string) {
	request, err := http.NewRequest(method, "http://"+address+"/v1/"+path, strings.NewReader(body))
	if err != nil {
		return 0, err.Error()
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err.Error()
	}
	return response.StatusCode, string(data)
}

// counter records the outcomes of concurrent increments.
type counter struct{ applied, unknown atomic.Int64 }

func readCounter(address string) (int64, error) {
	_, body := call(http.MethodGet, address, "kv/counter", "")
	return strconv.ParseInt(body, 10, 64)
}

// increment retries a compare-and-set until one succeeds, is refused under contention or has an unknown outcome.
func (c *counter) increment(address string) error {
	for {
		n, err := readCounter(address)
		if err != nil {
			return err
		}
		change := fmt.Sprintf(`{"expect":"%d","value":"%d"}`, n, n+1)
		status, body := call(http.MethodPost, address, "cas/counter", change)
		switch status {
		case http.StatusConflict:
			continue
		case http.StatusNoContent:
			c.applied.Add(1)
			return nil
		}
		var failure struct{ Definite bool }
		err = json.Unmarshal([]byte(body), &failure)
		if failure.Definite && strings.Contains(body, "many other changes came in between") {
			return nil // contention may cause this refusal, and the final count verifies that it had no effect
		}
		if err != nil || failure.Definite {
			return fmt.Errorf("status %d: %s", status, body)
		}
		c.unknown.Add(1)
		return nil
	}
}

// Nodes of a release and of the working tree compete for one CASPaxos key. No increment is lost, and none takes effect
// after it was reported as a mismatch.
func TestMixedCluster(t *testing.T) {
	const clients, increments = 6, 25
	eachRelease(t, func(t *testing.T, r release, old, now *tree) {
		oldBin, nowBin := binaries(t, r, old, now)
		for _, majority := range []string{oldBin, nowBin} {
			nodes := startCASPaxos(t, oldBin, nowBin, majority)
			var c counter
			var wg sync.WaitGroup
			for client := range clients {
				wg.Go(func() {
					for range increments {
						if err := c.increment(nodes[client%len(nodes)]); err != nil {
							t.Error(err)
							return
						}
					}
				})
			}
			wg.Wait()
			applied, unknown := c.applied.Load(), c.unknown.Load()
			t.Logf("%d increments applied, %d unknown", applied, unknown)
			for _, address := range nodes {
				n, err := readCounter(address)
				must(t, err)
				if applied == 0 || n < applied || n > applied+unknown {
					t.Errorf("the counter is %d", n)
				}
			}
		}
	})
}
