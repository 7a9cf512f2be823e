package images

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/moby/sys/user"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
)

// elfFile makes a file with a dynamic section. A string with "/" is a search path of the given kind.
func elfFile(machine elf.Machine, kind elf.DynTag, names ...string) string {
	table, dynamic := "\x00", []elf.Dyn64{}
	for _, name := range names {
		tag := elf.DT_NEEDED
		if strings.Contains(name, "/") {
			tag = kind
		}
		dynamic = append(dynamic, elf.Dyn64{Tag: int64(tag), Val: uint64(len(table))})
		table += name + "\x00"
	}
	const start = 4 * 64 // after the header and three sections
	size := uint64(16 * len(dynamic))
	var out bytes.Buffer
	for _, part := range []any{
		elf.Header64{Ident: [16]byte{0x7f, 'E', 'L', 'F', 2, 1, 1}, Type: 3, Machine: uint16(machine), Version: 1, Shoff: 64, Shentsize: 64, Shnum: 3},
		[]elf.Section64{{}, {Type: uint32(elf.SHT_DYNAMIC), Off: start, Size: size, Link: 2}, {Type: uint32(elf.SHT_STRTAB), Off: start + size, Size: uint64(len(table))}},
		dynamic, []byte(table),
	} {
		binary.Write(&out, binary.LittleEndian, part)
	}
	return out.String()
}

func dynamic(names ...string) string { return elfFile(elf.EM_X86_64, elf.DT_RUNPATH, names...) }

func TestInstalled(t *testing.T) {
	dir, err := filepath.EvalSymlinks(write(t,
		"v9/bin/db=#!/bin/sh", "v15/bin/db="+elfFile(elf.EM_X86_64, elf.DT_RPATH, "$ORIGIN/../../arm:$ORIGIN/../../lib", "liba.so"),
		"arm/liba.so="+elfFile(elf.EM_AARCH64, 0), "lib/liba.so.1="+dynamic("libinherited.so"), "lib/libinherited.so="+dynamic(), "lib/libunused.so="+dynamic(),
		"plugins/p.so="+dynamic("${ORIGIN}/../lib", "libp.so", "libabsent.so"), "lib/libp.so="+dynamic(), "share/data=",
		"script=#!/usr/bin/env -S A=b tool -x\n", "tools/tool="+dynamic()))
	require.NoError(t, err)
	for link, target := range map[string]string{"lib/liba.so": "liba.so.1", "plugins/data": "../share", "plugins/up": "..", "plugins/dangling": "none", "plugins/secret": "/etc/shadow"} {
		require.NoError(t, os.Symlink(target, filepath.Join(dir, link)))
	}
	t.Setenv("PATH", dir+"/tools")
	image, err := Source{Programs: []string{dir + "/v*/bin/*", dir + "/script"}, Paths: []string{dir + "/plug*"}}.Image(t.Context(), runtime.GOARCH)
	require.NoError(t, err)

	var own []string
	files := map[string]docker.File{}
	for _, f := range image.Files {
		if name, inside := strings.CutPrefix(f.Path, dir+"/"); inside && !f.Mode.IsDir() {
			own = append(own, name)
		}
		files[f.Path] = f
	}
	require.Equal(t, []string{
		"lib/liba.so", "lib/liba.so.1", "lib/libinherited.so", "lib/libp.so", "plugins/dangling", "plugins/data", "plugins/p.so",
		"plugins/secret", "plugins/up", "script", "share/data", "tools/tool", "v15/bin/db", "v9/bin/db",
	}, own)
	require.True(t, strings.HasPrefix(image.Env["PATH"], dir+"/v15/bin:"+dir+"/v9/bin:"+dir+":"+dir+"/tools:"), image.Env["PATH"])
	require.Equal(t, "liba.so.1", files[dir+"/lib/liba.so"].Link)
	require.NotContains(t, files, "/etc/shadow")
	require.Equal(t, os.ModeDir|os.ModeSticky|0o777, files["/tmp"].Mode)
	shell, err := filepath.EvalSymlinks("/bin/sh")
	require.NoError(t, err)
	require.Equal(t, shell, files[shell].Source)
}

func TestInstalledErrors(t *testing.T) {
	dir := write(t, "broken="+dynamic("libabsent.so"), "crlf=#!/bin/sh\r\n")
	for want, s := range map[string]Source{
		`program "no-such-b" is not installed`: {Programs: []string{"no-such-a", "no-such-b"}},
		"not an executable file":               {Programs: []string{dir}},
		`library "libabsent.so"`:               {Programs: []string{dir + "/broken"}},
		`interpreter "/bin/sh\r"`:              {Programs: []string{dir + "/crlf"}},
		"none*: no file matches":               {Programs: []string{"/bin/sh"}, Paths: []string{dir + "/none*"}},
		"never copied":                         {Programs: []string{"/bin/sh"}, Paths: []string{"/proc"}},
	} {
		_, err := s.Image(t.Context(), runtime.GOARCH)
		require.ErrorContains(t, err, want)
	}
	_, err := Source{Programs: []string{"sh"}}.Image(t.Context(), "other")
	require.ErrorContains(t, err, "the engine runs other")
}

func TestAccounts(t *testing.T) {
	require.Equal(t, "root:x:0:0::/:/bin/sh\ndb:x:101:104::/:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n", string(passwdFile([]user.User{
		{Name: "root", Pass: "hash"}, {Name: "db", Pass: "hash", Uid: 101, Gid: 104, Gecos: "Name"}, {Name: "person", Uid: 1000},
	}, nil)))
}

func FuzzProgram(f *testing.F) {
	for _, seed := range []string{"#! /usr/bin/env -S a b\n", "include a/*.conf b\n/lib # c\n", dynamic("$ORIGIN/a", "b")} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		interpreter, viaEnv := shebang(data)
		require.NotContains(t, interpreter+viaEnv, "\n")
		for _, entry := range parseLinkerConfig(string(data)) {
			require.True(t, entry.include || filepath.IsAbs(entry.path))
		}
		if readObject(bytes.NewReader(data)) != nil {
			require.True(t, bytes.HasPrefix(data, []byte(elf.ELFMAG)))
		}
	})
}

func TestPatternWithAlternatives(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(dir+"/mariadb", 0o755))
	matches, err := overlay(nil).glob(dir + "/{mysql,mariadb}")
	require.NoError(t, err)
	require.Equal(t, []string{dir + "/mariadb"}, matches)

	matches, err = overlay{dir + "/mysql": "stored"}.glob(dir + "/{mysql,mariadb}")
	require.NoError(t, err)
	require.Equal(t, []string{dir + "/mysql"}, matches, "two versions are not mixed")
}

func FuzzAlternatives(f *testing.F) {
	f.Add("/usr/share/{mysql,mariadb}/*")
	f.Fuzz(func(t *testing.T, pattern string) {
		all := alternatives(pattern)
		require.Equal(t, pattern, all[0])
		for _, expanded := range all[1:] {
			require.Less(t, len(expanded), len(pattern))
		}
	})
}
