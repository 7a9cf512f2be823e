package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/assay-chaos/assay/harness"
)

const (
	// actionTimeout bounds the attempts at an action, which may have to wait for a leader.
	actionTimeout = 30 * time.Second
	actionRetry   = 20 * time.Millisecond
	statusTimeout = 500 * time.Millisecond
)

var _ harness.Operable = System{}

// Actions implements harness.Operable.
func (System) Actions() []harness.Action {
	return []harness.Action{
		{Name: "snapshot", Doc: "take a snapshot and compact the log"},
		{Name: "transfer", Doc: "ask the leader to transfer its leadership to the node", Target: harness.Follower},
	}
}

// Act implements harness.Operable.
func (s System) Act(ctx context.Context, w harness.World, name string, node int) (evidence string, err error) {
	ctx, cancel := w.Timeout(ctx, actionTimeout)
	defer cancel()
	for {
		switch name {
		case "snapshot":
			evidence, err = call(ctx, w, node, http.MethodPost, "/snapshot", "")
		case "transfer":
			evidence, err = s.transfer(ctx, w, node)
		default:
			return "", fmt.Errorf("there is no action %q", name)
		}
		if err == nil || w.Sleep(ctx, actionRetry) != nil {
			return evidence, err
		}
	}
}

// transfer asks the first node that considers itself the leader. The target may be unable to reach it.
func (s System) transfer(ctx context.Context, w harness.World, target int) (string, error) {
	for node := range w.Nodes() + w.Spares() {
		switch {
		case !s.leads(ctx, w, node):
		case node == target:
			return idOf(node) + " is already the leader", nil
		default:
			return call(ctx, w, node, http.MethodPost, "/transfer/"+idOf(target), "")
		}
	}
	return "", errors.New("no node is the leader")
}

func (s System) leads(ctx context.Context, w harness.World, node int) bool {
	ctx, cancel := w.Timeout(ctx, statusTimeout)
	defer cancel()
	if process, err := w.Status(ctx, node); err != nil || !process.Up || process.Paused {
		return false
	}
	leader, err := s.Leader(ctx, w, node)
	return err == nil && leader == node
}
