package sources

import (
	"runtime/debug"
	"strings"
)

// EmbedTag is the build tag of release binaries, which contain prebuilt programs.
const EmbedTag = "assay_embed"

// Program is what the go command was asked to build.
type Program struct {
	Package string // an import path; "" if files were named, or nothing is known
	Test    bool   // it is the package's test binary
	Tags    []string
}

// Running returns what this program was built from.
func Running() (p Program) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return p
	}
	if p.Package, p.Test = strings.CutSuffix(info.Path, ".test"); p.Package == "command-line-arguments" {
		p.Package = ""
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" {
			for tag := range strings.SplitSeq(s.Value, ",") {
				if tag != EmbedTag { // The embedded files are not among the sources.
					p.Tags = append(p.Tags, tag)
				}
			}
		}
	}
	return p
}

// Flags are those with which the go command chooses the same files again.
func (p Program) Flags() []string {
	if len(p.Tags) == 0 {
		return nil
	}
	return []string{"-tags", strings.Join(p.Tags, ",")}
}
