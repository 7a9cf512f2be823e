package realworld

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// echoing is an engine with one node, whose notion of it the test changes.
type echoing struct {
	backend.Runtime
	w *World
	// turned runs before the engine answers a pause or a resumption.
	turned func()

	mu                 sync.Mutex
	paused, dead, gone bool
	slow               time.Duration // the next inspection is so long on its way back
}

// flip makes the engine take the node for paused, or not, and tell of it.
func (e *echoing) flip(paused bool) error {
	e.mu.Lock()
	refused := e.paused == paused || e.dead
	e.paused = paused && !e.dead
	e.mu.Unlock()
	if refused {
		return errors.New("refused")
	}
	act := backend.Resumed
	if paused {
		act = backend.Paused
	}
	e.w.seeNode(backend.Event{Action: act, Labels: map[string]string{agent.LabelNode: "0"}})
	return nil
}

func (e *echoing) Traits() backend.Traits { return backend.Traits{} }

func (e *echoing) Pause(context.Context, string) error {
	defer e.turned()
	return e.flip(true)
}

func (e *echoing) Resume(context.Context, string) error {
	defer e.turned()
	return e.flip(false)
}

func (e *echoing) Inspect(context.Context, string) (backend.State, error) {
	e.mu.Lock()
	s, gone, slow := backend.State{Running: !e.dead, Paused: e.paused}, e.gone, e.slow
	e.slow = 0
	e.mu.Unlock()
	time.Sleep(slow)
	if gone {
		return backend.State{}, backend.ErrNotFound
	}
	return s, nil
}

func TestEchoesAreToldFromInterference(t *testing.T) {
	// A script is what happens, in order.
	type script struct {
		*echoing
		t             *testing.T
		pause, resume func()            // by the world
		says          func(paused bool) // the engine, unasked
		is            func(paused bool) // required of the world's word, at once
		stays         func(d time.Duration)
	}
	const soon = eventsTimeout / 10
	for _, c := range []struct {
		name string
		run  func(s script)
		loss string
	}{
		{"an echo", func(s script) {
			s.pause()
			s.resume()
			s.stays(eventsTimeout - 2*soon)
			s.says(true)
			s.is(false)
			s.stays(soon)
			s.says(false)
		}, ""},
		{"an echo of a resumption", func(s script) {
			s.pause()
			s.resume()
			s.pause()
			s.says(false)
			s.is(true)
			s.stays(soon)
			s.says(true)
		}, ""},
		{"an echo overtakes the answer", func(s script) {
			s.pause()
			s.turned = func() { s.says(true); s.says(false) }
			s.resume()
		}, ""},
		{"an echo is in the way of a pause", func(s script) {
			s.pause()
			s.resume()
			s.says(true)
			synctest.Wait()
			time.AfterFunc(soon, func() { s.mu.Lock(); s.paused = false; s.mu.Unlock() })
			s.pause()
			s.is(true)
		}, ""},
		{"an inspection is slow", func(s script) {
			s.pause()
			s.resume()
			s.slow = eventsTimeout
			s.says(true)
			s.stays(soon)
			s.says(false)
		}, ""},
		{"the node is wiped", func(s script) {
			s.pause()
			s.resume()
			s.gone = true
			s.says(true)
		}, ""},
		{"a dead node is not waited for", func(s script) {
			s.pause()
			s.resume()
			s.dead = true
			began := time.Now()
			require.Error(s.t, s.w.Pause(s.t.Context(), 0, time.Hour))
			require.Zero(s.t, time.Since(began))
		}, ""},
		{"a pause that stays", func(s script) {
			s.pause()
			s.resume()
			s.says(true)
		}, "paused"},
		{"a short pause after a long one", func(s script) {
			s.pause()
			s.stays(eventsTimeout)
			s.resume()
			s.says(true)
			s.is(true)
			s.says(false)
		}, "paused"},
		{"a hole in the first pause", func(s script) {
			s.pause()
			s.says(false)
			s.is(false)
			s.says(true)
		}, "resumed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				e := &echoing{turned: func() {}}
				w := compose("docker", "a", Config{Nodes: 1}, e)
				w.nodes = []*member{{}}
				e.w = w
				c.run(script{
					echoing: e,
					t:       t,
					pause:   func() { require.NoError(t, w.Pause(t.Context(), 0, time.Hour)) },
					resume:  func() { require.NoError(t, w.Resume(t.Context(), 0)) },
					says:    func(paused bool) { require.NoError(t, e.flip(paused)) },
					stays:   time.Sleep,
					is: func(paused bool) {
						began := time.Now()
						s, err := w.state(t.Context(), w.nodes[0])
						require.NoError(t, err)
						require.Equal(t, paused, s.Paused)
						require.Zero(t, time.Since(began), "a proof would miss what the node did meanwhile")
					},
				})
				_, err := w.Crashes(t.Context()) // as a run does before it reads the losses
				require.NoError(t, err)
				if losses := w.Losses(); c.loss == "" {
					require.Empty(t, losses)
				} else {
					require.NotEmpty(t, losses)
					require.Contains(t, losses[0].What, "node 0 was "+c.loss+" externally")
				}
			})
		})
	}
}
