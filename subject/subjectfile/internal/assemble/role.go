package assemble

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/docker/go-units"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/images"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/passwords"
)

// role translates everything of a role except its readiness check.
func (a *assembler) role(name string, r *format.Role) (role cluster.Role, err error) {
	role = cluster.Role{
		Name: name, Scales: r.Scales, NoClients: r.Clients != nil && !*r.Clients, Sequential: r.Sequential,
		Bootstrap: r.Bootstrap, Retry: r.Retry, Until: map[string]docker.Stage{},
		Container: docker.Container{Ports: r.Ports, NotData: r.NotData, User: r.User, WorkDir: r.WorkDir,
			ShmSize: int64(r.ShmSize), NotSites: a.system.NotSites,
			Capabilities: r.Capabilities, Devices: r.Devices, CPUs: r.CPUs, Memory: int64(r.Memory),
			Hostname: r.Hostname, Aliases: r.Aliases, StopSignal: r.StopSignal},
	}
	for _, pattern := range a.system.NotSites {
		if err := (docker.Container{NotSites: []string{pattern}}).Validate(); err != nil {
			return role, &Error{Text: pattern, Err: err}
		}
	}
	for _, d := range r.After {
		role.After = append(role.After, d.Role)
		if until := strings.ToLower(d.Until); until != "ready" {
			role.Until[d.Role] = docker.Stage(until)
		}
	}
	if r.Job && (!r.Init.IsZero() || len(r.Variants) > 0) {
		return role, errors.New("a job runs only its command: remove init and variants")
	}
	if r.Count != nil {
		if role.Count = *r.Count; role.Count < 1 {
			return role, fmt.Errorf("the count is %d: use at least 1, or omit the role with \"%s: null\"",
				role.Count, name)
		}
	}
	if len(r.Data) > 0 {
		role.Container.DataDir = r.Data[0]
		role.Container.ExtraDataDirs = append([]string(nil), r.Data[1:]...)
	}
	for _, dir := range r.Data {
		if !path.IsAbs(dir) && (dir != "" || len(r.Data) > 1) { // a lone "" means none
			return role, &Error{Text: dir, Err: fmt.Errorf("data is %q: use an absolute path inside the node", dir)}
		}
	}
	if !r.Init.IsZero() && role.Container.DataDir == "" {
		return role, errors.New("init needs a data directory, because all else that it writes is discarded: " +
			"add the key data")
	}
	if role.Software, err = a.software(&r.Image, &r.Go); err != nil {
		return role, err
	}
	if len(r.Image.Programs)+len(r.Image.Packages) > 0 && r.Command.IsZero() && r.Entrypoint.IsZero() {
		return role, errors.New("an image of installed programs has no default command: add one")
	}
	if r.Upgrade != nil {
		next, err := a.software(&r.Upgrade.Image, &r.Upgrade.Go)
		if err != nil {
			return role, err
		}
		if role.Upgrade = &next; reflect.ValueOf(next).IsZero() {
			role.Upgrade = new(role.Software) // only the command changes
		}
	}
	if role.Container.Ulimits, err = ulimits(r.Ulimits); err != nil {
		return role, err
	}
	files, err := a.files(r.Files)
	role.Configure = func(c *docker.Container, node int, nodes driver.Cluster) error {
		return a.configure(c, r, files, scope{nodes: nodes, node: node, target: node})
	}
	return role, err
}

func (a *assembler) software(image *format.Image, code *format.Go) (s cluster.Software, err error) {
	defer a.noteUses(&a.inSoftware)()
	if err := cmp.Or(a.expandOptions(reflect.ValueOf(image)), a.expandOptions(reflect.ValueOf(code))); err != nil {
		return s, err
	}
	s.Image = images.Source{Ref: image.Ref, Platform: image.Platform, Dir: image.Dir, Archive: image.Archive,
		Dockerfile: image.Dockerfile,
		Context:    image.Context, Args: image.Args, Programs: slices.Clone(image.Programs), Paths: image.Paths,
		Packages: image.Packages, Version: image.Version}
	local := []*string{&s.Image.Dir, &s.Image.Archive}
	if image.Dockerfile != "" {
		b, err := a.host.Build(image.Dockerfile, image.Context)
		if a.postpone(err) != nil {
			return s, err
		}
		s.Image.Dockerfile, s.Image.Context = cmp.Or(b.Dockerfile, image.Dockerfile), b.Context
		a.texts = append(a.texts, b.Text)
	}
	for i, name := range s.Image.Programs {
		if isRelative(name) {
			local = append(local, &s.Image.Programs[i])
		}
	}
	if code.Package != "" {
		s.Program = program.Program{
			Package: code.Package, Dir: cmp.Or(code.Dir, "."), Tags: code.Tags, Flags: code.Flags,
			Versions: code.Versions,
		}
		for _, f := range code.Fixes {
			if f.Module == "" {
				return s, errors.New("a fix under go needs the key module")
			}
			fix := program.Fix{Module: f.Module, Build: f.Build, Skip: f.Skip, Add: f.Add}
			s.Program.Fixes = append(s.Program.Fixes, fix)
		}
		// A directory is built in its own module, which need not be that of the subject file.
		if filepath.IsAbs(code.Package) {
			s.Program.Package, s.Program.Dir = ".", code.Package
		} else if isRelative(code.Package) {
			s.Program.Package, s.Program.Dir = ".", filepath.Join(s.Program.Dir, code.Package)
		} else if code.Dir == "" && strings.HasPrefix(code.Package, sources.Module+"/") {
			s.Program.Dir = "" // outside a module, it is built from the running program's sources
		}
		local = append(local, &s.Program.Dir)
	}
	for _, p := range local {
		if *p == "" {
			continue
		}
		found, err := a.host.Locate(*p)
		if a.postpone(err) != nil {
			return s, err
		}
		*p = cmp.Or(found, *p)
	}
	return s, nil
}

