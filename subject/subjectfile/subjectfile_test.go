package subjectfile

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// write creates files, given as pairs of a name and a content, and returns the path of the first.
func write(t *testing.T, files ...string) string {
	dir := t.TempDir()
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(dir, files[i])
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(files[i+1]), 0o644))
	}
	return filepath.Join(dir, files[0])
}

// containers returns how the nodes of a setting are started. Node i has the address 10.0.0.i.
func containers(t *testing.T, s *subject.Subject, setting string, nodes int) (all []docker.Container) {
	set, err := s.Setting(setting)
	require.NoError(t, err)
	peers := make([]docker.Peer, nodes)
	for i := range peers {
		peers[i] = docker.Peer{Node: i, Addr: netip.AddrFrom4([4]byte{10, 0, 0, byte(i)})}
	}
	for i := range peers {
		all = append(all, set.System.(docker.System).Container(i, peers))
	}
	return all
}

const twoRoles = `name: cache
driver:
  redis: {topology: replicas}
vars: {fsync: always}
x-base: &base
  image: redis:7
  env: {ZONE: a, DEBUG: off}
roles:
  data:
    <<: *base
    count: 2
    scales: true
    sequential: true
    command: redis-server --appendfsync {{fsync}} --save '' {{if index}}--replicaof {{ip "data"}} 6379{{end}}
    data: /data
    shm-size: 128MB
    ulimits: {nofile: "1024:2048"}
    variants:
      first: {args: "{{if eq index 0}}--new{{end}}"}
    upgrade: {image: "redis:8"}
  watch:
    <<: *base
    clients: false
    after: data
    ports: 26379
    command: [monitor, "{{name}}", "{{if index}}omitted{{end}}", '{{each "data" "," "{name}={ip}"}}']
    files:
      /etc/watch.conf: |
        id {{node}}
promises: [recovers, {claim: no-lost-write, except: [power, partition]}]
start-timeout: 30s
settings:
  small:
    vars: {fsync: "no"}
    roles:
      data: {count: 1, env: {DEBUG: null, MORE: x}}
      watch: null
  default:
`

func TestRolesAndSettings(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", twoRoles))
	assert.Equal(t, []string{"small", "default"}, s.Names())
	assert.Equal(t, []string{"docker", "local"}, experiment.Worlds(s))
	set := s.Settings[1]
	assert.Equal(t, 3, set.Nodes)
	assert.Equal(t, 30*time.Second, set.StartTimeout)
	assert.Equal(t, []subject.Promise{{Claim: "recovers"}, {Claim: "no-lost-write", Except: "power,partition"}}, set.Promises)

	c := containers(t, s, "default", 3)
	assert.Equal(t, []string{"redis-server", "--appendfsync", "always", "--save", ""}, c[0].Cmd)
	assert.Equal(t, append(c[0].Cmd, "--replicaof", "10.0.0.0", "6379"), c[1].Cmd)
	assert.Equal(t, append(c[0].Cmd, "--new"), c[0].Variants[harness.FirstStart].Cmd)
	assert.Nil(t, c[1].Variants[harness.FirstStart].Cmd)
	assert.Equal(t, []string{"monitor", "watch", "data0=10.0.0.0,data1=10.0.0.1"}, c[2].Cmd)
	assert.Equal(t, [][]int{nil, {0}, {0, 1}}, [][]int{c[0].After, c[1].After, c[2].After})
	assert.Equal(t, [][]int{{6379}, {26379}}, [][]int{c[1].Ports, c[2].Ports})
	assert.Equal(t, []docker.File{{Path: "/etc/watch.conf", Mode: 0o644, Data: []byte("id 2\n")}}, c[2].Files)
	assert.Equal(t, int64(128<<20), c[0].ShmSize)
	assert.Equal(t, docker.Ulimit{Soft: 1024, Hard: 2048}, c[0].Ulimits["nofile"])
	next, err := set.System.(docker.ImageSet).NamedImage(t.Context(), "amd64", c[0].Variants[harness.Upgraded].Image)
	require.NoError(t, err)
	assert.Equal(t, "redis:8", next.Ref)

	roles, err := harness.RolesOf(set.System, 5)
	require.NoError(t, err)
	assert.Equal(t, []harness.Role{{Name: "data", Nodes: []int{0, 1, 2, 3}}, {Name: "watch", Nodes: []int{4}, NoClients: true}}, roles)
	_, err = harness.RolesOf(set.System, 1)
	assert.ErrorContains(t, err, "at least 2 nodes")

	require.Equal(t, 1, s.Settings[0].Nodes)
	small := containers(t, s, "small", 1)[0]
	assert.Equal(t, "no", small.Cmd[2])
	assert.Equal(t, map[string]string{"ZONE": "a", "MORE": "x"}, small.Env)
	assert.Equal(t, map[string]string{"ZONE": "a", "DEBUG": "off"}, c[0].Env, "a setting changes no other")
}

