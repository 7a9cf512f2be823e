package main

import (
	"log"
	"net/http"
	"slices"
	"sync"
)

// A config names the primary and the replicas that have every committed entry.
type config struct {
	Version int // It increases with every change.
	Epoch   int // It increases with every promotion.
	Primary int
	InSync  []int
}

// eligible reports whether a node may become the primary.
func (c config) eligible(id int) bool {
	return slices.Contains(c.InSync, id) || bug == "stale-replica-promoted"
}

// A proposal replaces the config of the given version.
type proposal struct {
	Version int
	From    int
	Promote bool  // Begin an epoch in which From is the primary.
	InSync  []int // Otherwise, the new in-sync set.
}

type decision struct {
	Accepted bool
	Config   config
}

// The master keeps the config on the disk of node 0.
type master struct {
	mu     sync.Mutex
	config config
}

func openMaster(nodes int) *master {
	m := &master{config: config{Version: 1}}
	for id := range nodes {
		m.config.InSync = append(m.config.InSync, id)
	}
	load("config", &m.config)
	return m
}

func (m *master) register(mux *http.ServeMux) {
	mux.Handle("POST /master/config", rpc(m.current))
	mux.Handle("POST /master/propose", rpc(m.decide))
}

func (m *master) current(struct{}) (config, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.config, nil
}

func (m *master) decide(p proposal) (decision, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	old := m.config
	allowed := p.From == old.Primary
	if p.Promote {
		allowed = old.eligible(p.From)
	}
	if p.Version != old.Version || !allowed {
		return decision{Config: old}, nil
	}

	next := config{Version: old.Version + 1, Epoch: old.Epoch, Primary: p.From, InSync: p.InSync}
	if p.Promote {
		// The former primary leaves the in-sync set until it has caught up.
		next.Epoch++
		next.InSync = []int{p.From}
		for _, id := range old.InSync {
			if id != p.From && id != old.Primary {
				next.InSync = append(next.InSync, id)
			}
		}
	}
	replaceFile("config", encode(next))
	m.config = next
	log.Printf("master: %+v", next)
	return decision{Accepted: true, Config: next}, nil
}
