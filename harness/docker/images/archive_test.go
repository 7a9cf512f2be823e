package images

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
)

// archive makes a tar file of entries "dir/", "file=content", "link->target" and "hard=>target".
func archive(entries ...string) string {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, e := range entries {
		name, content, isFile := strings.Cut(e, "=")
		h := tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: 0o644}
		if target, hard := strings.CutPrefix(content, ">"); hard {
			h.Typeflag, h.Linkname, content = tar.TypeLink, target, ""
		} else if name, target, soft := strings.Cut(e, "->"); soft && !isFile {
			h.Typeflag, h.Name, h.Linkname = tar.TypeSymlink, name, target
		} else if !isFile {
			h.Typeflag, h.Mode, h.Uid = tar.TypeDir, 0o1770, 7
		}
		h.Size = int64(len(content))
		if err := w.WriteHeader(&h); err != nil {
			panic(err)
		}
		io.WriteString(w, content)
	}
	w.Close()
	return out.String()
}

func gzipped(s string) string {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	io.WriteString(w, s)
	w.Close()
	return out.String()
}

func zstded(s string) string {
	w, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
	return string(w.EncodeAll([]byte(s), nil))
}

// entries is the inverse of archive.
func entries(t *testing.T, files []docker.File) (list []string) {
	for _, f := range files {
		content, err := f.Content()
		require.NoError(t, err)
		switch {
		case f.Link != "":
			list = append(list, f.Path[1:]+"->"+f.Link)
		case f.Mode.IsDir():
			list = append(list, f.Path[1:]+"/")
		default:
			list = append(list, f.Path[1:]+"="+string(content))
		}
	}
	return list
}

// write makes a directory of entries "file=content", and gives the test its own cache.
func write(t *testing.T, files ...string) string {
	cache, dir := t.TempDir(), t.TempDir()
	for _, variable := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(variable, cache)
	}
	for _, f := range files {
		name, content, _ := strings.Cut(f, "=")
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o755))
	}
	return dir
}

var (
	lower = archive("./", "usr/bin/a=1", "usr/bin/b=>usr/bin/a", "bin->/usr/bin", "gone/x=", "etc/old=", "etc/sub/old=", "tmp/", "kind/x=")
	upper = archive("bin/a=2", ".wh.gone=", "etc/sub/new=", "etc/.wh..wh..opq=", "etc/new=", "kind=file", "same=", ".wh.same=")
	// merged is the result of both layers.
	merged = []string{"bin->/usr/bin", "etc/", "etc/new=", "etc/sub/", "etc/sub/new=", "kind=file", "same=", "tmp/", "usr/", "usr/bin/", "usr/bin/a=2", "usr/bin/b=1"}
)

func config(arch string) string {
	return `{"os":"linux","architecture":"` + arch + `","config":{"Entrypoint":["a"],"Cmd":["b"],"Env":["A=b=c"],"User":"7","WorkingDir":"/tmp","StopSignal":"SIGINT"}}`
}

func saved(manifest string) string {
	return archive("1/layer.tar="+lower, "2/layer.tar->../3/layer.tar", "3/layer.tar="+upper, "c.json="+config("amd64"), "manifest.json="+manifest)
}

const savedManifest = `{"Config":"c.json","RepoTags":["db:1"],"Layers":["1/layer.tar","2/layer.tar"]}`

// ociLayout has a nested index, with an image for another architecture and one that is absent.
func ociLayout() (files []string) {
	blob := func(content string) string {
		sum := sha256.Sum256([]byte(content))
		files = append(files, fmt.Sprintf("blobs/sha256/%x=%s", sum, content))
		return fmt.Sprintf(`{"digest":"sha256:%x"}`, sum)
	}
	index := blob(`{"manifests":[` + blob(`{"config":`+blob(config("arm64"))+`}`) + `,{"digest":"sha256:00"},` +
		blob(`{"config":`+blob(config("amd64"))+`,"layers":[`+blob(gzipped(lower))+`,`+blob(zstded(upper))+`]}`) + `]}`)
	return append(files, "oci-layout={}", `index.json={"manifests":[`+index+`]}`)
}

