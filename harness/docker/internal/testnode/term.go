package main

import (
	"net/http"
	"os"
	"os/signal"
	"syscall"
)

func term(_ http.ResponseWriter, r *http.Request) {
	asked := make(chan os.Signal, 1)
	signal.Notify(asked, syscall.SIGTERM)
	switch r.FormValue("how") {
	case "ignore":
		signal.Ignore(syscall.SIGTERM)
	case "panic":
		go func() {
			<-asked
			panic("close of closed channel")
		}()
	case "exit":
		go func() {
			<-asked
			os.Exit(3)
		}()
	}
}
