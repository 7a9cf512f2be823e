package relay

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/assay-chaos/assay/internal/base/ctxwait"
)

func listenTCP(addr string) (*net.TCPListener, error) {
	var config net.ListenConfig
	config.SetMultipathTCP(false) // Such a socket accepts no minimum TTL.
	listener, err := config.Listen(context.Background(), "tcp", addr)
	tcp, _ := listener.(*net.TCPListener)
	return tcp, err
}

// listen opens the relay's port. A connection to itself keeps the kernel from assigning the port to another socket
// while the listener is closed.
func (r *Relay) listen() (err error) {
	r.listener, err = listenTCP(fmt.Sprintf("127.0.0.1:%d", r.options.Port))
	if err != nil {
		return err
	}
	r.addr = r.listener.Addr().(*net.TCPAddr)
	dialed, err := net.DialTCP("tcp", nil, r.addr)
	if err != nil {
		return err
	}
	closeWith(r.ctx, dialed)
	accepted, err := r.listener.AcceptTCP()
	if err != nil {
		return err
	}
	closeWith(r.ctx, accepted)
	r.accept(r.listener)
	return nil
}

// accept serves connections in the background until the listener is closed.
func (r *Relay) accept(listener *net.TCPListener) {
	r.tasks.Go(func() {
		for {
			client, err := listener.AcceptTCP()
			if err != nil {
				return
			}
			dropNothing(client)
			r.tasks.Go(func() { r.serve(client) })
		}
	})
}

// FollowNode makes the relay refuse connections if its node is down, until the node is up again. Call it after a
// fault has begun or ended.
func (r *Relay) FollowNode() (down bool, err error) {
	r.following.Lock()
	defer r.following.Unlock()
	status, err := r.Status(r.ctx, r.requests.link.To)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.down.Store(err == nil && !status.Up)
	return r.down.Load(), r.updateListener()
}

// pollWhileDown detects a restart that no step of the script waits for.
func (r *Relay) pollWhileDown() {
	for ctxwait.Sleep(r.ctx, 100*time.Millisecond) {
		if r.down.Load() {
			_, _ = r.FollowNode() // The script's next fault or healing reports a lasting error.
		}
	}
}

// updateListener makes a dial time out under a partition, and fail while the node is down. Refused dials cannot be
// counted, so the listener stays until the client has shown that it uses the relay. The caller holds the lock.
func (r *Relay) updateListener() (err error) {
	r.countDials()
	cut, down := r.isCut(&r.requests), r.down.Load()
	refuses := down && !cut && r.requests.traffic.Sent > 0
	if refuses || r.ctx.Err() != nil {
		if r.listener != nil {
			_ = r.listener.Close() // it has nothing to flush
		}
		r.listener, r.dropped = nil, 0
		return nil
	}
	if r.listener == nil {
		r.listener, err = listenTCP(r.Address())
		if err != nil {
			return fmt.Errorf("reopening the address of a client: %w", err)
		}
		r.accept(r.listener)
	}
	drops := dropDials(r.listener, cut || down)
	if cut && !drops {
		r.admittedDials.Store(true)
	}
	return nil
}

// AdmittedDials reports whether a dial could succeed under a partition, because this platform cannot make it wait.
func (r *Relay) AdmittedDials() bool { return r.admittedDials.Load() }

// countDials counts the dials that the listener has dropped as requests. The caller holds the lock.
func (r *Relay) countDials() {
	if dropped, ok := droppedDials(r.listener); ok {
		r.requests.traffic.Sent += uint64(dropped - r.dropped)
		r.dropped = dropped
	}
}
