package machine

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/experimental"

	"github.com/assay-chaos/assay/harness/program/internal/wasm"
)

// Executable is a program that was compiled for this computer. Any number of clusters
// may run it at once.
type Executable struct {
	runtime wazero.Runtime
	code    wazero.CompiledModule
	memory  recycler
}

// memoryLimit is how much memory a process may have, in pages of 64 KiB: 2 GiB.
const memoryLimit = 1 << 15

// loaded are the programs that this process has compiled, by file.
var loaded = struct {
	sync.Mutex
	files map[string]*Executable
}{files: map[string]*Executable{}}

// Load compiles a program. The file must not change: a program is compiled once in a
// process, and stays in memory. What comes out of it is kept in cacheDir for the next
// process.
func Load(ctx context.Context, file, cacheDir string) (*Executable, error) {
	loaded.Lock()
	defer loaded.Unlock()
	if x := loaded.files[file]; x != nil {
		return x, nil
	}
	x, err := compile(ctx, file, cacheDir)
	if err != nil {
		return nil, fmt.Errorf("machine: load %s: %w", file, err)
	}
	loaded.files[file] = x
	return x, nil
}

func compile(ctx context.Context, file, cacheDir string) (*Executable, error) {
	code, err := wasm.AdaptFile(file, cacheDir)
	if err != nil {
		return nil, err
	}
	// wazero fails for good on a damaged file of its own, and does not say which. So each program
	// has a directory that can be thrown away.
	dir := filepath.Join(cacheDir, filepath.Base(file)+".compiled")
	_, absent := os.Stat(dir)
	x, err := compileCode(ctx, code, dir)
	if err == nil || absent != nil || ctx.Err() != nil {
		return x, err
	}
	if err := os.RemoveAll(dir); err != nil {
		return nil, err
	}
	return compileCode(ctx, code, dir)
}

func compileCode(ctx context.Context, code []byte, cacheDir string) (*Executable, error) {
	cache, err := wazero.NewCompilationCacheWithDir(cacheDir)
	if err != nil {
		return nil, err
	}
	cfg := wazero.NewRuntimeConfigCompiler().WithMemoryLimitPages(memoryLimit).WithCompilationCache(cache)
	x := &Executable{runtime: wazero.NewRuntimeWithConfig(ctx, cfg)}
	if err := export(ctx, x.runtime); err != nil {
		return nil, err
	}
	x.code, err = x.runtime.CompileModule(experimental.WithCompilationWorkers(ctx, runtime.GOMAXPROCS(0)), code)
	return x, err
}