func isRelative(name string) bool {
	first, _, _ := strings.Cut(filepath.ToSlash(name), "/")
	return first == "." || first == ".."
}

func ulimits(given map[string]string) (map[string]docker.Ulimit, error) {
	all := map[string]docker.Ulimit{}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		u, err := units.ParseUlimit(name + "=" + given[name])
		if err != nil {
			return nil, &Error{Text: name, Err: fmt.Errorf("the ulimit %s: %w", name, err)}
		}
		all[name] = docker.Ulimit{Soft: u.Soft, Hard: u.Hard}
	}
	return all, nil
}

// file is a file of a role. Its data is a template if expand is set.
type file struct {
	docker.File
	expand bool
}

func (a *assembler) files(given map[string]format.Content) (all []file, err error) {
	for _, name := range slices.Sorted(maps.Keys(given)) {
		files, err := a.filesAt(name, given[name])
		if err != nil {
			return nil, &Error{Text: name, Err: fmt.Errorf("the file %s: %w", name, err)}
		}
		all = append(all, files...)
	}
	return all, nil
}

// filesAt returns one file, or the files of a directory.
func (a *assembler) filesAt(name string, c format.Content) (all []file, err error) {
	mode, modeErr := strconv.ParseUint(strings.TrimPrefix(cmp.Or(c.Mode, "0"), "0o"), 8, 9)
	user, group, _ := strings.Cut(cmp.Or(c.Owner, "0"), ":")
	uid, uidErr := strconv.ParseUint(user, 10, 31)
	gid, gidErr := strconv.ParseUint(cmp.Or(group, "0"), 10, 31)
	owned := docker.File{Path: path.Clean(name), Mode: fs.FileMode(mode), UID: int(uid), GID: int(gid)}
	switch {
	case !path.IsAbs(name):
		return nil, errors.New("use an absolute path inside the node")
	case modeErr != nil:
		return nil, fmt.Errorf("the mode is %q: use octal permissions such as 644", c.Mode)
	case uidErr != nil || gidErr != nil:
		return nil, fmt.Errorf("the owner is %q: use numbers, such as 999:999", c.Owner)
	case c.From != "" && c.Text != "":
		return nil, errors.New("it has both text and from: keep one")
	case (c.Link != "" || c.Directory) && c.From+c.Text != "" || c.Link != "" && c.Directory:
		return nil, errors.New("it needs only one of text, from, link and directory")
	case c.Link != "":
		owned.Link = c.Link
		return []file{{File: owned}}, nil
	case c.Directory:
		owned.Mode |= fs.ModeDir
		return []file{{File: owned}}, nil
	case isRelative(c.Text) && !strings.ContainsAny(c.Text, " \n"):
		return nil, fmt.Errorf("its content would be the text %q: to copy that file, write {from: %s}", c.Text, c.Text)
	}
	add := func(name string, data []byte, executable bool) {
		implied := fs.FileMode(0o644)
		if executable || bytes.HasPrefix(data, []byte("#!")) {
			implied = 0o755
		}
		all = append(all, file{
			docker.File{Path: name, Data: data, Mode: cmp.Or(owned.Mode, implied), UID: owned.UID, GID: owned.GID},
			c.From == "" || c.Template,
		})
	}
	if c.From == "" {
		add(path.Clean(name), []byte(c.Text), false)
		return all, nil
	}
	from, err := a.expand(c.From, scope{})
	if err != nil {
		return nil, err
	}
	root, err := a.host.Locate(from)
	if err != nil {
		return nil, a.postpone(err)
	}
	read := a.host.Read
	if c.Private {
		read = os.ReadFile
	}
	var size int64
	var walk func(source, name string, depth int) error
	walk = func(source, name string, depth int) error {
		info, err := os.Stat(source)
		switch err := cmp.Or(err, a.host.Budget.Spend(setupSteps)); {
		case err != nil:
			return err
		case info.Mode().IsRegular():
			if size += info.Size(); size > maxCopied {
				return errors.New("it has more than 1 GiB: put large files into the image")
			}
			data, err := read(source)
			add(name, data, info.Mode()&0o100 != 0)
			return err
		case !info.IsDir() || depth > maxDepth:
			return fmt.Errorf("%s is not a regular file, or is part of a loop of links", source)
		}
		entries, err := os.ReadDir(source)
		for i := 0; i < len(entries) && err == nil; i++ {
			err = walk(filepath.Join(source, entries[i].Name()), path.Join(name, entries[i].Name()), depth+1)
		}
		return err
	}
	return all, walk(root, path.Clean(name), 0)
}

