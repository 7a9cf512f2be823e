package main

import (
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	tick        = 100 * time.Millisecond // silent replicas are asked again
	patience    = 5                      // ticks until a request fails
	repairEvery = time.Second
	page        = 32 // records per repair message
)

func owners(key string) []int {
	nodes, first := make([]int, n), int(hash(key)>>8%1024)
	for i := range nodes {
		nodes[i] = (first + i) % len(hosts)
	}
	return nodes
}

const maxWrites = 64 // bug:write-slot-leaked

var writing atomic.Int64 // bug:write-slot-leaked

func write(key, value string) bool {
	if bug == "write-slot-leaked" {
		admitted := writing.Add(1)
		if admitted > maxWrites {
			writing.Add(-1)
			return false
		}
	}
	rec := record{key, time.Now().UnixNano(), value}
	if bug == "tie-keeps-first" {
		rec.stamp -= rec.stamp % 1e6 // milliseconds
	}
	_, ok := gather(owners(key), "put", rec.String(), w)
	if bug == "write-slot-leaked" && ok {
		writing.Add(-1)
	}
	return ok
}

// read returns the newest record of R replicas, once W replicas have it.
func read(key string) (record, bool) {
	answers, ok := gather(owners(key), "get", key, r)
	best, copies := absent(key), 0
	for _, a := range answers {
		if rec := parse(a); rec.newer(best) {
			best, copies = rec, 1
		} else if rec == best {
			copies++
		}
	}
	if ok && best.stamp != 0 && copies < w {
		if bug == "async-read-repair" {
			go gather(owners(key), "put", best.String(), w)
			return best, true
		}
		_, ok = gather(owners(key), "put", best.String(), w)
	}
	return best, ok
}

// gather sends a request to the nodes, and waits for the answers of need of them.
func gather(nodes []int, verb, body string, need int) (answers []string, ok bool) {
	id, in := expect()
	ticks := 0
	defer func() { forget(id, ticks == patience) }()
	silent := slices.Clone(nodes)
	for _, node := range silent {
		send(node, id, verb, body)
	}
	again := time.NewTicker(tick)
	defer again.Stop()
	if bug == "repair-waits-forever" && (verb == "sum" || verb == "push") {
		again.Stop() // repair may take long
	}
	for len(answers) < need && len(answers)+len(silent) >= need && ticks < patience {
		select {
		case a := <-in:
			i := slices.Index(silent, a.node)
			if i < 0 {
				if bug == "reply-counted-twice" && !a.failed {
					answers = append(answers, a.body)
				}
				continue
			}
			if bug == "error-as-absent" && a.failed && verb == "get" {
				a = answer{body: absent(body).String()}
			}
			if silent = slices.Delete(silent, i, i+1); !a.failed {
				answers = append(answers, a.body)
			}
		case <-again.C:
			ticks++
			for _, node := range silent {
				send(node, id, verb, body)
			}
		}
	}
	if bug == "hint-counted" && verb == "put" && len(answers) > 0 {
		return answers, true // the others will get it later
	}
	return answers, len(answers) >= need
}

// handle answers the request of a coordinator.
func handle(verb, body string) string {
	switch verb {
	case "get":
		return lookup(body).String()
	case "sum":
		node, _ := strconv.Atoi(body)
		return digest(sharedWith(node))
	}
	var recs []record // "put" or "push"
	for text := range strings.SplitSeq(body, ";") {
		recs = append(recs, parse(text))
	}
	if bug == "repair-deletes-newer" && verb == "push" {
		mergeRepair(recs)
		return ""
	}
	merge(recs)
	return ""
}

// repair keeps comparing this node's records with those of another, and sends them if they differ.
func repair(node int) {
	var since int64 // bug:repair-by-wall-clock
	for range time.Tick(repairEvery) {
		began := time.Now() // bug:repair-by-wall-clock
		theirs, ok := gather([]int{node}, "sum", strconv.Itoa(self), 1)
		recs := sharedWith(node)
		if !ok || theirs[0] == digest(recs) {
			recs = nil
		}
		if bug == "repair-by-wall-clock" {
			recs = slices.DeleteFunc(recs, func(rec record) bool { return rec.stamp < since })
		}
		slices.SortFunc(recs, func(a, b record) int { return strings.Compare(a.key, b.key) })
		for part := range slices.Chunk(recs, page) {
			var texts []string
			for _, rec := range part {
				texts = append(texts, rec.String())
			}
			if _, ok = gather([]int{node}, "push", strings.Join(texts, ";"), 1); !ok {
				break
			}
			if bug == "repair-first-page" {
				break
			}
		}
		if bug == "repair-by-wall-clock" && ok {
			since = began.Add(-repairEvery).UnixNano()
		}
	}
}

func sharedWith(node int) (recs []record) {
	mu.Lock()
	defer mu.Unlock()
	for key, rec := range data {
		if bug == "tombstone-not-repaired" && rec.value == tombstone {
			continue
		}
		if bug == "repair-wrong-owners" {
			key = "range" + strconv.Itoa(int(hash(key)%64))
		}
		if slices.Contains(owners(key), node) {
			recs = append(recs, rec)
		}
	}
	return recs
}

func digest(recs []record) string {
	var sum uint64
	for _, rec := range recs {
		sum += (hash(rec.key) | 1) * (hash(rec.value) ^ uint64(rec.stamp))
	}
	return strconv.FormatUint(sum, 36)
}
