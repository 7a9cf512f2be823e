package machine

import (
	"context"
	"errors"
	"fmt"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/internal/symbols"
)

// This file separates the failures of assay's own code from the crashes of a program.

// ErrOwnFailure is wrapped by the error with which a failure of assay's own code ends a simulation.
var ErrOwnFailure = errors.New("this is an error in assay, not a crash of the store: " +
	"please report it, and use --world local meanwhile")

// OwnFailure returns the error for a failure of a part of assay.
func OwnFailure(part string, details any) error {
	return fmt.Errorf("%s has failed; %w\n%v", part, ErrOwnFailure, details)
}

// isTrap reports whether an error of wazero comes from an instruction of the program, such as an access outside
// its memory. Any other is a failure of a host function or of wazero, which does not export the type of traps.
func isTrap(err error) bool {
	for ; err != nil; err = errors.Unwrap(err) {
		t := reflect.TypeOf(err)
		if t.Kind() == reflect.Pointer && path.Base(t.Elem().PkgPath()) == "wasmruntime" {
			return true
		}
	}
	return false
}

// exportPanicking adds sim.panicking() (own uint32), which the runtime calls when a panic or a fatal error begins.
// Unlike the [hostCalls], it takes no time and leaves no trail.
func exportPanicking(b wazero.HostModuleBuilder) {
	panicking := api.GoModuleFunc(func(ctx context.Context, _ api.Module, stack []uint64) {
		const depth = 32
		p := ctx.Value(processKey{}).(*process)
		stack[0] = 0

		// Without a stack there is no evidence against assay, and a crash must not be excused.
		program, err := p.x.unwinder.withoutSources()
		if err != nil {
			return
		}
		frames := belowPanic(program.Innermost(p.state(), depth))
		if aroseInAssay(frames) {
			p.ownPanic = &ownPanic{frames: frames}
			stack[0] = 1
		}
	})
	b.NewFunctionBuilder().WithGoModuleFunction(panicking, nil, []api.ValueType{api.ValueTypeI32}).Export("panicking")
}

// ownPanic is a panic or a fatal error in the code that assay has added to a program.
type ownPanic struct {
	frames []symbols.Frame // the innermost first
}

// err describes the panic, given the end of the process's log.
func (o *ownPanic) err(log []byte) error {
	var details strings.Builder
	_, message := harness.LastWords(string(log))
	details.WriteString(message)
	for _, f := range o.frames {
		fmt.Fprintf(&details, "\n\t%s (%s:%d)", f.Function, path.Base(f.File), f.Line)
	}
	return OwnFailure("the code that assay adds to a simulated program", details.String())
}

// belowPanic returns the callers of the function that has begun a panic or a fatal error.
func belowPanic(frames []symbols.Frame) []symbols.Frame {
	begins := func(f symbols.Frame) bool {
		return f.Function == "runtime.gopanic" || f.Function == "runtime.fatalthrow"
	}
	i := slices.IndexFunc(frames, begins)
	if i < 0 {
		return nil
	}
	return frames[i+1:]
}

var (
	// addedFile matches the files that package build adds to a program.
	addedFile = regexp.MustCompile(`(assay_wasip1|/assay_failpoint)\.go$`)
	// usedLibrary matches the functions of the standard packages that those files use.
	usedLibrary = regexp.MustCompile(`^(runtime|internal/[\w/]+|sync(/atomic)?|syscall|os(/signal)?|net(/netip)?|time|context)\.[^/]*$`)

	// programsAffair matches the functions whose failure is the program's, whoever has called them.
	programsAffair = regexp.MustCompile(`^(` + strings.Join([]string{
		// Memory and stack run out wherever they are needed next.
		`runtime\.(mallocgc|newstack|morestack|systemstack)`,
		// These replace package sync/atomic, and fail on a nil pointer just as it does.
		`runtime\.preemptible`,
		// This sends to the program's channels, which may be closed.
		`os/signal\.process$`,
		// These are the library's original functions, which get the program's arguments.
		`[\w/]+\.(\(\*?\w+\)\.|\w+\.)?std[A-Z]`,
	}, "|") + `)`)
)

// aroseInAssay reports whether a failure with the given stack is assay's. The standard library fails on behalf of
// its caller, so the innermost frame outside of it decides. Frames of assay further down do not matter.
func aroseInAssay(frames []symbols.Frame) bool {
	for _, f := range frames {
		switch {
		case programsAffair.MatchString(f.Function):
			return false
		case addedFile.MatchString(f.File):
			return true
		case !usedLibrary.MatchString(f.Function):
			return false
		}
	}
	return false
}
