package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
	"unicode/utf8"
)

func (n *node) routes() *http.ServeMux {
	mux := http.NewServeMux()
	mux.Handle("GET /kv/{key}", n.onPrimary(n.serveRead))
	mux.Handle("PUT /kv/{key}", n.onPrimary(n.serveChange))
	mux.Handle("DELETE /kv/{key}", n.onPrimary(n.serveChange))
	mux.HandleFunc("GET /status", n.serveStatus)
	mux.HandleFunc("POST /admin/checkpoint", func(http.ResponseWriter, *http.Request) { n.checkpoint() })
	mux.HandleFunc("POST /admin/switchover", n.serveSwitchover)
	mux.Handle("POST /peer/switch-over", rpc(func(struct{}) (struct{}, error) {
		return struct{}{}, n.switchOver(context.Background())
	}))
	mux.Handle("POST /peer/replicate", rpc(n.receive))
	mux.Handle("POST /peer/take-over", rpc(n.takeOver))
	return mux
}

// onPrimary serves a request if this node is the primary, and otherwise redirects or refuses it.
func (n *node) onPrimary(serve func(http.ResponseWriter, *http.Request, *term) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		n.mu.Lock()
		t := n.term
		primary := n.config.Primary
		n.mu.Unlock()
		if t == nil && primary != n.id {
			http.Redirect(w, r, "http://"+n.hosts[primary]+port+r.URL.RequestURI(), http.StatusTemporaryRedirect)
			return
		}

		err := errRefused
		if t != nil {
			ctx, cancel := context.WithTimeout(r.Context(), slowTimeout)
			defer cancel()
			err = serve(w, r.WithContext(ctx), t)
		}
		if errors.Is(err, errRefused) {
			http.Error(w, err.Error(), http.StatusMisdirectedRequest)
		} else if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	}
}

func (n *node) serveRead(w http.ResponseWriter, r *http.Request, t *term) error {
	value, found, err := n.read(r.Context(), t, r.PathValue("key"))
	if err != nil {
		return err
	}
	if !found {
		w.WriteHeader(http.StatusNotFound)
	}
	w.Write(value)
	return nil
}

func (n *node) serveChange(w http.ResponseWriter, r *http.Request, t *term) error {
	key := r.PathValue("key")
	value, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxValueSize))
	if err != nil || !utf8.ValidString(key) {
		http.Error(w, "a key must be UTF-8, and a value at most 128 KiB", http.StatusBadRequest)
		return nil
	}
	return n.change(r.Context(), t, entry{Key: key, Value: value, Delete: r.Method == http.MethodDelete})
}

// serveSwitchover passes an operator's request to the primary.
func (n *node) serveSwitchover(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	primary := n.hosts[n.config.Primary]
	n.mu.Unlock()
	if err := call(r.Context(), primary, "/peer/switch-over", slowTimeout, struct{}{}, &struct{}{}); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

func (n *node) serveStatus(w http.ResponseWriter, _ *http.Request) {
	n.mu.Lock()
	c := n.config
	n.mu.Unlock()
	json.NewEncoder(w).Encode(map[string]any{"id": n.id, "primary": c.Primary, "epoch": c.Epoch, "in_sync": c.InSync})
}

// rpc serves a function to other nodes, with its argument and result as JSON.
func rpc[In, Out any](f func(In) (Out, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var in In
		if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		out, err := f(in)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		json.NewEncoder(w).Encode(out)
	}
}

var client = &http.Client{Transport: &http.Transport{}}

// call invokes a function that another node serves with rpc.
func call(ctx context.Context, host, path string, timeout time.Duration, in, out any) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+host+port+path, bytes.NewReader(body))
	if err != nil {
		return err
	}

	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s%s: %s", host, path, bytes.TrimSpace(answer))
	}
	return json.Unmarshal(answer, out)
}
