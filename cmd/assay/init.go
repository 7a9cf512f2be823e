package main

import (
	_ "embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/examples"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/accepted"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

const initHelp = `Write a commented subject file, assay.yaml, into DIR or the current directory.
It names a Go package or the installed server, or else a registry image.
No existing file is overwritten.

Templates: %s

The template go writes a test module for a Go server into DIR, by default
assaytest. It is a separate module, so that assay's requirements do not change
the versions of the server's dependencies.`

// schemaLine makes editors complete and check the file.
const schemaLine = "# yaml-language-server: $schema=https://raw.githubusercontent.com/assay-chaos/assay/main/subject/subjectfile/assay.schema.json\n"

// The template raft describes the user's own server, so it is no runnable example.
const raftTemplate = "raft"

//go:embed raft.yaml
var raftSubject string

func templateNames() []string {
	names := []string{goTemplate, raftTemplate}
	dirs, _ := examples.Templates.ReadDir(".") // embedded
	for _, dir := range dirs {
		names = append(names, dir.Name())
	}
	slices.Sort(names)
	return names
}

func initCommand() *cobra.Command {
	var server string
	var schema bool
	c := &cobra.Command{
		Use:       "init [TEMPLATE] [DIR]",
		Short:     "write a subject file for your own system",
		Long:      fmt.Sprintf(initHelp, strings.Join(templateNames(), ", ")),
		Example:   "  assay init postgres\n  assay run -f assay.yaml --nemesis power\n  assay init go --server ./cmd/server",
		Args:      cobra.MaximumNArgs(2),
		ValidArgs: templateNames(),
		RunE: func(c *cobra.Command, args []string) error {
			out := c.OutOrStdout()
			if schema {
				_, err := io.WriteString(out, subjectfile.Schema)
				return err
			}
			if len(args) == 0 {
				return fmt.Errorf("TEMPLATE is missing; available: %s", strings.Join(templateNames(), ", "))
			}
			name, dir := args[0], strings.Join(args[1:], "")
			switch {
			case !slices.Contains(templateNames(), name):
				return textfmt.Unknown("template", name, templateNames())
			case name == goTemplate:
				return initGo(c.Context(), out, dir, server)
			case server != "":
				return errors.New("--server applies only to the template go")
			case name == raftTemplate:
				return initRaft(out, dir)
			}
			return initFrom(out, thisMachine(c.Context()), name, dir)
		},
	}
	c.Flags().StringVar(&server, "server", "", "for the template go: the `directory` of the server's main package")
	c.Flags().BoolVar(&schema, "schema", false, "print the JSON Schema of a subject file instead")
	return c
}

func initRaft(out io.Writer, dir string) error {
	if err := writeNew(out, dir, map[string]string{subjectfile.DefaultName: raftSubject}); err != nil {
		return err
	}

	run := results.CommandWith("run", "-f", filepath.Join(dir, subjectfile.DefaultName), "--nemesis", "partition,kill")
	_, err := fmt.Fprintf(out, "Next: put the server's arguments and API into that file, then: %s\n", textfmt.Command(run))
	return err
}

// initFrom copies the files of an example, and adapts its subject file to the machine.
func initFrom(out io.Writer, m machine, name, dir string) error {
	entries, err := examples.Templates.ReadDir(name)
	if err != nil {
		return err
	}
	files := map[string]string{}
	for _, e := range entries {
		data, err := examples.Templates.ReadFile(name + "/" + e.Name())
		if err != nil {
			return err
		}
		files[e.Name()] = string(data)
	}
	keepAccepted(out, dir, files)

	fitted, note := m.fit(files[subjectfile.DefaultName])
	files[subjectfile.DefaultName] = fitted
	if err := writeNew(out, dir, files); err != nil {
		return err
	}
	if note != "" {
		fmt.Fprintln(out, textfmt.Printable(note))
	}
	run := results.CommandWith("run", "-f", filepath.Join(dir, subjectfile.DefaultName), "--nemesis", "partition,kill")
	run = append(run, m.worldFlags(fitted)...)
	_, err = fmt.Fprintf(out, "Next: %s\n", textfmt.Command(run))
	return err
}

// keepAccepted takes a template's accepted failures out of its files, and prints them, if the directory has a list of its
// own. That list serves every subject there, so it must not prevent a further one.
func keepAccepted(out io.Writer, dir string, files map[string]string) {
	entries, hasEntries := files[accepted.File]
	path := filepath.Join(dir, accepted.File)
	if _, err := os.Lstat(path); !hasEntries || err != nil {
		return
	}

	delete(files, accepted.File)
	fmt.Fprintf(out, "%s exists already. To accept the server's known bugs, add to it:\n\n%s\n",
		textfmt.Printable(path), entries)
}

// writeNew writes all of the files, or none if one of them exists.
func writeNew(out io.Writer, dir string, files map[string]string) error {
	files[subjectfile.DefaultName] = schemaLine + files[subjectfile.DefaultName]
	names := slices.Sorted(maps.Keys(files))
	for _, name := range names {
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
			return fmt.Errorf("%s exists already: remove it, or name another directory after the template", filepath.Join(dir, name))
		} else if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := os.MkdirAll(filepath.Clean(dir), 0o777); err != nil {
		return err
	}
	for _, name := range names {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(files[name]), 0o666); err != nil {
			return err
		}
		fmt.Fprintln(out, "Wrote", textfmt.Printable(filepath.Join(dir, name)))
	}
	return nil
}
