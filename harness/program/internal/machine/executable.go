package machine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/experimental"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/internal/cover"
	"github.com/assay-chaos/assay/harness/program/internal/evict"
	"github.com/assay-chaos/assay/harness/program/internal/layout"
	"github.com/assay-chaos/assay/harness/program/internal/wasm"
)

// Executable is a program that was compiled for this computer. Any number of clusters
// may run it at once.
type Executable struct {
	runtime  wazero.Runtime
	code     wazero.CompiledModule
	memory   recycler
	unwinder unwinder
	table    *cover.Table // nil unless the program has counters
	locator  atomic.Pointer[func(file string) string]

	asserts bool
	catalog atomic.Pointer[func() []harness.Assertion]
}

// memoryLimit is how much memory a process may have, in pages of 64 KiB: 2 GiB.
const memoryLimit = 1 << 15

// loaded are the programs that this process has compiled, by variant.
var loaded = struct {
	sync.Mutex
	files map[variant]*Executable
}{files: map[variant]*Executable{}}

// variant is the file of a program, with counters or without.
type variant struct {
	file    string
	counted bool
}

// Load compiles a program. The file must not change: a program is compiled once in a
// process, and stays in memory. What comes out of it is kept in cacheDir for the next
// process, and cacheDir is then trimmed with [evict.Trim].
func Load(ctx context.Context, file, cacheDir string) (*Executable, error) {
	return loadVariant(ctx, variant{file: file}, cacheDir)
}

// LoadCounted is like [Load], for a variant of the program that supports [Program].Meter.
func LoadCounted(ctx context.Context, file, cacheDir string) (*Executable, error) {
	return loadVariant(ctx, variant{file: file, counted: true}, cacheDir)
}

// Table describes the counters of a program from [LoadCounted]. It is nil for any other.
func (x *Executable) Table() *cover.Table { return x.table }

// SetLocator provides the results of [Executable.Locate]. Only the first call has an effect.
func (x *Executable) SetLocator(locate func(file string) string) {
	x.locator.CompareAndSwap(nil, &locate)
}

// Locate returns the absolute path of a source file that the program names, or "" if it is not known.
func (x *Executable) Locate(file string) string {
	locate := x.locator.Load()
	if locate == nil {
		return ""
	}
	return (*locate)(file)
}

func loadVariant(ctx context.Context, v variant, cacheDir string) (*Executable, error) {
	loaded.Lock()
	defer loaded.Unlock()
	if x := loaded.files[v]; x != nil {
		return x, nil
	}
	x, err := compile(ctx, v, cacheDir)
	if err != nil {
		return nil, fmt.Errorf("machine: load %s: %w", v.file, err)
	}
	// The memory of nodes is outside Go's heap, so it cannot reuse the space that loading has left free.
	debug.FreeOSMemory()
	x.unwinder.withoutSources = lazySymbols(v.file)
	loaded.files[v] = x
	_ = evict.Trim(cacheDir) // A file that cannot be removed must not fail the run.
	return x, nil
}

func (v variant) adapt(cacheDir string) ([]byte, *cover.Table, error) {
	if v.counted {
		return cover.AdaptFile(v.file, cacheDir)
	}
	code, err := wasm.AdaptFile(v.file, cacheDir)
	return code, nil, err
}

func compile(ctx context.Context, v variant, cacheDir string) (*Executable, error) {
	code, table, err := v.adapt(cacheDir)
	if err != nil {
		return nil, err
	}
	// wazero fails for good on a damaged file of its own, and does not say which. So each program
	// has a directory that can be thrown away.
	dir := filepath.Join(cacheDir, filepath.Base(v.file)+".compiled")
	_, absent := os.Stat(dir)
	x, err := compileRearranged(ctx, code, table, dir)
	if err == nil || absent != nil || ctx.Err() != nil {
		return x, err
	}
	if err := os.RemoveAll(dir); err != nil {
		return nil, err
	}
	return compileRearranged(ctx, code, table, dir)
}

// compileRearranged is compileCode, but loads newly compiled code again in a faster layout.
func compileRearranged(ctx context.Context, code []byte, table *cover.Table, cacheDir string) (*Executable, error) {
	x, err := compileCode(ctx, code, table, cacheDir)
	if err != nil {
		return nil, err
	}
	if changed, _ := layout.Rearrange(cacheDir); !changed { // the code also works in a read-only cache
		return x, nil
	}
	if err := errors.Join(x.code.Close(ctx), x.runtime.Close(ctx)); err != nil {
		return nil, err
	}
	debug.FreeOSMemory() // so that the second load does not add to the compiler's garbage
	return compileCode(ctx, code, table, cacheDir)
}

func compileCode(ctx context.Context, code []byte, table *cover.Table, cacheDir string) (*Executable, error) {
	cache, err := wazero.NewCompilationCacheWithDir(cacheDir)
	if err != nil {
		return nil, err
	}
	pages := memoryLimit + uint32(table.AreaSize()>>16)
	cfg := wazero.NewRuntimeConfigCompiler().WithMemoryLimitPages(pages).WithCompilationCache(cache)
	x := &Executable{runtime: wazero.NewRuntimeWithConfig(ctx, cfg), table: table, asserts: linksSDK(code)}
	if err := export(ctx, x.runtime); err != nil {
		return nil, err
	}
	x.code, err = x.runtime.CompileModule(experimental.WithCompilationWorkers(ctx, runtime.GOMAXPROCS(0)), code)
	return x, err
}
