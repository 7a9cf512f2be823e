package serve

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"
)

// How long clients may take. An answer as a whole has no limit, since a file can be long
// and a history takes a while to be read.
const (
	headerTime = 10 * time.Second
	readTime   = 30 * time.Second
	idleTime   = 2 * time.Minute
	patience   = 30 * time.Second
	goodbye    = 3 * time.Second // for answers under way when the server ends
)

// Listen answers requests until ctx is done.
func (s *Server) Listen(ctx context.Context, l net.Listener) error {
	web := &http.Server{Handler: s, ReadHeaderTimeout: headerTime, ReadTimeout: readTime, IdleTimeout: idleTime}
	stop := context.AfterFunc(ctx, func() {
		ctx, cancel := context.WithTimeout(context.Background(), goodbye)
		defer cancel()
		if web.Shutdown(ctx) != nil {
			_ = web.Close() // whoever still reads has had the time
		}
	})
	defer stop()
	if err := web.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// paced sets a deadline for each write of a response, to drop clients that stop reading.
type paced struct {
	http.ResponseWriter
	control  *http.ResponseController
	patience time.Duration
}

func (p *paced) extend() {
	// Where there is no connection, as in tests of handlers, nobody can be slow.
	_ = p.control.SetWriteDeadline(time.Now().Add(p.patience))
}

func (p *paced) WriteHeader(status int) {
	p.extend()
	p.ResponseWriter.WriteHeader(status)
}

func (p *paced) Write(b []byte) (int, error) {
	p.extend()
	return p.ResponseWriter.Write(b)
}
