package backend

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
	"github.com/assay-chaos/assay/harness/node"
)

// AgentImage is the name of the agents' image in [Runtime.EnsureImage]. It is the first image of a run.
const AgentImage = "agent"

// CheckImage returns an error if the fields contradict each other.
func CheckImage(img node.Image) error {
	configured := len(img.Cmd) > 0 || len(img.Env) > 0 || img.User != "" || img.WorkDir != "" || img.StopSignal != ""
	switch {
	case img.Ref != "" && len(img.Files) > 0:
		return errors.New("both Ref and Files are set: set only one of them")
	case img.Ref != "" && configured:
		return errors.New("the fields Cmd, Env, User, WorkDir and StopSignal apply only to Files: " +
			"to override those of Ref, use the Container")
	case img.Ref == "" && img.Platform != "":
		return errors.New("the field Platform is set without Ref: " +
			"an image built from Files always has the engine's platform")
	case img.Ref == "" && len(img.Files) == 0:
		return errors.New("neither Ref nor Files is set")
	case img.WorkDir != "" && !path.IsAbs(img.WorkDir):
		return fmt.Errorf("WorkDir is %q: use an absolute path", img.WorkDir)
	}
	_, err := linuxsig.ParseStop(img.StopSignal)
	return err
}

// ImageKey identifies the content of an image of files. Every start computes it, so it uses a fast hash,
// and the size and times of a Source in place of its content.
func ImageKey(img node.Image) (string, error) {
	sum := xxhash.New()
	fmt.Fprintf(sum, "%q %q %q %q %q %q\n", img.Entrypoint, img.Cmd, img.Env, img.User, img.WorkDir, img.StopSignal)
	for _, f := range byPath(img.Files) {
		fmt.Fprintf(sum, "%q %q %o %t %d %d %t %x", f.Path, f.Link, fileMode(f), IsDir(f), f.UID, f.GID, f.HardLink,
			xxhash.Sum64(f.Data))
		if fromSource(f) {
			info, err := os.Stat(f.Source)
			if err != nil {
				return "", fmt.Errorf("file %q: %w", f.Path, err)
			}
			source, _ := filepath.Abs(f.Source) // Stat has found it
			fmt.Fprintf(sum, " %q %s", source, rootfs.Stamp(info))
		}
		fmt.Fprintln(sum)
	}
	return fmt.Sprintf("%016x", sum.Sum64()), nil
}

// ImageSize returns the number of bytes in the files.
func ImageSize(img node.Image) (size int64) {
	counted := map[string]bool{}
	for _, f := range img.Files {
		size += int64(len(f.Data))
		if info, err := os.Stat(f.Source); err == nil && fromSource(f) && !counted[f.Source] {
			size, counted[f.Source] = size+info.Size(), f.HardLink
		}
	}
	return size
}

func byPath(files []node.File) []node.File {
	return slices.SortedStableFunc(slices.Values(files), func(a, b node.File) int { return strings.Compare(a.Path, b.Path) })
}
