package stray

import (
	"archive/tar"
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSearchFindsOnlyPersistentData(t *testing.T) {
	const binary, records, messages = "ZKLG\x00\x02", "k1 5\nk2 7\n", "2026/01/02 10:11:12 listening\n"
	before, starting, loaded := time.Unix(1000, 0), time.Unix(1021, 0), time.Unix(1030, 0)
	s := Search{
		Covered: []string{"/data/"}, Ignored: []string{"/srv/index-*"},
		Since: time.Unix(1010, 0), Started: time.Unix(1020, 0), Running: time.Unix(1022, 0),
	}
	root := t.TempDir()
	var want []string
	for _, f := range []struct {
		name, content string
		at            time.Time
		data          bool
	}{
		{"/datalog/version-2/log.1", binary, loaded, true},
		{"/var/log/mysql/bin.000001", binary, loaded, true},
		{"/store/ops.log", records, starting, true},
		{"/store/wal.log", messages, loaded, true},
		{"/commits.log", "12:00:01 put k v\n", loaded, true},
		{"/var/log/kv.log", "12:00:01 put k v\n", starting, true},
		{"/tmp/kv.log", "12:00:01 put k v\n", loaded, true},
		{"/tmp/server.log", messages, loaded, false},
		{"/var/log/pg.log", "12:00:01 UTC [7] LOG:  checkpoint complete\n", loaded, false},
		{"/logs/glog.log", "I0102 12:00:01.000 7 a.go:1] elected\n", loaded, false},
		{"/store/vote", "3 n1", loaded, true},
		{"/store/pages", binary, starting, true},
		{"/tmp/kafka-logs/t-0/000.log", binary, loaded, true},
		{"/tmp/appendonly.aof", records, loaded, true},
		{"/data/wal", binary, loaded, false},
		{"/srv/index-1/a", binary, loaded, false},
		{"/store/id", binary, before, false},
		{"/store/ready", "", loaded, false},
		{"/store/server.pid", "1\n", loaded, false},
		{"/store/pages.tmp", binary, loaded, false},
		{"/conf/zoo.cfg", "a=b\n", starting, false},
		{"/logs/raft.out", messages, loaded, false},
		{"/logs/access.log", "GET /\n", loaded, false},
		{"/logs/server.log.1.gz", binary, loaded, false},
		{"/var/log/db.log", "started\n", loaded, false},
		{"/tmp/hsperfdata_root/1", binary, loaded, false},
		{"/etc/hosts", "::1 n0\n", loaded, false},
	} {
		local := filepath.Join(root, f.name)
		require.NoError(t, os.MkdirAll(filepath.Dir(local), 0o755))
		require.NoError(t, os.WriteFile(local, []byte(f.content), 0o644))
		require.NoError(t, os.Chtimes(local, f.at, f.at))
		if f.data {
			want = append(want, f.name)
		}
	}
	require.NoError(t, os.Symlink("pages", filepath.Join(root, "store/link")))
	found, err := s.InDir(root, "/")
	require.NoError(t, err)
	require.ElementsMatch(t, want, found)

	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	require.NoError(t, w.AddFS(os.DirFS(root)))
	require.NoError(t, w.Close())
	found, err = s.InArchive(&archive, "/")
	require.NoError(t, err)
	require.ElementsMatch(t, want, found)
}
