//go:build !wasip1

package compose

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"text/template"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/images"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// write makes a directory of files, given as names and contents, and returns the first.
func write(t testing.TB, files ...string) string {
	dir := t.TempDir()
	for i := 0; i < len(files); i += 2 {
		name := filepath.Join(dir, files[i])
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, []byte(files[i+1]), 0o644))
	}
	return filepath.Join(dir, files[0])
}

const realistic = `version: "3.9"
name: shop
x-common: &common
  restart: always
  labels: {team: db}
  logging: {driver: json-file}
  networks: {back: {aliases: [any]}}
services:
  primary:
    <<: *common
    image: db:${TAG}
    build: {context: db, args: {NPM_TOKEN: build-token}}
    container_name: db-main
    hostname: main
    entrypoint: []
    command: serve --name "a b" $$HOME
    env_file: db.env
    environment: {ALLOW_EMPTY_PASSWORD: "yes", PASSWORD_FILE: /run/secrets/key, UNSET_IN_TESTS: null}
    user: "70:70"
    working_dir: /srv
    stop_signal: SIGINT
    ports: ["15432:5432", "53:53/udp"]
    expose: ["7000-7001", 5432]
    volumes: ["data:/data/", "./conf:/etc/db:ro", "./logs:/logs"]
    secrets: [key]
    configs: [{source: motd, target: /etc/motd, uid: "70", mode: 0400}]
    healthcheck: {test: ready || exit 1}
    shm_size: 128m
    ulimits: {memlock: -1, nofile: {soft: 10, hard: 20}}
    cap_add: [cap_ipc_lock]
    devices: [/dev/fuse]
    deploy: {resources: {limits: {cpus: "0.1", memory: 64M}}}
  follower:
    <<: *common
    extends: {file: base/common.yaml, service: base}
    image: db:${TAG}
    depends_on: {primary: {condition: service_healthy}}
    volumes: [/data]
    deploy: {replicas: 2}
  admin:
    image: admin
    profiles: [tools]
    privileged: true
    env_file: absent.env
networks: {back: {}}
volumes: {data: {}}
secrets: {key: {file: key.txt}}
configs: {motd: {content: "tag ${TAG}"}}
`

func TestLoad(t *testing.T) {
	for name, spell := range map[string]func(string) string{
		"plain":        func(s string) string { return s },
		"BOM and CRLF": func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") },
	} {
		t.Run(name, func(t *testing.T) {
			file := write(t, "compose.yaml", spell(realistic), ".env", spell("TAG=7\nOTHER_SECRET=unused\n"), "db.env", spell("DB_PASSWORD=hunter2\n"),
				"base/common.yaml", spell("services:\n  base:\n    environment: {URL: 'db://u:in-url@primary'}\n    healthcheck: {test: [CMD, ping, -q]}\n"),
				"db/Dockerfile", "", "conf/a.conf", "", "key.txt", "from-file\n")
			in := func(name string) string { return filepath.Join(filepath.Dir(file), name) }
			p, err := Load(t.Context(), file, nil)
			require.NoError(t, err)
			require.Len(t, p.Services, 2)
			primary, follower := p.Services[0], p.Services[1]

			files := primary.Container.Files
			require.Len(t, files, 5)
			require.Equal(t, []string{"/etc/db", "/etc/db/a.conf"}, []string{files[0].Path, files[1].Path})
			require.Equal(t, []docker.File{
				{Path: "/logs", Mode: fs.ModeDir | 0o777},
				{Path: "/etc/motd", Mode: 0o400, ExactMode: true, UID: 70, Data: []byte("tag 7")},
				{Path: "/run/secrets/key", Mode: 0o444, ExactMode: true, Data: []byte("from-file\n"), Source: in("key.txt")},
			}, files[2:])
			require.NoDirExists(t, in("logs"))
			require.Equal(t, docker.Container{
				Entrypoint: []string{""}, Cmd: []string{"serve", "--name", "a b", "$HOME"}, User: "70:70", WorkDir: "/srv", StopSignal: "SIGINT",
				Env:   map[string]string{"ALLOW_EMPTY_PASSWORD": "yes", "PASSWORD_FILE": "/run/secrets/key", "DB_PASSWORD": "hunter2"},
				Ports: []int{5432, 7000, 7001}, DataDir: "/data", Files: files, Hostname: "main", Aliases: []string{"db-main", "any"},
				ShmSize: 128 << 20, Ulimits: map[string]docker.Ulimit{"memlock": {Soft: -1, Hard: -1}, "nofile": {Soft: 10, Hard: 20}},
				Capabilities: []string{"IPC_LOCK"}, Devices: []string{"/dev/fuse"}, CPUs: 0.1, Memory: 64 << 20,
			}, primary.Container)
			require.NoError(t, primary.Container.Validate())
			require.Equal(t, []string{"/bin/sh", "-c", "ready || exit 1"}, primary.Health)
			require.Equal(t, images.Source{Dockerfile: in("db/Dockerfile"), Context: in("db"), Args: map[string]string{"NPM_TOKEN": "build-token"}}, primary.Image)

			require.Equal(t, primary.Image, follower.Image)
			require.Equal(t, 2, follower.Count)
			require.Equal(t, []string{"primary"}, follower.After)
			require.Equal(t, []string{"ping", "-q"}, follower.Health)
			require.Equal(t, docker.Container{Env: map[string]string{"URL": "db://u:in-url@primary"}, DataDir: "/data", Aliases: []string{"follower", "any", "shop-follower-{number}"}}, follower.Container)

			require.Equal(t, []string{"build-token", "from-file", "hunter2", "in-url", "unused"}, p.Secrets)
			require.Equal(t, []string{file, in(".env"), in("base/common.yaml"), in("db/Dockerfile"), in("db.env"), in("conf/a.conf"), in("key.txt")}, p.Files)
		})
	}
}

