package dissect

import (
	"bufio"
	"bytes"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// said is what one end has sent at once.
type said struct {
	client bool
	bytes  []byte
}

// recorded reads a connection of net/http or gRPC: a line for each time that an end spoke.
func recorded(t testing.TB, file string) (all []said) {
	text, err := os.ReadFile("testdata/" + file)
	require.NoError(t, err)
	for lines := bufio.NewScanner(bytes.NewReader(text)); lines.Scan(); {
		mark, quoted, _ := strings.Cut(lines.Text(), " ")
		b, err := strconv.Unquote(quoted)
		require.NoError(t, err)
		all = append(all, said{mark == ">", []byte(b)})
	}
	require.NotEmpty(t, all)
	return all
}

// hear returns what is understood of each thing said, which comes in pieces.
func hear(all []said, cut func(i int, b []byte) [][]byte) (heard []string) {
	var c Conn
	for i, s := range all {
		var parts []Part
		for _, piece := range cut(i, s.bytes) {
			for _, p := range c.Write(s.client, piece) {
				parts = join(parts, p)
			}
		}
		for _, p := range parts {
			mark := "> "
			if p.Answer {
				mark = "< "
			}
			heard = append(heard, mark+p.String())
		}
	}
	return heard
}

func join(parts []Part, p Part) []Part {
	for i := range parts {
		if parts[i].Exchange == p.Exchange {
			parts[i].Join(p)
			return parts
		}
	}
	return append(parts, p)
}

func whole(_ int, b []byte) [][]byte { return [][]byte{b} }

func TestRecorded(t *testing.T) {
	for file, want := range map[string][]string{
		"http1.txt": {
			"> PUT /kv/k1?r=2", "< 204", "> GET /kv/k1", "< 200", "> GET /kv/none", "< 404",
			"> GET /stream", "< 200", "< 9 bytes from GET /stream", "< 9 bytes from GET /stream", "< 5 bytes from GET /stream",
		},
		"http2.txt": {
			"> PUT /kv/k1?r=2", "< 204", "> GET /kv/k1", "< 200", "> GET /kv/none", "< 404",
			"> GET /stream", "< 200", "< 4 bytes from GET /stream", "< 4 bytes from GET /stream",
		},
		"grpc.txt": {
			"> /grpc.health.v1.Health/Check", "< OK", "> /grpc.health.v1.Health/Check", "< NotFound",
			"> /grpc.health.v1.Health/Watch", "< 200", "< 7 bytes from Health/Watch",
		},
	} {
		t.Run(file, func(t *testing.T) {
			all := recorded(t, file)
			require.Equal(t, want, hear(all, whole))
			bytewise := func(_ int, b []byte) (pieces [][]byte) {
				for i := range b {
					pieces = append(pieces, b[i:i+1])
				}
				return pieces
			}
			require.Equal(t, want, hear(all, bytewise))
			for i, s := range all {
				for at := range s.bytes {
					require.Equal(t, want, hear(all, func(j int, b []byte) [][]byte {
						if i == j {
							return [][]byte{b[:at], b[at:]}
						}
						return [][]byte{b}
					}), "line %d cut at %d", i+1, at)
				}
			}
		})
	}
}

// Whatever is said, all of it is heard, and it does not matter in which pieces it comes.
func FuzzWrite(f *testing.F) {
	for _, file := range []string{"http1.txt", "http2.txt", "grpc.txt"} {
		for _, s := range recorded(f, file) {
			f.Add(s.bytes, []byte("HTTP/1.1 200 OK\r\n\r\n"), uint(7))
		}
	}
	f.Add([]byte("GET / HTTP/1.1\r\n\r\n"), []byte("HTTP/1.1 102\r\n\r\nHTTP/1.1 200\r\n\r\n"), uint(11))
	f.Fuzz(func(t *testing.T, client, server []byte, at uint) {
		all := []said{{true, client}, {false, server}, {true, client}}
		require.Equal(t, hear(all, whole), hear(all, func(_ int, b []byte) [][]byte {
			n := min(at, uint(len(b)))
			return [][]byte{b[:n], b[n:]}
		}))
	})
}

func TestInterimResponseIsNoAnswer(t *testing.T) {
	const hint = "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n"
	var c Conn
	c.Write(true, []byte("GET /k HTTP/1.1\r\n\r\n"))
	require.Empty(t, c.Write(false, []byte(hint)))
	parts := c.Write(false, []byte(hint+"HTTP/1.1 200 OK\r\n\r\n"))
	require.Len(t, parts, 1)
	require.Equal(t, "200", parts[0].Name)
}
