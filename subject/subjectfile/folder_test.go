package subjectfile

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestACopyFindsTheOriginalFiles(t *testing.T) {
	path := write(t, "assay.yaml", "", "server", "")
	original, err := newFolder(path, nil)
	require.NoError(t, err)
	var visible []string
	for name, content := range original.copies() {
		if !strings.HasPrefix(name, ".") {
			visible = append(visible, name, string(content))
		}
	}
	for name, files := range map[string][]string{
		"without hidden files": visible,
		"earlier release":      {"assay.yaml", "", ".origin", filepath.Dir(path) + "\n"},
	} {
		copied, err := newFolder(write(t, files...), nil)
		require.NoError(t, err)
		server, err := copied.locate("server")
		require.NoError(t, err, name)
		require.Equal(t, filepath.Join(filepath.Dir(path), "server"), server)
	}
}

const kvProto = `syntax = "proto3"; service S { rpc Do(M) returns (M); } message M { string k = 1; string v = 2; }`

// loadProto loads a subject with some options of the driver grpc, beside the file proto/kv.proto.
func loadProto(t *testing.T, options, text string) error {
	_, err := Load(write(t, "assay.yaml", `
driver: {grpc: {read: 'S/Do {"k": "{key}"}', write: 'S/Do {"k": "{key}", "v": "{value}"}', value: v, `+options+`}}
roles: {node: {image: "store:1", ports: [7000]}}`, "proto/kv.proto", text))
	return err
}

func TestLimitsOfProtoFiles(t *testing.T) {
	load := func(more string) error { return loadProto(t, "protos: [proto/kv.proto]", kvProto+more) }
	require.ErrorContains(t, load(strings.Repeat(" ", maxSize)), "more than 4 MiB")
	require.ErrorContains(t, load(strings.Repeat("message A { // }\n", 101)), "levels deep")
	require.ErrorContains(t, load("option (x) = {"+strings.Repeat(`b: ">" a <`, 101)), "levels deep")
	braces := strings.Repeat("{", 101)
	require.NoError(t, load("/*\n"+braces+`*/ option go_package = "\"`+braces+`"; //`+braces))
}

func TestProtoPathsAsForProtoc(t *testing.T) {
	for _, path := range []string{"kv.proto", "proto/kv.proto", "./proto/kv.proto"} {
		require.NoError(t, loadProto(t, "import-paths: [other, proto/], protos: ["+path+"]", kvProto), path)
	}
	err := loadProto(t, "import-paths: [other], protos: [proto/kv.proto]", kvProto)
	require.ErrorContains(t, err, "none of the import-paths")
}
