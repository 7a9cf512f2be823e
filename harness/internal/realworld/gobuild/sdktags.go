//go:build !wasip1

package gobuild

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/internal/antithesis/gosdk"
)

// sdkFlags returns the flag that enables the Antithesis SDK in a build with these flags, or nil if
// the module in dir requires no version that builds without cgo.
func sdkFlags(ctx context.Context, goCommand, dir string, env, flags []string) []string {
	cmd := exec.CommandContext(ctx, goCommand, "env", "-json", "GOMOD", "GOWORK", "GOFLAGS")
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	var e struct{ GOMOD, GOWORK, GOFLAGS string }
	if out, err := cmd.Output(); err != nil || json.Unmarshal(out, &e) != nil {
		return nil // the build reports the error
	}
	if version := gosdk.Required(e.GOMOD, e.GOWORK); version == "" || gosdk.NeedsCgo(version) {
		return nil
	}
	return []string{"-tags=" + strings.Join(gosdk.Enable(tagsOf(slices.Concat(strings.Fields(e.GOFLAGS), flags))), ",")}
}

// tagsOf returns the build tags that flags of the go command select. The last -tags counts.
func tagsOf(flags []string) []string {
	list := ""
	for i, flag := range flags {
		switch name, value, inline := strings.Cut(flag, "="); {
		case name != "-tags" && name != "--tags":
		case inline:
			list = value
		case i+1 < len(flags):
			list = flags[i+1]
		}
	}
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}
