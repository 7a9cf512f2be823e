//go:build unix

package gauntlet

import (
	"bytes"
	"cmp"
	"context"
	"log"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/domain/linked"
)

// watchServers repeats the notices that the servers log. It reads them from the worlds, and not from saved runs, so
// that it also sees the runs that a campaign discards.
func watchServers(s script) {
	relay := new(noticeRelay)
	linked.Program = watchedPrograms{linked.Program, relay, cmp.Or(s.RunCost, runCost)}
	linked.Local = watchedProcesses{linked.Local, relay}
}

// A noticeRelay prints the first line with each notice.
type noticeRelay struct{ printed sync.Map }

func (r *noticeRelay) scan(output []byte) {
	for line := range bytes.Lines(output) {
		for _, notice := range []string{behavior.TriggerNotice, behavior.ContradictionNotice} {
			if !bytes.Contains(line, []byte(notice)) {
				continue
			}
			if _, repeated := r.printed.LoadOrStore(notice, true); !repeated {
				log.Printf("%s", line)
			}
		}
	}
}

type watchedPrograms struct {
	linked.ProgramWorld
	relay *noticeRelay
	cost  time.Duration // of a run, on the fake clock
}

func (p watchedPrograms) Start(ctx context.Context, c linked.ProgramConfig) (harness.World, error) {
	time.Sleep(p.cost)

	// A LogWatch has only one observer, and a hunt needs its own. A copy of the watch keeps that one.
	var former harness.LogWatch
	if c.Logs != nil {
		former = *c.Logs
	}
	c.Logs = c.Logs.Observed(func(node int, at int64, line []byte) {
		p.relay.scan(line)
		former.Attach(node)(at, append(bytes.Clone(line), '\n'))
	})
	return p.ProgramWorld.Start(ctx, c)
}

type watchedProcesses struct {
	linked.RealWorld
	relay *noticeRelay
}

// Start polls the logs, because a real world passes them on only at the end of a run that has log patterns.
func (p watchedProcesses) Start(ctx context.Context, c linked.RealConfig) (harness.World, error) {
	w, err := p.RealWorld.Start(ctx, c)
	if err != nil {
		return nil, err
	}

	go func() {
		for range time.Tick(250 * time.Millisecond) {
			for node := range w.Nodes() {
				output, err := w.Log(context.WithoutCancel(ctx), node)
				if err != nil { // The world has been closed.
					return
				}
				p.relay.scan(output)
			}
		}
	}()
	return w, nil
}
