package main

import (
	"fmt"
	"hash/crc32"
	"math"
	"net/http"
)

// latestEntries is how many entries the handler entries lists.
const latestEntries = 200

// entries lists the latest applied entries. Those are committed, so they must never change.
func (s *server) entries(w http.ResponseWriter, _ *http.Request) {
	const first = 2 // after the initial snapshot
	end := s.node.Status().Applied + 1
	if end <= first {
		return
	}
	entries, err := s.storage.Entries(max(first+latestEntries, end)-latestEntries, end, math.MaxUint64)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	for _, e := range entries {
		fmt.Fprintf(w, "%d term %d, checksum %08x\n", e.GetIndex(), e.GetTerm(), crc32.ChecksumIEEE(e.Data))
	}
}
