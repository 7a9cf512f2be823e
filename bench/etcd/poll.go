package main

import (
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// idleClients has the clients that [poll] may use again, by address.
var idleClients sync.Map

// maxIdle is the time after which an unused client is closed.
const maxIdle = 2 * time.Second

// poll is like [ask], for frequent calls. It keeps the connection until a call fails, because a new one
// costs more than the call.
func poll[T any](w harness.World, node int, f func(client) (T, error)) (result T, err error) {
	addr := harness.Addr(w, node)
	c := new(client)
	if idle, ok := idleClients.LoadAndDelete(addr); ok {
		*c = *idle.(*client)
	} else if *c, err = (System{}).connect(addr); err != nil {
		return result, err
	}
	if result, err = f(*c); err != nil {
		c.Close()
		return result, err
	}
	if _, other := idleClients.LoadOrStore(addr, c); other {
		c.Close()
		return result, nil
	}
	time.AfterFunc(maxIdle, func() {
		if idleClients.CompareAndDelete(addr, c) {
			c.Close()
		}
	})
	return result, nil
}