// A claim that is assumed decides a run, even under faults for which it is not promised.
func TestClaimed(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", `driver: postgres
roles: {db: {image: x}}
promises: [recovers, {claim: no-lost-write, except: power}]
claimed: [no-lost-write, serializable]`))
	spec := experiment.Default(s, experiment.Docker)
	spec.Setting, spec.Nodes, spec.Nemesis = "default", 1, "power"
	assert.ElementsMatch(t, []checkers.Claim{"recovers", "no-lost-write", "serializable", "strict-serializable"}, spec.Claimed())
	assert.Equal(t, []checkers.Claim{"strict-serializable"}, spec.Informational())
	spec.Promised = true
	assert.Equal(t, []checkers.Claim{"recovers"}, spec.Claimed())
}

func TestEncodings(t *testing.T) {
	want := containers(t, Must(t, write(t, "assay.yaml", twoRoles)), "default", 3)
	crlf := strings.ReplaceAll(twoRoles, "\n", "\r\n")
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(crlf)
	require.NoError(t, err)
	for name, text := range map[string]string{"BOM": "\uFEFF" + twoRoles, "CRLF": crlf, "UTF-16": wide, "markers": "---\n" + twoRoles + "---\n"} {
		assert.Equal(t, want, containers(t, Must(t, write(t, "assay.yaml", text)), "default", 3), name)
	}
}

func TestErrors(t *testing.T) {
	const head = "driver: redis\nroles:\n  db:\n    image: redis\n" // four lines
	for text, want := range map[string]string{
		"":                                    ": the file is empty",
		"version: 2\nother: 1":                ":1: the file has version 2",
		"services: {db: {image: x}}":          ":1: this is a compose file",
		"roles: {db: {image: x}}":             ": there is no driver",
		"driver: redis":                       ": there are no nodes",
		"driver: postgress":                   `:1: unknown driver "postgress": did you mean postgres?`,
		"driver: {postgres: {isolaton: x}}":   `:1: unknown key "isolaton" in postgres: did you mean isolation?`,
		"driver: {mysql: {isolation: chaos}}": `:1: unknown isolation "chaos"`,
		"a: &a [*a]\nroles: *a":               ":1: ",
		head + "log-never: ['(a']":            `:5: log pattern "(a": error parsing regexp`,
		head + "log-expect: ['a|']":           `:5: log pattern "a|": it matches every line`,
		head + "invariants: {x: {every: 1s}}": ":5: the invariant x needs facts",
		head + "invariants: {x: {facts: {query: a, on: all}}}": ":5: the facts of an invariant are read on every node",
		head + "invariants: {x: {facts: a, roles: [bd]}}":      `:5: invariant x: unknown role "bd"`,
		head + "    comand: x":                                 `:5: unknown key "comand" in db: did you mean command?`,
		head + "    environment: {}":                           `:5: unknown key "environment" in db: did you mean env?`,
		head + "    image: other":                              `:5: the key "image" is already at line 4`,
		head + "    count: three":                              `:5: count is "three": use a whole number`,
		head + "    count: 0":                                  ":3: role db: the count is 0",
		head + "    count: 999999999":                          ":3: role db: the count is 999999999",
		head + "    after: db":                                 ":3: role db: the start order has a cycle",
		head + "    after: bd":                                 `:3: role db: unknown role "bd"`,
		head + "    clients: false":                            ": no role of",
		head + "    go: example.org/x":                         ":3: role db: it has both an image and a Go package",
		head + "    data: [/data, wal]":                        `data is "wal": use an absolute path`,
		head + "    data: data":                                `:5: role db: data is "data": use an absolute path`,
		head + "    command: a | b":                            ":5: role db: the command has a shell operator",
		head + "    command: a {{nmae}}":                       `:5: role db: in a template: unknown variable "nmae": did you mean name?`,
		head + "    command: a {{.Name}}":                      ":5: role db: in a template: write {{name}} without a dot",
		head + "    command: {{name}}":                         ":5: command must be a single value; put a value in quotes",
		head + `    command: a {{env "NO_SUCH"}}`:              ":5: role db: in a template: the environment variable NO_SUCH is not set",
		head + "    files: {/a: ./a.conf}":                     ":5: role db: the file /a: its content would be the text",
		head + "    files: {/a: {from: b}}":                    "b does not exist",
		head + "    ready: {stop: true}":                       ":5: only an action can stop or start a node",
		head + "\tcount: 2":                                    "indent with spaces, not tabs",
		head + "start-timeout: 30":                             `:5: start-timeout is "30": use a duration with a unit`,
		head + "promises: [linearisable]":                      `:5: unknown claim "linearisable": did you mean linearizable?`,
		head + "workload: regster":                             `:5: unknown workload of the driver redis "regster"`,
		head + "workload: watch":                               ":5: the driver redis, as configured, lacks operations that the workload watch needs",
		head + "vars: {name: x}":                               ":5: name has a meaning in templates already",
		head + "actions: {a: {needs-peers: true}}":             ":5: the action a has needs-peers, which requires after-outage",
		head + "actions: {a: {doc: x}}":                        ":5: the action a has no steps",
		head + "actions: {a: [{start: b}]}":                    `:5: unknown variant "b"`,
		head + "setup: {query: x, on: bd}":                     `:5: on: unknown role or node "bd"`,
		head + "setup: {query: x, run: y}":                     ":5: a step needs exactly one of",
		head + "---\nname: x":                                  ":5: a second YAML document",

		head + "settings:\n  a:\n  b:\n    roles: {other: {count: 2}}":                 ":8: setting b: role other: it has nothing to run",
		head + "settings:\n  a: {roles: {bd: {image: x}}}":                             `:6: "bd" would be added to roles: did you mean to override db?`,
		head + "settings:\n  a: {roles: {bd: null}}":                                   `:6: roles has no entry "bd" to remove: did you mean db?`,
		head + "    env: {FSYNC: a}\nsettings:\n  a: {roles: {db: {env: {FSNYC: b}}}}": `:7: "FSNYC" would be added to env: did you mean to override FSYNC?`,
		head + "vars: {fsync: a}\nsettings:\n  a: {vars: {fsnyc: b}}":                  `:7: setting a sets the variable "fsnyc", which no template uses and the top-level vars do not declare: did you mean fsync?`,
		head + "    command: a {{name}}\n    data:\u00a0/data\n    user: a":            ":6: this line has a no-break space (U+00A0)",
		head + "    env: {A:\u00a0b}":                                                  ":5: this line has a no-break space (U+00A0)",
		head + "    init: initdb":                                                      ":3: role db: init needs a data directory",
	} {
		path := write(t, "assay.yaml", text)
		_, err := Load(path)
		if assert.Error(t, err, text) {
			assert.True(t, strings.HasPrefix(err.Error(), path+":"), err)
			assert.Contains(t, err.Error(), want, text)
		}
	}
}

// What a setting adds on purpose is not taken for a typo.
func TestSettingsMayAdd(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", `driver: redis
vars: {unused: a}
roles:
  cache: {image: x, env: {ZONE_A: a}, command: "a {{if index}}{{rare}}{{end}}"}
settings:
  series: {vars: {rare: b, unused: b}, roles: {cache2: {image: x}}}
  both: {vars: {rare: c}, roles: {cache: {env: {ZONE_B: b}}, caches: {image: x}}}`))
	assert.Equal(t, []int{2, 2}, []int{s.Settings[0].Nodes, s.Settings[1].Nodes})
}

// A copy has the Dockerfile, and needs the original directory only if the build reads its context.
func TestCopyHasTheDockerfile(t *testing.T) {
	for dockerfile, needsContext := range map[string]bool{"FROM a\nCOPY x /\n": true, "FROM a\nENV DB_PASSWORD=tiger-42\n": false} {
		original := write(t, "assay.yaml", "driver: redis\nroles: {db: {image: {dockerfile: app/Dockerfile}}}", "app/Dockerfile", dockerfile, "app/x", "")
		s := Must(t, original)
		assert.Equal(t, strings.ReplaceAll(dockerfile, "tiger-42", "redacted-1"), string(s.Files["app/Dockerfile"]))
		assert.NotContains(t, s.Files, "app/x")
		files := []string{"assay.yaml", ""}
		for name, data := range s.Files {
			files = append(files, name, string(data))
		}
		copied := write(t, files...)
		place, err := newFolder(copied, nil)
		require.NoError(t, err)
		b, err := place.build("app/Dockerfile", "")
		require.NoError(t, err)
		assert.Equal(t, filepath.Join(filepath.Dir(copied), "app", "Dockerfile"), b.Dockerfile)
		assert.Equal(t, filepath.Join(filepath.Dir(original), "app"), b.Context)

		require.NoError(t, os.RemoveAll(filepath.Dir(original)))
		if _, err = Load(copied); needsContext {
			assert.ErrorContains(t, err, "a run directory keeps the Dockerfile but not its build context")
		} else {
			assert.NoError(t, err)
		}
	}
}

// The copy in a run directory has no password, and gives the server and the clients the same one.
func TestCopyHasNoPasswords(t *testing.T) {
	t.Setenv("ASSAY_TEST_VALUE", "from-the-environment")
	s := Must(t, write(t, "assay.yaml", `driver:
  redis: {password: "tiger\"42"}
roles:
  db:
    image: {archive: big.tar}
    command: [redis-server, --requirepass, 'tiger"42', --masterauth, redis]  # was tiger"42
    env: {API_TOKEN: '{{env "ASSAY_TEST_VALUE"}}', ALLOW_EMPTY_PASSWORD: "yes"}
    files: {/etc/conf: {from: conf}}
setup: CREATE USER a PASSWORD 'lion-77'
`, "conf/peer.ini", "url = mysql://a:zebra-13@db/x\n", "big.tar", ""))
	assert.ElementsMatch(t, []string{`tiger"42`, "from-the-environment", "lion-77", "zebra-13"}, s.Secrets)

	files := []string{"assay.yaml", ""}
	for name, data := range s.Files {
		assert.NotRegexp(t, "tiger|lion|zebra|masterauth, redis", string(data), name)
		files = append(files, name, string(data))
	}
	copied := Must(t, write(t, files...))
	c := containers(t, copied, "default", 1)[0]
	assert.Equal(t, "redis-server", c.Cmd[0])
	assert.Contains(t, string(copied.Files["assay.yaml"]), `{password: "`+c.Cmd[2]+`"}`)
	assert.Equal(t, "yes", c.Env["ALLOW_EMPTY_PASSWORD"])
	assert.Equal(t, "/etc/conf/peer.ini", c.Files[0].Path)
	assert.Equal(t, s.Files, copied.Files, "a copy of a copy is the same")
}

func TestGoPackageRunsInTheProgramWorld(t *testing.T) {
	for driver, first := range map[string]string{"http": "program", "redis": "program", "postgres": "docker"} {
		s := Must(t, write(t, "assay.yaml", "driver: "+driver+"\nroles: {node: {go: ./server, ports: 80}}", "server/main.go", ""))
		assert.Equal(t, first, experiment.Worlds(s)[0], driver)
	}
}
