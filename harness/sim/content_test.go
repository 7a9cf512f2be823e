package sim

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// A content is compared with a string, and so is every one that it has been.
func TestContentIsItsBytes(t *testing.T) {
	type state struct {
		content
		want string
	}
	rng := rand.New(rand.NewPCG(1, 2))
	var now state
	var all []state
	for range 2000 {
		switch rng.IntN(20) {
		case 0:
			size := rng.IntN(now.size() + 1)
			now = state{now.cut(size), now.want[:size]}
		case 1:
			now.content = now.joined()
		case 2:
			if len(all) > 0 { // as a loss of power goes back
				now = all[rng.IntN(len(all))]
				now.content = now.cut(now.size())
			}
		default:
			p := make([]byte, rng.IntN(40))
			for i := range p {
				p[i] = byte(rng.Uint32())
			}
			now = state{now.plus(p), now.want + string(p)}
		}
		all = append(all, now)
	}
	for _, s := range all {
		require.Equal(t, s.want, string(s.joined().last))
		to := rng.IntN(s.size() + 1)
		from := rng.IntN(to + 1)
		require.Equal(t, s.want[from:to], string(s.part(from, to)))
	}
}

func TestContentGrowsInPlace(t *testing.T) {
	c := new(content).plus([]byte("first"))
	first := &c.part(0, 5)[0]
	for range 1000 {
		c = c.plus([]byte("more"))
	}
	require.Same(t, first, &c.part(0, 5)[0])
}
