//go:build unix

package exec

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/driver"
)

// The test binary is the client if this variable is set. It holds a script.
const scriptVariable = "ASSAY_TEST_CLIENT"

// latestRequest is the file in which the client saves each request.
const latestRequest = "request.json"

// script maps a request to the fields of its reply, or to a word that says how to misbehave. Other
// requests succeed. The client reports each request in the field "sent".
type script map[string]string

func TestMain(m *testing.M) {
	switch text := os.Getenv(scriptVariable); text {
	case "":
		code := m.Run()
		pools.Range(func(_, p any) bool {
			for _, s := range p.(*pool).spares {
				s.kill()
			}
			return true
		})
		os.Exit(code)
	case "child":
		waitAtGate()
	default:
		var s script
		json.Unmarshal([]byte(text), &s)
		s.serve()
	}
}

func (s script) serve() {
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		var q request
		json.Unmarshal(in.Bytes(), &q)
		fmt.Fprintln(os.Stderr, "working on", q.Op)
		if q.Op != "close" { // which may arrive while the test removes the directory
			os.WriteFile(latestRequest, in.Bytes(), 0o644)
		}
		fields := s[q.Op]
		switch fields {
		case "crash":
			os.Exit(3)
		case "garbage":
			fmt.Println("connected!")
			continue
		case "huge":
			fmt.Println(strings.Repeat("x", maxLine))
		case "other id":
			q.ID, fields = q.ID-1, ""
		case "hang in a child":
			child := exec.Command(os.Args[0])
			child.Env = append(os.Environ(), scriptVariable+"=child")
			child.Run()
		case "gate":
			waitAtGate()
			fields, s[q.Op] = "", ""
		}
		if fields != "" {
			fields = "," + fields
		}
		fmt.Printf(`{"id": %d, "status": "ok", "protocol": 1, "sent": [%q]%s}`+"\r\n", q.ID, in.Text(), fields)
	}
}

// waitAtGate connects to the test, and returns when the test closes the connection.
func waitAtGate() {
	if c, err := net.Dial("tcp", os.Getenv("GATE")); err == nil {
		io.Copy(io.Discard, c)
	}
}

var cluster = driver.Cluster{{Name: "n0", Addr: "127.0.0.1:1", Role: "db", Serves: true}, {Name: "n1", Addr: "127.0.0.1:2", Role: "db", Serves: true}}

// fake returns a driver with a pool of its own, and the gate at which its processes wait.
func fake(t *testing.T, s script, supports ...string) (Driver, net.Listener) {
	gate, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { gate.Close() })
	self, err := os.Executable()
	require.NoError(t, err)
	text, _ := json.Marshal(s)
	return Driver{Command: []string{self}, Dir: t.TempDir(), Supports: supports, StartTimeout: time.Hour,
		Env: map[string]string{scriptVariable: string(text), "GATE": gate.Addr().String()}}, gate
}

func open(t *testing.T, d Driver) *client {
	t.Helper()
	c, err := d.open(t.Context(), cluster, 0)
	require.NoError(t, err)
	p := c.process
	t.Cleanup(func() { p.kill(); <-p.exited })
	return c
}
