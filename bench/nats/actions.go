package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/assay-chaos/assay/harness"
)

const (
	stepDown     = "step-down"
	metaStepDown = "meta-step-down"
)

// Actions offers a step-down for each Raft group that has several members.
func (s System) Actions() (all []harness.Action) {
	if s.copies() > 1 {
		all = append(all, harness.Action{Name: stepDown, Doc: "make the stream's leader hand over to another replica"})
	}
	if s.nodes > 1 {
		all = append(all, harness.Action{Name: metaStepDown, Doc: "make the leader of the metadata hand over to another node"})
	}
	return all
}

// Act sends the request through the node, which forwards it to the leader.
func (s System) Act(ctx context.Context, w harness.World, name string, node int) (string, error) {
	user, subject := appUser, "$JS.API.STREAM.LEADER.STEPDOWN."+s.stream()
	if name == metaStepDown {
		user, subject = systemUser, "$JS.API.META.LEADER.STEPDOWN"
	}
	err := retry(ctx, func(ctx context.Context) error {
		conn, err := connect(ctx, harness.Addr(w, node), user)
		if err != nil {
			return err
		}
		defer conn.Close()
		var response struct{ Success bool }
		if err := request(ctx, conn, subject, nil, &response); err != nil || response.Success {
			return err
		}
		return errors.New("the leader did not step down")
	})
	if err != nil {
		return "", fmt.Errorf("%s: %w", subject, err)
	}
	return "the leader confirmed " + subject, nil
}
