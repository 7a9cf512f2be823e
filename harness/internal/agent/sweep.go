package agent

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/internal/base/ctxwait"
)

// Sweep removes every container, network and volume that carries
// [LabelRun] = run, and nothing else, through the engine's HTTP API. The host's
// agent is stopped before it is removed, so that it takes its rules along. The
// container keep, if any, stays. Sweep returns when the engine lists nothing
// more of the run, or an error that says what was left when ctx was done.
//
// The client must send every request to the engine, whatever the host in the
// address. Paths are unversioned: each engine answers in its own version.
func Sweep(ctx context.Context, engine *http.Client, run, keep string) error {
	return sweeper{ctx: ctx, engine: engine, label: LabelRun, run: run, keep: keep}.sweep()
}

// SweepUse is [Sweep] for the resources with [LabelUse] = use.
func SweepUse(ctx context.Context, engine *http.Client, use string) error {
	return sweeper{ctx: ctx, engine: engine, label: LabelUse, run: use}.sweep()
}

func (s sweeper) sweep() error {
	for {
		left, err := s.round()
		if err == nil && left == 0 {
			return nil
		}
		if !ctxwait.Sleep(s.ctx, 20*time.Millisecond) {
			return fmt.Errorf("remove run %s: some of its resources remain: %w", s.run, errors.Join(err, s.ctx.Err()))
		}
	}
}

type sweeper struct {
	ctx       context.Context
	engine    *http.Client
	label     string // whose value is run
	run, keep string
}

// listed is a container.
type listed struct {
	ID     string `json:"Id"`
	State  string
	Labels map[string]string
}

// round removes the resources that it finds, and returns their number.
func (s sweeper) round() (found int, err error) {
	var containers []listed
	if err := s.list("/containers/json?all=1&", &containers); err != nil {
		return 1, err
	}
	var all parallel
	var holders []listed
	for _, c := range containers {
		if c.ID == s.keep {
			continue
		}
		found++
		if c.Labels[LabelRole] == RoleHolder {
			holders = append(holders, c)
		} else {
			all.do(func() error { return s.remove(c) })
		}
	}
	// One after the other, and in the order in which they end by themselves: see turn.
	slices.SortFunc(holders, func(a, b listed) int { return number(a.Labels[LabelNode]) - number(b.Labels[LabelNode]) })
	for _, c := range holders {
		err = errors.Join(err, s.remove(c))
	}
	if err := errors.Join(err, all.wait()); err != nil {
		return found, err
	}

	var networks []struct {
		ID     string `json:"Id"`
		Labels map[string]string
	}
	if err := s.list("/networks?", &networks); err != nil {
		return found + 1, err
	}
	for _, n := range networks {
		found++
		all.do(func() error {
			if guest := n.Labels[LabelGuest]; guest != "" {
				// This fails if the guest has left already. If it has not, the removal fails too.
				body, _ := json.Marshal(map[string]any{"Container": guest, "Force": true})
				_ = s.send(http.MethodPost, "/networks/"+n.ID+"/disconnect", bytes.NewReader(body))
			}
			return s.call(http.MethodDelete, "/networks/"+n.ID)
		})
	}
	var volumes struct {
		Volumes []listedVolume
	}
	if err := s.list("/volumes?", &volumes); err != nil {
		return found + 1, errors.Join(err, all.wait())
	}
	if err := s.restoreAdopted(volumes.Volumes); err != nil {
		return found + 1, errors.Join(err, all.wait())
	}
	for _, v := range volumes.Volumes {
		found++
		// Not forced: if a forced removal fails, Docker keeps the volume but discards its labels.
		all.do(func() error { return s.call(http.MethodDelete, "/volumes/"+url.PathEscape(v.Name)) })
	}
	return found, all.wait()
}

func (s sweeper) remove(c listed) error {
	undoes := c.Labels[LabelRole] == RoleHost || c.Labels[LabelUndoes] != ""
	if undoes && c.State == "running" {
		if err := s.call(http.MethodPost, "/containers/"+c.ID+"/stop?t=2"); err != nil {
			return err
		}
	}
	return s.call(http.MethodDelete, "/containers/"+c.ID+"?force=1&v=1")
}

func (s sweeper) list(path string, into any) error {
	return s.listWhere(path, "label", s.label+"="+s.run, into)
}

func (s sweeper) listWhere(path, filter, value string, into any) error {
	filters, err := json.Marshal(map[string][]string{filter: {value}})
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(s.ctx, http.MethodGet,
		"http://engine"+path+"filters="+url.QueryEscape(string(filters)), nil)
	if err != nil {
		return err
	}
	resp, err := s.engine.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		body, _ := io.ReadAll(io.LimitReader(resp.Body, 1024))
		return fmt.Errorf("GET %s: %s: %s", path, resp.Status, body)
	}
	return json.NewDecoder(resp.Body).Decode(into)
}

// call requests one change. An object that is gone or being removed counts as success; a network or volume
// that is still in use reappears in the next round.
func (s sweeper) call(method, path string) error { return s.send(method, path, nil) }

// send is call with a body of JSON.
func (s sweeper) send(method, path string, content io.Reader) error {
	req, err := http.NewRequestWithContext(s.ctx, method, "http://engine"+path, content)
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := s.engine.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	switch {
	case resp.StatusCode < 400, resp.StatusCode == http.StatusNotFound, resp.StatusCode == http.StatusConflict:
		return nil
	}
	body, _ := io.ReadAll(io.LimitReader(resp.Body, 1024))
	return fmt.Errorf("%s %s: %s: %s", method, path, resp.Status, body)
}

// parallel runs functions concurrently and joins their errors.
type parallel struct {
	wg   sync.WaitGroup
	mu   sync.Mutex
	errs []error
}

func (p *parallel) do(f func() error) {
	p.wg.Go(func() {
		if err := f(); err != nil {
			p.mu.Lock()
			p.errs = append(p.errs, err)
			p.mu.Unlock()
		}
	})
}

func (p *parallel) wait() error {
	p.wg.Wait()
	err := errors.Join(p.errs...)
	p.errs = nil
	return err
}
