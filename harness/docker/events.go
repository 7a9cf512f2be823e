//go:build !wasip1

package docker

import (
	"context"
	"strconv"
	"strings"

	"github.com/docker/docker/api/types/events"
	"github.com/docker/docker/api/types/filters"

	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

var actions = map[events.Action]backend.Action{
	events.ActionStart:   backend.Started,
	events.ActionKill:    backend.Signalled,
	events.ActionDie:     backend.Exited,
	events.ActionPause:   backend.Paused,
	events.ActionUnPause: backend.Resumed,
	events.ActionDestroy: backend.Removed,
}

func (e *engine) Watch(ctx context.Context, report func(backend.Event)) error {
	messages, failed := e.Events(ctx, events.ListOptions{
		Since: "0", // includes the events that precede this request
		// The events of a network have no labels to filter by.
		Filters: filters.NewArgs(
			filters.Arg("type", string(events.ContainerEventType)),
			filters.Arg("type", string(events.NetworkEventType))),
	})
	for {
		select {
		case m := <-messages:
			if event, relevant := translateEvent(m); relevant {
				report(event)
			}
		case err := <-failed:
			return err
		}
	}
}

func translateEvent(m events.Message) (event backend.Event, relevant bool) {
	attributes := m.Actor.Attributes // a container's include its labels
	if m.Type == events.NetworkEventType {
		return backend.Event{
			Action: backend.Disconnected, ID: attributes["container"], At: m.TimeNano,
			Network: strings.TrimPrefix(attributes["name"], guestPrefix),
		}, m.Action == events.ActionDisconnect
	}
	event = backend.Event{Action: actions[m.Action], ID: m.Actor.ID, Labels: attributes, At: m.TimeNano, ExitCode: -1}
	if status, err := strconv.Atoi(attributes["exitCode"]); err == nil {
		event.ExitCode = status
	}
	if signal, err := strconv.Atoi(attributes["signal"]); err == nil {
		event.Signal = linuxsig.Signal(signal)
	}
	return event, event.Action != ""
}
