package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// The users of the two accounts. Each one's password is its name.
const (
	appUser    = "app"
	systemUser = "sys"
)

// connect opens a connection that stays with its node. It never reconnects, so it never resends.
func connect(ctx context.Context, addr, user string) (*nats.Conn, error) {
	limit := nats.DefaultTimeout
	if deadline, ok := ctx.Deadline(); ok {
		limit = max(time.Until(deadline), time.Millisecond)
	}
	return nats.Connect("nats://"+addr, nats.UserInfo(user, user), nats.NoReconnect(), nats.Timeout(limit),
		nats.SetCustomDialer(dialer{ctx}), nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}))
}

// dialer stops connecting when its context ends.
type dialer struct{ ctx context.Context }

func (d dialer) Dial(network, addr string) (net.Conn, error) {
	return new(net.Dialer).DialContext(d.ctx, network, addr)
}

// request sends a JSON request, or an empty one if in is nil, and decodes the response into out.
// An error in the response is returned as a *jetstream.APIError.
func request(ctx context.Context, conn *nats.Conn, subject string, in, out any) (err error) {
	var body []byte
	if in != nil {
		if body, err = json.Marshal(in); err != nil {
			return err
		}
	}
	reply, err := conn.RequestWithContext(ctx, subject, body)
	if err != nil {
		return err
	}
	var failure struct{ Error *jetstream.APIError }
	if err := errors.Join(json.Unmarshal(reply.Data, &failure), json.Unmarshal(reply.Data, out)); err != nil {
		return fmt.Errorf("the response to %s: %w", subject, err)
	}
	if failure.Error != nil {
		return failure.Error
	}
	return nil
}

// hasCode reports whether err is an error of the JetStream API with a code.
func hasCode(err error, code jetstream.ErrorCode) bool {
	api, ok := errors.AsType[*jetstream.APIError](err)
	return ok && api.ErrorCode == code
}
