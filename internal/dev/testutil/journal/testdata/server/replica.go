package main

import (
	"bufio"
	"fmt"
	"log"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

// Node 0 is the primary, and stores each value as "VALUE@VERSION". The others forward requests to it, and poll it
// with "changes @VERSION". "local KEY" reads a node's own replica.

// cursor is the key under which a follower stores the latest version that it has.
const cursor = "cursor"

var mu sync.Mutex // for the values of a follower

// replicate returns the handler of a node.
func replicate(node, primary string) func([]string) (string, error) {
	if node == "0" {
		return lead
	}
	go follow(primary)
	return func(words []string) (string, error) {
		if words[0] != "local" {
			return call(primary, words...)
		}
		mu.Lock()
		defer mu.Unlock()
		return valueOf(words[1]), nil
	}
}

func valueOf(key string) string {
	value, _, _ := strings.Cut(values[key], "@")
	return value
}

func versionIn(stored string) (version int) {
	_, text, _ := strings.Cut(stored, "@")
	fmt.Sscan(text, &version)
	return version
}

func lead(words []string) (string, error) {
	latest := 0
	for _, stored := range values {
		latest = max(latest, versionIn(stored))
	}
	switch {
	case words[0] == "local":
		return valueOf(words[1]), nil
	case words[0] == "changes":
		reply := fmt.Sprint("@", latest)
		for _, key := range slices.Sorted(maps.Keys(values)) {
			if versionIn(values[key]) > versionIn(words[1]) {
				reply += " " + key + " " + values[key]
			}
		}
		return reply, nil
	case len(words) == 2:
		put(words[0], fmt.Sprint(words[1], "@", latest+1))
	}
	return valueOf(words[0]), nil
}

func follow(primary string) {
	for contact := time.Now(); ; time.Sleep(250 * time.Millisecond) {
		reply, err := call(primary, "changes", fmt.Sprint("@", versionIn(values[cursor])))
		if err == nil {
			contact = time.Now()
		}
		if bug == "exits-alone" && time.Since(contact) > 2*time.Second {
			log.Fatal("no leader")
		}
		if words := strings.Fields(reply); err == nil && len(words) > 1 {
			apply(words[0], words[1:])
		}
	}
}

func apply(version string, pairs []string) {
	mu.Lock()
	defer mu.Unlock()
	if bug == "advances-cursor-first" {
		put(cursor, version)
	}
	for pair := range slices.Chunk(pairs, 2) {
		put(pair[0], pair[1])
	}
	put(cursor, version)
}

func call(addr string, words ...string) (string, error) {
	const timeout = 200 * time.Millisecond
	conn, err := net.DialTimeout("tcp", addr, timeout)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(timeout))
	fmt.Fprintln(conn, strings.Join(words, " "))
	line, err := bufio.NewReader(conn).ReadString('\n')
	return strings.TrimSpace(line), err
}
