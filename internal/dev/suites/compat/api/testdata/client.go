// This program is built in a release, and uses a node of the working tree.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"os"
	"sync"
	"time"

	"github.com/assay-chaos/assay/store/client"
)

func check(ok bool, what string, err error) {
	if err != nil || !ok {
		log.Fatalf("%s: %v", what, err)
	}
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	for name, open := range map[string]func(string) *client.Client{
		"http": client.New,
		// further constructors
	} {
		c := open(os.Args[1])
		health, err := c.Health(ctx)
		check(health.Ready, name+" health", err)
		var wg sync.WaitGroup
		for i := range 20 {
			wg.Go(func() {
				key, value := fmt.Sprintf("%s/../%d?", name, i), bytes.Repeat([]byte{byte(i)}, 1<<i)
				stamp, err := c.Put(ctx, key, value, client.W(1))
				check(stamp != "", name+" put", err)
				r, err := c.Get(ctx, key)
				check(bytes.Equal(r.Value, value) && r.Stamp == stamp, name+" get", err)
				_, err = c.Delete(ctx, key)
				check(true, name+" delete", err)
				r, err = c.Get(ctx, key)
				check(!r.Found, name+" get after delete", err)
			})
		}
		wg.Wait()
		local, err := c.Local(ctx, "absent")
		check(len(local) == 1 && !local[0].Found, name+" local", err)
		c.Close()
		fmt.Println(name)
	}
}
