package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"strconv"
	"time"
)

// servePackets adds what shows how a link treats its packets.
func servePackets(address string) {
	conn, err := net.ListenPacket("udp4", address)
	if err != nil {
		log.Fatal(err)
	}
	received := make(chan string, 1000)
	go func() {
		for buf := make([]byte, 64); ; {
			n, _, err := conn.ReadFrom(buf)
			if err != nil {
				log.Fatal(err)
			}
			received <- string(buf[:n])
		}
	}()
	http.HandleFunc("/received", func(w http.ResponseWriter, _ *http.Request) {
		for range len(received) {
			fmt.Fprintln(w, <-received)
		}
	})
	http.HandleFunc("/send", send)
	http.HandleFunc("/timed", timed)
	http.HandleFunc("/bulk", func(w http.ResponseWriter, r *http.Request) { w.Write(make([]byte, amount(r))) })
}

func amount(r *http.Request) int {
	n, _ := strconv.Atoi(r.FormValue("n")) // none is 0
	return n
}

func send(w http.ResponseWriter, r *http.Request) {
	conn, err := net.Dial("udp4", r.FormValue("to"))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer conn.Close()
	for i := range amount(r) {
		fmt.Fprint(conn, i)
	}
}

func timed(w http.ResponseWriter, r *http.Request) {
	began := time.Now()
	resp, err := http.Get(r.FormValue("url"))
	if err == nil {
		defer resp.Body.Close()
		_, err = io.Copy(io.Discard, resp.Body)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	fmt.Fprint(w, time.Since(began).Nanoseconds())
}
