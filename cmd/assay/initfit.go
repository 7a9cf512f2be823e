package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/images"
)

// A machine describes what is installed where init runs. The templates are written for Debian.
type machine struct {
	glob     func(pattern string) ([]string, error)
	lookPath func(program string) (string, error)
	// check returns why the image cannot be made.
	check func(images.Source) error
	// hasAccount reports whether an image of installed programs has the account.
	hasAccount func(name string) bool
	// prefersLocal reports whether this is Linux without a container engine that the user can reach.
	prefersLocal func() bool
}

func thisMachine(ctx context.Context) machine {
	check := func(s images.Source) error {
		_, err := s.Image(ctx, runtime.GOARCH)
		return err
	}
	return machine{
		glob: filepath.Glob, lookPath: exec.LookPath, check: check, hasAccount: isSystemAccount,
		prefersLocal: func() bool { return runtime.GOOS == "linux" && lacksEngine(ctx) },
	}
}

// lacksEngine uses a dry run of the cleanup, which finds the engine as a run does and changes nothing.
func lacksEngine(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_, _, err := docker.Cleanup(ctx, true)
	return errors.Is(err, docker.ErrNoEngine)
}

func isSystemAccount(name string) bool {
	account, err := user.Lookup(name)
	if err != nil {
		return false
	}
	uid, err := strconv.Atoi(account.Uid)
	return err == nil && uid < 1000
}

var (
	installedImage = regexp.MustCompile(`(?m)^ +image: (?:&\w+ )?(\{.*\})$`)
	// imageChoice matches a comment that ends with a registry image, and the installed image below it.
	imageChoice    = regexp.MustCompile(`(?m)^(?: +#.*\n)*( +)#   (image: .*)\n +(image: .*)$`)
	goPackage      = regexp.MustCompile(`(?m)^ +go: `)
	roleUser       = regexp.MustCompile(`(?m)^ +user: (\w+)$`)
	debianPostgres = regexp.MustCompile(`\{programs: \[/usr/lib/postgresql/.*\}`)
)

// useRegistry replaces a match of imageChoice.
const useRegistry = "$1# To use the server that is installed on Debian instead, replace the next line with\n" +
	"$1#   $3\n$1$2"

// fit adapts a template to the installed programs, or else selects its registry image. The note, if any,
// says why the installed programs cannot be used.
func (m machine) fit(template string) (file, note string) {
	template = strings.ReplaceAll(template, "\r\n", "\n")
	if m.find("/usr/bin/python3") == "" {
		template = strings.ReplaceAll(template, "/usr/bin/python3", "python3")
	}
	_, noGo := m.lookPath("go")
	if noGo != nil && goPackage.MatchString(template) {
		return template, "Before the first run, install Go: the file builds its server from a Go package."
	}
	file = m.fitUsers(m.fitGalera(m.fitPostgres(template)))
	err := m.checkImages(file)
	if err == nil {
		return file, ""
	}
	cause, _, _ := strings.Cut(err.Error(), "\n")
	if !imageChoice.MatchString(template) {
		return template, "Before the first run, install the server or change the file's image: " + cause
	}
	file = imageChoice.ReplaceAllString(template, useRegistry)
	return file, "The file names a registry image, which needs a container engine, because " + cause
}

// worldFlags returns the flags that a fitted file needs to run here. A registry image needs an engine in any world.
func (m machine) worldFlags(file string) []string {
	needsNoRegistry := installedImage.MatchString(file) || goPackage.MatchString(file)
	if needsNoRegistry && m.prefersLocal() {
		return []string{"--world", "local"}
	}
	return nil
}

func (m machine) checkImages(file string) error {
	for _, match := range installedImage.FindAllStringSubmatch(file, -1) {
		var source images.Source
		if err := yaml.Unmarshal([]byte(match[1]), &source); err != nil {
			return err
		}
		source.Version = "" // a placeholder for --release
		if err := m.check(source); err != nil {
			return err
		}
	}
	return nil
}

// find returns the last match of the first pattern that has any, or "".
func (m machine) find(patterns ...string) string {
	for _, pattern := range patterns {
		matches, _ := m.glob(pattern) // a bad pattern matches nothing
		if len(matches) > 0 {
			return slices.Max(matches)
		}
	}
	return ""
}

// fitPostgres names the files of a PostgreSQL server that is not Debian's.
func (m machine) fitPostgres(file string) string {
	if !debianPostgres.MatchString(file) || m.find("/usr/lib/postgresql/*/bin/postgres") != "" {
		return file
	}
	server, err := m.lookPath("postgres")
	if err != nil {
		server = m.find("/usr/pgsql-*/bin/postgres", "/usr/local/pgsql/bin/postgres")
	}
	if server == "" {
		return file
	}
	if target, err := filepath.EvalSymlinks(server); err == nil {
		server = target
	}
	bin := filepath.Dir(server)
	prefix := filepath.Dir(bin)
	catalog := m.find(prefix+"/share/postgres.bki", prefix+"/share/*/postgres.bki")
	plugin := m.find(prefix+"/lib*/plpgsql.so", prefix+"/lib*/*/plpgsql.so")
	if catalog == "" || plugin == "" {
		return file
	}
	// The version stays, so that --release is rejected and not ignored.
	image := fmt.Sprintf(`{programs: [%q, %q], paths: [%q, %q, %q], version: "{{release}}"}`,
		server, bin+"/initdb", filepath.Dir(catalog), plugin, filepath.Dir(plugin)+"/dict_snowball.so")
	return debianPostgres.ReplaceAllLiteralString(file, image)
}

// fitGalera names the directory of the replication library, in the image and in the server's configuration.
func (m machine) fitGalera(file string) string {
	const debianDir = "/usr/lib/galera"
	library := m.find(debianDir+"/libgalera_smm.so", "/usr/lib*/galera*/libgalera_smm.so")
	if library == "" {
		return file
	}
	return strings.ReplaceAll(file, debianDir, filepath.Dir(library))
}

// fitUsers replaces accounts that no package has created, as for a server that was built from source.
func (m machine) fitUsers(file string) string {
	for _, match := range roleUser.FindAllStringSubmatch(file, -1) {
		line, account := match[0], match[1]
		if !m.hasAccount(account) {
			file = strings.Replace(file, line, strings.TrimSuffix(line, account)+"nobody", 1)
		}
	}
	return file
}