func TestSelect(t *testing.T) {
	file := write(t, "compose.yaml", `services:
  web: {image: w, privileged: true}
  db: {image: d, profiles: [db], depends_on: [cache], volumes: ["./data:/var/db", "./wal:/wal"]}
  cache: {image: c}
`)
	p, err := Load(t.Context(), file, []string{"db"})
	require.NoError(t, err)
	require.Len(t, p.Services, 2)
	require.Equal(t, []string{"db", "cache"}, []string{p.Services[0].Name, p.Services[1].Name})
	require.Equal(t, []string{"/var/db", "/wal"}, p.Services[0].Container.DataDirs())
	_, err = Load(t.Context(), file, []string{"cach"})
	require.ErrorContains(t, err, "cache")
}

const unsupported = `services:
  a:
    build: {context: ., target: test}
    privileged: true
    pid: host
    tmpfs: [/tmp]
    volumes: ["shared:/a", "/var/run/docker.sock:/s", "./absent:/c:ro"]
    depends_on: {b: {condition: service_completed_successfully}}
    networks: {one: {ipv4_address: 192.0.2.1}}
    secrets: [vault]
  b: {image: b, network_mode: host, volumes: ["shared:/a"], security_opt: ["seccomp:unconfined"]}
  c: {image: c, volumes: ["old:/a", /b], networks: [two], devices: ["/dev/a:/dev/b"]}
  d: {image: d, scale: 2, volumes: ["own:/a"], networks: [one]}
volumes: {shared: {}, own: {}, old: {external: true}}
networks: {one: {}, two: {external: true}}
secrets: {vault: {external: true}}
`

func TestRefusesAllAtOnce(t *testing.T) {
	_, err := Load(t.Context(), write(t, "compose.yaml", unsupported), nil)
	require.Error(t, err)
	want := []string{
		"a: build.target:", "a: privileged:", "a: pid:", "a: tmpfs:", "a socket", `absent" cannot be copied`,
		"a: networks.one.ipv4_address:", "a: secrets.vault:", "b: network_mode:", `b: volumes: "shared" is shared with a`, "b: security_opt:",
		`c: volumes: "old" is external`, "c: networks.two: it is external", "c: networks.two: a run has one", "c: devices:",
		"d: volumes: the replicas would share",
	}
	for _, part := range want {
		require.ErrorContains(t, err, part)
	}
	require.Equal(t, len(want), strings.Count(err.Error(), "\n"), err)
}

// FuzzRoles checks that any text of a compose file reaches the subject file's decoder unchanged.
func FuzzRoles(f *testing.F) {
	for _, seed := range []string{"{{{x}}}", " a\r\n\tb \n", "null", "\xff", "a, b: #c", "\n", "\ta\nb"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var s Service
		s.Name, s.Container.Cmd, s.Container.Env = "db", []string{text}, map[string]string{"A": text}
		written, err := Project{Services: []Service{s}, Files: []string{"compose.yaml"}}.Roles("/", 0)
		require.NoError(t, err)
		doc, err := format.Parse("roles.yaml", written)
		require.NoError(t, err)
		role := doc.Roles[0].Value
		for _, source := range []string{role.Command.List[0], role.Env["A"]} {
			var got strings.Builder
			parsed, err := template.New("").Parse(source)
			require.NoError(t, err)
			require.NoError(t, parsed.Execute(&got, nil))
			require.Equal(t, text, got.String())
		}
	})
}
