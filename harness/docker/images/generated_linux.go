package images

import (
	"encoding/binary"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness/docker"
)

// softwareDir matches the directories in which installation scripts create files that programs need.
// Others, such as /var/lib, hold the data of this machine's own servers.
var softwareDir = regexp.MustCompile(`^/(etc|s?bin|lib|usr/(s?bin|lib|libexec|share))(/|$)`)

// sharedDir matches the directories that never belong to one piece of software.
var sharedDir = regexp.MustCompile(`^(/usr)?/[^/]+$`)

// addGenerated adds what the installation scripts of the collected packages have created. dpkg keeps no
// record of that, so it is recognized among the files that belong to no package:
//
//   - links to something in the image, such as alternatives;
//   - files that every user may read, in directories that only these packages have;
//   - the directories of system accounts below /var and /run, without their content.
//
// The sets hold the paths of the collected packages and of all others.
func (c *collector) addGenerated(ours, others map[string]bool) {
	var links []string
	for _, dir := range slices.Sorted(maps.Keys(ours)) {
		if !c.files[dir].Mode.IsDir() || !softwareDir.MatchString(dir) {
			continue
		}
		exclusive := !others[dir] && !sharedDir.MatchString(dir)
		entries, _ := os.ReadDir(dir) // it may be protected, or exist only in another version
		for _, e := range entries {
			switch name := filepath.Join(dir, e.Name()); {
			case ours[name] || others[name]:
			case e.Type() == fs.ModeSymlink:
				links = append(links, name)
			case e.Type().IsRegular() && (exclusive || e.Name() == "ca-certificates.crt") && isPublic(name):
				c.addPackaged(name)
			}
		}
	}
	for _, link := range links {
		if _, there := c.files[c.from.resolve(link)]; there {
			c.addPackaged(link)
		}
	}
	for _, parent := range []string{"/var/lib", "/var/log", "/var/cache", "/run"} {
		entries, _ := os.ReadDir(parent) // it may be missing
		for _, e := range entries {
			if info, err := e.Info(); err == nil && info.IsDir() && isWorkspace(info) {
				c.addPackaged(filepath.Join(parent, e.Name()))
			}
		}
	}
}

// isPublic reports whether every user may read a file and its directory.
func isPublic(name string) bool {
	return !slices.ContainsFunc([]string{name, filepath.Dir(name)}, func(name string) bool {
		info, err := os.Stat(name)
		return err != nil || info.Mode()&0o004 == 0
	})
}

// addBytecode adds the compiled forms of a Python source file. Without them every start of a node
// would compile its modules again.
func (c *collector) addBytecode(source string) {
	info, err := os.Stat(c.from.stored(source))
	if err != nil {
		return
	}
	dir, base := filepath.Split(strings.TrimSuffix(source, ".py"))
	compiled, _ := filepath.Glob(dir + "__pycache__/" + base + ".cpython-*.pyc") // a bad pattern matches nothing
	for _, name := range compiled {
		if code, err := os.ReadFile(name); err == nil && clearSourceTime(code, info) {
			c.files[name] = docker.File{Path: name, Mode: 0o644, Data: code}
		}
	}
}

// clearSourceTime reports whether Python bytecode was compiled from this source. If so, it sets the
// source's time in the header (PEP 552) to zero, which is the time of every file in an image.
func clearSourceTime(code []byte, source fs.FileInfo) bool {
	word := func(i int) uint32 { return binary.LittleEndian.Uint32(code[4*i:]) }
	if len(code) < 16 || word(1) != 0 || word(2) != uint32(source.ModTime().Unix()) || word(3) != uint32(source.Size()) {
		return false
	}
	clear(code[8:12])
	return true
}
