package program

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/program/internal/build"
	"github.com/assay-chaos/assay/harness/program/internal/machine"
	"github.com/assay-chaos/assay/internal/base/atomicfile"
)

// programSet has the hashes of the nodes' programs by name.
type programSet map[string]string

// hash returns [Programs.Nodes].
func (s programSet) hash() string {
	if only, ok := s[""]; ok && len(s) == 1 {
		return only
	}
	all := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(s)) {
		fmt.Fprintf(all, "%q %s\n", name, s[name])
	}
	return fmt.Sprintf("%x", all.Sum(nil))
}

func setFile(hash string) (string, error) {
	dir, err := build.CacheDir()
	return filepath.Join(dir, hash+".set.json"), err
}

// remember stores the members of a set of named programs in the cache, under the hash of the set.
func (s programSet) remember() error {
	if s.hash() == s[""] {
		return nil
	}
	file, err := setFile(s.hash())
	if err != nil {
		return err
	}
	if now := time.Now(); os.Chtimes(file, now, now) == nil {
		return nil
	}
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return atomicfile.Write(file, atomicfile.Bytes(text))
}

// recallSet returns the set that has the hash. One that the cache does not list is a single program.
func recallSet(hash string) programSet {
	var s programSet
	if file, err := setFile(hash); err == nil && build.IsHash(hash) {
		if text, err := os.ReadFile(file); err == nil && json.Unmarshal(text, &s) == nil && s.hash() == hash {
			return s
		}
	}
	return programSet{"": hash}
}

// loadCached loads programs that were built earlier; see [Config.Cached].
func loadCached(ctx context.Context, s System, p Programs, compileNodes compiler, building func(string)) (Programs, error) {
	load := func(hash string, compile compiler) (*machine.Executable, error) {
		file, err := build.Cached(hash)
		if err != nil {
			return nil, err
		}
		return loadFile(ctx, file, fmt.Sprintf("the earlier build %.12s", hash), nil, compile, building)
	}
	set := recallSet(p.Nodes)
	err := set.remember() // marks it as recently used
	if err != nil {
		return p, err
	}
	nodes := map[string]*machine.Executable{}
	for name, hash := range set {
		if nodes[name], err = load(hash, compileNodes); err != nil {
			return p, err
		}
	}
	p.nodes, p.clients = &nodes, nil
	if _, direct := s.(Direct); !direct {
		p.clients, err = load(p.Clients, machine.Load)
	}
	return p, err
}
