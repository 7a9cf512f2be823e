package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"sync"
	"time"
)

// pair returns both ends of a connection.
func pair() (a, b *net.TCPConn) {
	l := must(net.Listen("tcp", "localhost:0"))
	defer l.Close()
	return must(net.Dial("tcp", l.Addr().String())).(*net.TCPConn), must(l.Accept()).(*net.TCPConn)
}

func streams() {
	a, b := pair()
	large := make([]byte, 32<<20)
	check(a.SetDeadline(time.Now().Add(50 * time.Millisecond)))
	sent, err := a.Write(large)
	fmt.Println("nobody reads:", failure(0, err), failure(a.Read(large)))
	check(a.SetDeadline(time.Time{}))
	go func() {
		must((&net.Buffers{large[sent:], {1}}).WriteTo(a))
		check(a.CloseWrite())
	}()
	fmt.Println(io.Copy(io.Discard, b))
	must(b.Write([]byte("answer")))
	check(b.Close())
	fmt.Printf("half closed: %q, %v\n", must(io.ReadAll(a)), failure(a.Write(large)))

	a, b = pair()
	must(a.Write([]byte("unread")))
	must(b.Read(large[:1]))
	check(b.Close())
	fmt.Println(failure(a.Read(large)))

	a, b = pair()
	go a.Close()
	fmt.Println(failure(a.Read(large)), failure(b.Read(large)))
}

func portOf(a net.Addr) string {
	_, port, err := net.SplitHostPort(a.String())
	check(err)
	return ":" + port
}

func addresses() {
	first := must(net.Listen("tcp", "127.0.0.1:0"))
	port := portOf(first.Addr())
	fmt.Println("taken:", failure(net.Listen("tcp", "127.0.0.1"+port)), failure(net.Listen("tcp", port)))
	fmt.Println("not its own:", failure(net.Listen("tcp", "203.0.113.1:0")), failure(net.ListenPacket("udp", "203.0.113.1:0")))
	fmt.Println("another address:", failure(net.Dial("tcp", "127.0.0.2"+port)))
	second := must(net.Listen("tcp", "127.0.0.2"+port))
	check(first.Close())
	c := must(net.Dial("tcp", "127.0.0.2"+port))
	fmt.Println(must(second.Accept()).RemoteAddr().String() == c.LocalAddr().String())
	all := must(net.Listen("tcp", ":0"))
	defer all.Close()
	for _, host := range []string{"", "localhost", "0.0.0.0"} {
		fmt.Println(host, failure(net.Dial("tcp", host+portOf(all.Addr()))))
	}
	fmt.Println(failure(net.Dial("tcp", all.Addr().String())))
}

func datagrams() {
	server := must(net.ListenPacket("udp", "127.0.0.1:0"))
	client := must(net.Dial("udp", server.LocalAddr().String()))
	b := make([]byte, 4)
	for _, text := range []string{"too long", ""} {
		must(client.Write([]byte(text)))
		n, from, err := server.ReadFrom(b)
		check(err)
		must(server.WriteTo(b[:n], from))
		fmt.Printf("%q\n", b[:must(client.Read(b))])
	}
	fmt.Println(failure(client.Write(make([]byte, 1<<16))))
	fmt.Println("another address:", failure(net.ListenPacket("udp", "127.0.0.2"+portOf(server.LocalAddr()))))
	check(server.Close())
	must(client.Write(b))
	fmt.Println(failure(client.Read(b)))
}

// dials makes connections, and gives up on the rest when it has one. One that is returned works.
func dials() {
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	defer l.Close()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var all sync.WaitGroup
	for range 20 {
		all.Go(func() {
			c, err := new(net.Dialer).DialContext(ctx, "tcp", l.Addr().String())
			cancel()
			if err == nil {
				runtime.Gosched()
				must(c.Write([]byte("x")))
			}
		})
	}
	runtime.Gosched()
	for began := time.Now(); time.Since(began) < time.Millisecond; { // so that all are there at once
	}
	all.Wait()
}

func web() {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		check(http.NewResponseController(w).SetWriteDeadline(time.Now().Add(time.Minute)))
		must(w.Write(must(io.ReadAll(r.Body))))
	}))
	s.EnableHTTP2 = true
	s.StartTLS()
	defer s.Close()
	r := must(s.Client().Post(s.URL, "", bytes.NewReader(make([]byte, 2<<20))))
	fmt.Println(r.Proto, len(must(io.ReadAll(r.Body))))
}
