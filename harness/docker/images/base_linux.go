package images

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/moby/sys/user"

	"github.com/assay-chaos/assay/harness/docker"
)

const (
	firstUser = 1000 // lower IDs are system accounts
	nobody    = 65534
)

// utcZone is a TZif file of version 1 with one type of local time and no transitions (RFC 8536).
var utcZone = "TZif" + strings.Repeat("\x00", 32) + "\x00\x00\x00\x01\x00\x00\x00\x04" + strings.Repeat("\x00", 6) + "UTC\x00"

// addBase adds what programs expect of any system.
func (c *collector) addBase(ctx context.Context) error {
	// Not every machine has these.
	for _, name := range []string{"/bin", "/sbin", "/lib", "/lib64", "/etc/ld.so.cache", "/usr/share/zoneinfo/UTC", "/usr/share/zoneinfo/Etc/UTC"} {
		_, _ = c.add(name)
	}
	_ = c.addTree(ctx, "/usr/lib/locale/C.utf8")
	for _, f := range []docker.File{
		{Path: "/run", Mode: fs.ModeDir | 0o755},
		{Path: "/var/run", Link: "../run"},
		{Path: "/usr/share/zoneinfo/UTC", Mode: 0o644, Data: []byte(utcZone)},
	} {
		if _, there := c.files[f.Path]; !there {
			c.files[f.Path] = f
		}
	}
	// Without these files the image has root and nobody.
	users, _ := user.ParsePasswdFile("/etc/passwd")
	homes := map[string]string{}
	for _, u := range users {
		if c.homes && c.files[path.Clean(u.Home)].Mode.IsDir() {
			homes[u.Name] = u.Home
		}
	}
	groups, _ := user.ParseGroupFile("/etc/group")
	for _, f := range []docker.File{
		{Path: "/tmp", Mode: fs.ModeDir | fs.ModeSticky | 0o777},
		{Path: "/var/tmp", Mode: fs.ModeDir | fs.ModeSticky | 0o777},
		{Path: "/etc/passwd", Mode: 0o644, Data: passwdFile(users, homes)},
		{Path: "/etc/group", Mode: 0o644, Data: groupFile(groups)},
		{Path: "/etc/nsswitch.conf", Mode: 0o644, Data: []byte("passwd: files\ngroup: files\nhosts: files dns\n")},
		{Path: "/etc/localtime", Link: "../usr/share/zoneinfo/UTC"},
	} {
		if c.files[f.Path].Link != "" && f.Mode.IsDir() {
			f.Path, _ = c.add(f.Path) // its target was added with it
		}
		c.files[f.Path] = f
	}
	return ctx.Err()
}

// passwdFile keeps only the names and IDs of system accounts. An account that homes lacks has the home /.
func passwdFile(users []user.User, homes map[string]string) []byte {
	users = slices.DeleteFunc(users, func(u user.User) bool { return u.Uid <= 0 || u.Uid >= firstUser || u.Name == "nobody" })
	var text []byte
	for _, u := range slices.Concat([]user.User{{Name: "root"}}, users, []user.User{{Name: "nobody", Uid: nobody, Gid: nobody}}) {
		text = fmt.Appendf(text, "%s:x:%d:%d::%s:/bin/sh\n", u.Name, u.Uid, u.Gid, cmp.Or(homes[u.Name], "/"))
	}
	return text
}

// groupFile keeps only the names and IDs of system groups.
func groupFile(groups []user.Group) []byte {
	groups = slices.DeleteFunc(groups, func(g user.Group) bool {
		return g.Gid <= 0 || g.Gid >= firstUser || g.Name == "nobody" || g.Name == "nogroup"
	})
	var text []byte
	for _, g := range slices.Concat([]user.Group{{Name: "root"}}, groups, []user.Group{{Name: "nogroup", Gid: nobody}, {Name: "nobody", Gid: nobody}}) {
		text = fmt.Appendf(text, "%s:x:%d:\n", g.Name, g.Gid)
	}
	return text
}
