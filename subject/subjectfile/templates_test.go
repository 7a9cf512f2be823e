package subjectfile

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/subject"
)

const beforeCommand = "driver: redis\nroles:\n db:\n  image: x\n  command: "

func TestVariablesKeepTheirTypes(t *testing.T) {
	const vars = `
vars: {f: false, t: True, o: off, z: 0, two: 2, ten: 10, v: 3.10, w: 3.1, mode: 0644, q: "false", e: "",
  fromEnv: '{{env "NO_SUCH" "false"}}'}`
	for text, want := range map[string]string{
		`{{f}} {{t}} {{o}} {{v}} {{mode}} {{print v two}}`:            "false True off 3.10 0644 3.102",
		`{{if f}}f{{else if o}}o{{else if z}}z{{else if t}}t{{end}}`:  "t",
		`{{if fromEnv}}env{{end}}{{if e}}e{{end}}{{if q}}q{{end}}.`:   ".",
		`{{not q}} {{not "no"}} {{not "0"}} {{not "n0"}} {{q}}`:       "true true true false false",
		`{{not f}} {{z | not}} {{and f t}} {{or f t}}`:                "true true false True",
		`{{if (or z two)}}a{{end}}{{if and t (or f z)}}b{{end}}`:      "a",
		`{{$x := f}}{{if $x}}a{{end}}{{with f}}b{{else}}c{{end}}`:     "c",
		`{{eq two 1 2}} {{lt two ten}} {{eq o false}} {{eq index z}}`: "true true true true",
		`{{eq two "2"}} {{eq v "3.10"}} {{eq f "false"}} {{ne v w}}`:  "true true true true",
		`{{add two 1}} {{range two}}{{.}}{{end}} {{len v}}`:           "3 01 4",
		`{{printf "%s %03d" v two}} {{env "NO_SUCH" v}}`:              "3.10 002 3.10",
		`{{or z "1"}} {{with o}}{{.}}{{end}} {{if z}}{{z}}{{end}}`:    "0 off 0",
		`{{if f}}a{{f}}{{else}}b{{f}}{{end}}`:                         "bfalse",
	} {
		s := Must(t, write(t, "assay.yaml", beforeCommand+"['"+text+"']"+vars))
		assert.Equal(t, []string{want}, containers(t, s, "default", 1)[0].Cmd, text)
	}
}

func TestOptionHasAType(t *testing.T) {
	for _, value := range []string{"true", `"yes"`} {
		s := Must(t, write(t, "assay.yaml", beforeCommand+"a {{if x}}b{{end}}\nvars: {x: "+value+"}\noptions: {x: doc}"))
		system, err := s.Settings[0].Configure(subject.Configuration{Options: map[string]string{"x": "false"}})
		require.NoError(t, err)
		require.Equal(t, []string{"a"}, system.(docker.System).Container(0, make([]docker.Peer, 1)).Cmd)
	}
}

func TestMultiLineCommands(t *testing.T) {
	load := func(text string) (*subject.Subject, error) {
		return Load(write(t, "assay.yaml", beforeCommand+strings.ReplaceAll(text, "\n", "\n    ")))
	}
	for text, want := range map[string]string{
		"|\na \\\n--b \\ \n  c \\":         "a|--b|c",
		">-\na \\\n--b":                    "a|--b",
		"a \\\n--b":                        "a|--b",
		"|\na # it's {{gone}}\n#--b \\\nc": "a|c",
		"|\na#b '# c' \\# {{`#d`}} e\\ f":  "a#b|# c|#|#d|e f",
		"|\n\"a \\\nb\" 'c \\\nd'":         "a b|c \\\nd",
		"'a #fff'":                         "a|#fff",
	} {
		s, err := load(text)
		require.NoError(t, err, text)
		assert.Equal(t, want, strings.Join(containers(t, s, "default", 1)[0].Cmd, "|"), text)
	}
	for text, want := range map[string]string{
		">-\na\n#b\nc": ":5: role db: the command has a comment",
		"'a\n# b\nc'":  "a comment",
		">\na\\\n-b":   "a backslash",
	} {
		_, err := load(text)
		assert.ErrorContains(t, err, want, text)
	}
}

func TestLimits(t *testing.T) {
	settings := func(n int) string {
		text := "\nsettings:"
		for i := range n {
			text += fmt.Sprintf("\n s%d:", i)
		}
		return text
	}
	for _, c := range [][2]string{
		{"{{range 2000000000}}x{{end}}", "100,000 steps"},
		{"{{range 9999}}{{range 9999}}{{end}}{{end}}", "100,000 steps"},
		{`{{$x := "x"}}{{range 99}}{{$x = print $x $x}}{{end}}`, "1 MiB in one value"},
		{`{{define "a"}}{{range 99}}{{template "a"}}{{end}}{{end}}{{template "a"}}`, "100,000 steps"},
		{"{{range 99000}}{{break}}{{end}}" + settings(100), "too much work"},
		{settings(1001), "settings has 1,001 entries"},
		{strings.Repeat("x", maxSize), "more than 4 MiB"},
		{"\n other: {image: x, count: 200}", "201 nodes"},
	} {
		_, err := Load(write(t, "assay.yaml", beforeCommand+"a "+c[0]))
		assert.ErrorContains(t, err, c[1])
	}
	require.Len(t, Must(t, write(t, "assay.yaml", beforeCommand+"a {{name}}"+settings(1000))).Settings, 1000)
}

func TestSettingNeedsOnlyItsOwnInputs(t *testing.T) {
	s := Must(t, write(t, "assay.yaml", beforeCommand+`a
settings:
  env: {roles: {db: {command: 'a {{env "NO_SUCH"}} --requirepass tiger-42'}}}
  file: {roles: {db: {image: {archive: absent.tar}, files: {/a: {from: absent}}}}}
  plain:`))
	require.ErrorContains(t, s.Settings[0].Default().Wrong, "NO_SUCH is not set")
	require.ErrorContains(t, s.Settings[1].Default().Wrong, "absent.tar does not exist")
	require.NoError(t, s.Settings[2].Default().Wrong)
	require.NotContains(t, string(s.Files["assay.yaml"]), "tiger")
}