// maxDepth bounds the nesting of a copied directory.
const maxDepth = 32

// configure expands the templates of a role for one node.
func (a *assembler) configure(c *docker.Container, r *format.Role, files []file, s scope) (err error) {
	steps := setupSteps + len(files) + len(r.Variants) + len(r.Aliases) + len(r.After)
	if err := a.host.Budget.Spend(steps); err != nil {
		return err
	}
	if err := a.configureStarts(c, r, s); err != nil {
		return err
	}
	if c.Init, err = a.words(r.Init, s); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(r.Variants)) {
		if name == harness.Upgraded || name == normalStart {
			return &Error{Text: name, Err: fmt.Errorf("the variant name %s is reserved", name)}
		}
		if c.Variants[name], err = a.variant(r.Variants[name], c.Cmd, s); err != nil {
			return err
		}
	}
	if r.Upgrade != nil {
		if c.Variants[harness.Upgraded], err = a.variant(r.Upgrade.Variant, c.Cmd, s); err != nil {
			return err
		}
	}
	for _, f := range files {
		if f.expand {
			text, err := a.expand(string(f.Data), s)
			if err != nil {
				return fmt.Errorf("the file %s: %w", f.Path, err)
			}
			f.Data = []byte(text)
		}
		c.Files = append(c.Files, f.File)
	}
	return nil
}

// configureStarts sets the command of a node. That of its first start becomes a variant if it differs.
func (a *assembler) configureStarts(c *docker.Container, r *format.Role, s scope) error {
	if r.Bootstrap || a.system.Membership != nil {
		s.start = new(start)
	}
	given := format.Variant{Entrypoint: r.Entrypoint, Command: r.Command, Env: r.Env}
	base, err := a.variant(given, nil, s)
	c.Entrypoint = base.Entrypoint
	c.Cmd = base.Cmd
	c.Env = base.Env
	c.Variants = map[string]docker.Variant{}
	if err != nil || s.start == nil {
		return err
	}

	s.start.bootstrapping = s.index(s.node) == 0
	s.start.joining = s.nodes[s.node].Spare || (r.Bootstrap && !s.start.bootstrapping)
	first, err := a.variant(given, nil, s)
	if err != nil || reflect.DeepEqual(first, base) {
		return err
	}
	if _, declared := r.Variants[harness.FirstStart]; declared {
		return errors.New("use either the variant first, or joining and bootstrapping")
	}
	c.Variants[harness.FirstStart] = first
	return nil
}

func (a *assembler) variant(v format.Variant, command []string, s scope) (out docker.Variant, err error) {
	var errs [4]error
	var args []string
	out.Entrypoint, errs[0] = a.words(v.Entrypoint, s)
	out.Cmd, errs[1] = a.words(v.Command, s)
	out.Env, errs[2] = a.expandMap(v.Env, s)
	if args, errs[3] = a.words(v.Args, s); len(args) > 0 {
		if out.Cmd != nil {
			command = out.Cmd
		}
		out.Cmd = slices.Concat(command, args)
	}
	return out, cmp.Or(errs[:]...)
}

// collectTexts adds what the role's nodes are started with to the texts.
func (a *assembler) collectTexts(r *cluster.Role, nodes driver.Cluster) error {
	for _, node := range nodes.InRole(r.Name) {
		var c docker.Container
		if err := r.Configure(&c, node, nodes); err != nil {
			return err
		}
		starts := append(slices.Collect(maps.Values(c.Variants)),
			docker.Variant{Entrypoint: c.Entrypoint, Cmd: c.Cmd, Env: c.Env}, docker.Variant{Cmd: c.Init})
		for _, v := range starts {
			a.texts = append(a.texts, strings.Join(slices.Concat(v.Entrypoint, v.Cmd), " "))
			for name, value := range v.Env {
				a.texts = append(a.texts, name+"="+value)
			}
		}
		for _, f := range c.Files {
			if !bytes.ContainsRune(f.Data, 0) {
				a.texts = append(a.texts, passwords.Searchable(f.Path, string(f.Data))...)
			}
		}
	}
	return nil
}