func TestArchiveWithLayers(t *testing.T) {
	for name, files := range map[string][]string{
		"docker save":   {"a=" + saved("["+savedManifest+"]")},
		"gzip":          {"a=" + gzipped(saved("["+savedManifest+"]"))},
		"OCI with zstd": {"a=" + zstded(archive(ociLayout()...))},
		"OCI directory": ociLayout(),
	} {
		t.Run(name, func(t *testing.T) {
			source := write(t, files...)
			if len(files) == 1 {
				source = filepath.Join(source, "a")
			}
			image, err := Source{Archive: source}.Image(t.Context(), "amd64")
			require.NoError(t, err)
			require.Equal(t, merged, entries(t, image.Files))
			tmp := image.Files[slices.Index(merged, "tmp/")]
			require.Equal(t, docker.File{Path: "/tmp", Mode: os.ModeDir | os.ModeSticky | 0o770, ExactMode: true, UID: 7}, tmp)

			again, err := fromArchive(t.Context(), source, "amd64")
			require.NoError(t, err)
			require.Equal(t, image, again)
			require.NoError(t, os.Remove(image.Files[len(merged)-1].Source))
			repaired, err := fromArchive(t.Context(), source, "amd64")
			require.NoError(t, err)
			require.Equal(t, merged, entries(t, repaired.Files))

			image.Files = nil
			require.Equal(t, docker.Image{Entrypoint: []string{"a"}, Cmd: []string{"b"}, Env: map[string]string{"A": "b=c"}, User: "7", WorkDir: "/tmp", StopSignal: "SIGINT"}, image)
		})
	}
}

func TestPlainArchive(t *testing.T) {
	dir := write(t, "a="+archive("/.wh.kept=", "manifest.json={}", "up->../../..", "up/x=inside"))
	image, err := Source{Archive: filepath.Join(dir, "a")}.Image(t.Context(), "amd64")
	require.NoError(t, err)
	require.Equal(t, []string{".wh.kept=", "manifest.json={}", "up->../../..", "x=inside"}, entries(t, image.Files))
}

func TestArchiveErrors(t *testing.T) {
	sum := fmt.Sprintf("blobs/sha256/%x", sha256.Sum256(nil))
	for want, content := range map[string]string{
		"not a tar archive":                  "FROM scratch",
		"it has no files":                    "",
		"truncated":                          archive("a=" + strings.Repeat("x", 2000))[:1024],
		"run unxz":                           "\xfd7zXZ\x00",
		"outside the archive's root":         archive("a/../../b="),
		"not a file in the archive":          archive("a=>../../etc/passwd"),
		"too many levels":                    archive("a->a", "a/b="),
		`parent "a" is not a directory`:      archive("a=", "a/b="),
		`2 images, ["db:1" "db:1"]`:          saved("[" + savedManifest + "," + savedManifest + "]"),
		`"../../etc/passwd": file does not`:  saved(`[{"Config":"c.json","Layers":["../../etc/passwd"]}]`),
		`only for ["linux/arm64"]`:           archive("c="+config("arm64"), `manifest.json=[{"Config":"c"}]`),
		"does not match its digest":          archive("c="+config("amd64"), sum+"="+lower, `manifest.json=[{"Config":"c","Layers":["`+sum+`"]}]`),
		"too many manifests":                 archive("oci-layout=", "blobs/a/b->/index.json", `index.json={"manifests":[{"digest":"a:b"}]}`),
		"it is an OCI layout without an ima": archive("oci-layout=", "index.json={}"),
	} {
		_, err := readTar(t.Context(), strings.NewReader(content), "amd64", &memoryStore{})
		require.ErrorContains(t, err, want)
	}
	_, err := Source{Archive: write(t, "bin/sh=")}.Image(t.Context(), "amd64")
	require.ErrorContains(t, err, "use dir")
}

type memoryStore [][]byte

func (s *memoryStore) put(content io.Reader) (string, error) {
	data, err := io.ReadAll(io.LimitReader(content, 1<<20))
	*s = append(*s, data)
	return strconv.Itoa(len(*s) - 1), err
}

func (s *memoryStore) open(name string) (io.ReadCloser, error) {
	i, err := strconv.Atoi(name)
	return io.NopCloser(bytes.NewReader((*s)[i])), err
}

func FuzzArchive(f *testing.F) {
	for _, seed := range []string{lower, gzipped(upper), saved("[" + savedManifest + "]"), archive(ociLayout()...)} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		image, err := readTar(t.Context(), bytes.NewReader(data), "amd64", &memoryStore{})
		if err != nil {
			return
		}
		dirs := map[string]bool{"/": true}
		for _, file := range image.Files {
			require.Equal(t, path.Clean(file.Path), file.Path)
			require.True(t, dirs[path.Dir(file.Path)], "%q is not in one of %q", file.Path, slices.Collect(maps.Keys(dirs)))
			dirs[file.Path] = file.Mode.IsDir() && file.Link == ""
		}
	})
}
