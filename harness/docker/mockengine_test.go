package docker

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"
	"github.com/docker/docker/client"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/linuxsig"
	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

var apiVersion = regexp.MustCompile(`^/v[0-9.]+`)

// serveEngine starts a mock engine, which answers 404 to what routes lacks, and returns its address.
func serveEngine(t *testing.T, routes map[string]http.HandlerFunc) string {
	mux := http.NewServeMux()
	mux.HandleFunc("/_ping", func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Api-Version", "1.49") })
	mux.HandleFunc("/version", reply(`{"Os":"linux","Arch":"arm64","Components":[{"Name":"Podman Engine"}]}`))
	mux.HandleFunc("/info", reply(`{"ID":"mock","SecurityOptions":["name=rootless"]}`))
	for pattern, h := range routes {
		mux.HandleFunc(pattern, h)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path = apiVersion.ReplaceAllString(r.URL.Path, "")
		w.Header().Set("Content-Type", "application/json")
		mux.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return "tcp://" + server.Listener.Addr().String()
}

func reply(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }
}

func mockEngine(t *testing.T, routes map[string]http.HandlerFunc) *engine {
	t.Setenv("DOCKER_CERT_PATH", "")
	address := serveEngine(t, routes)
	cli, version, err := dial(t.Context(), address)
	require.NoError(t, err)
	t.Cleanup(func() { cli.Close() })
	host, err := client.ParseHostURL(address)
	require.NoError(t, err)
	return &engine{Client: cli, host: host, arch: version.Arch, auth: func(context.Context, string) (string, error) { return "token", nil }}
}

func TestPull(t *testing.T) {
	const layers = `{"status":"Pulling fs layer","id":"a"}{"status":"Pulling fs layer","id":"b"}{"status":"Pull complete","id":"a"}`
	for name, c := range map[string]struct {
		img                   Image
		prefix, local, stream string
		want, pulled, err     string
	}{
		"pulled":             {img: Image{Ref: "redis:7"}, stream: layers, want: "redis:7", pulled: "redis "},
		"no manifest":        {img: Image{Ref: "redis:7"}, stream: `{"errorDetail":{"message":"no matching manifest for linux/arm64/v8"}}`, pulled: "redis ", err: "no matching manifest.*Image.Platform"},
		"old error field":    {img: Image{Ref: "redis:7"}, stream: layers + `{"error":"disk full"}`, pulled: "redis ", err: "disk full"},
		"truncated":          {img: Image{Ref: "redis:7"}, stream: layers + `{"sta`, pulled: "redis ", err: "unexpected EOF"},
		"other platform":     {img: Image{Ref: "redis:7", Platform: "linux/amd64"}, local: "redis:7", stream: layers, want: "redis:7", pulled: "redis linux/amd64"},
		"platform ignored":   {img: Image{Ref: "redis:7", Platform: "linux/s390x"}, stream: layers, pulled: "redis linux/s390x", err: "does not have the image redis:7 linux/s390x"},
		"bad platform":       {img: Image{Ref: "redis:7", Platform: "amd64"}, err: "use linux/ARCH"},
		"mirror":             {img: Image{Ref: "redis:7"}, prefix: "mirror.invalid/hub", stream: layers, want: "mirror.invalid/hub/redis:7", pulled: "mirror.invalid/hub/redis "},
		"local with mirror":  {img: Image{Ref: "mine:dev"}, prefix: "mirror.invalid/hub", local: "mine:dev", want: "mine:dev"},
		"a registry's image": {img: Image{Ref: "r.invalid/x:1"}, prefix: "mirror.invalid/hub", stream: layers, want: "r.invalid/x:1", pulled: "r.invalid/x "},
	} {
		t.Run(name, func(t *testing.T) {
			var pulled string
			var log []string
			e := mockEngine(t, map[string]http.HandlerFunc{
				"POST /images/create": func(w http.ResponseWriter, r *http.Request) {
					pulled = strings.TrimPrefix(r.FormValue("fromImage"), "docker.io/library/") + " " + r.FormValue("platform")
					assert.Equal(t, "token", r.Header.Get("X-Registry-Auth"))
					reply(c.stream)(w, r)
				},
				"GET /images/": func(w http.ResponseWriter, r *http.Request) {
					switch {
					case pulled != "":
						reply(`{"Os":"linux","Architecture":"amd64"}`)(w, r)
					case r.URL.Path == "/images/"+c.local+"/json":
						reply(`{"Os":"linux","Architecture":"arm64"}`)(w, r)
					default:
						http.NotFound(w, r)
					}
				},
			})
			e.hubPrefix = c.prefix
			ref, err := e.EnsureImage(t.Context(), "node", c.img, func(f string, a ...any) { log = append(log, fmt.Sprintf(f, a...)) })
			require.Equal(t, c.pulled, pulled)
			if c.err != "" {
				require.Error(t, err)
				require.Regexp(t, c.err, err.Error())
				return
			}
			require.NoError(t, err)
			require.Equal(t, c.want, ref)
			if pulled != "" {
				require.Contains(t, log, "pulling image "+ref+": 1 of 2 layers")
			}
		})
	}
}

func TestImportFails(t *testing.T) {
	e := mockEngine(t, map[string]http.HandlerFunc{"POST /images/create": reply(`{"errorDetail":{"message":"no space left"}}`)})
	_, err := e.EnsureImage(t.Context(), "agent", Image{Files: []File{{Path: "/a"}}}, t.Logf)
	require.ErrorContains(t, err, "build image assay.invalid/agent:")
	require.ErrorContains(t, err, "no space left")
}

func TestConcurrentRunsImportOnce(t *testing.T) {
	for _, cache := range []string{"HOME", "XDG_CACHE_HOME", "LocalAppData"} {
		t.Setenv(cache, t.TempDir())
	}
	const runs = 4
	var lookups, imports atomic.Int32
	allMissed := make(chan struct{})
	e := mockEngine(t, map[string]http.HandlerFunc{
		"POST /images/create": func(_ http.ResponseWriter, r *http.Request) {
			_, _ = io.Copy(io.Discard, r.Body)
			imports.Add(1)
		},
		"GET /images/assay.invalid/": func(w http.ResponseWriter, r *http.Request) {
			if imports.Load() > 0 {
				reply(`{}`)(w, r)
				return
			}
			if lookups.Add(1) == runs {
				close(allMissed)
			}
			<-allMissed
			http.NotFound(w, r)
		},
	})
	var wg sync.WaitGroup
	for range runs {
		wg.Go(func() {
			_, err := e.EnsureImage(t.Context(), "node", Image{Files: []File{{Path: "/a"}}}, t.Logf)
			assert.NoError(t, err)
		})
	}
	wg.Wait()
	require.EqualValues(t, 1, imports.Load())
}

func TestImportChangesForPodman(t *testing.T) {
	e := &engine{podman: true}
	changes, err := e.importChanges(Image{User: "redis", WorkDir: "/a b", Env: map[string]string{"A": "$b"}})
	require.NoError(t, err)
	require.Equal(t, []string{`ENV A="$b"`, "USER redis", "WORKDIR /a b"}, changes)
}

func TestImageWithSeveralPlatforms(t *testing.T) {
	e := mockEngine(t, map[string]http.HandlerFunc{"GET /images/": func(w http.ResponseWriter, r *http.Request) {
		reply(cmp.Or(r.FormValue("platform"), `{"os":"linux","architecture":"arm64"}`))(w, r)
	}})
	found, err := e.hasImage(t.Context(), "redis:7", "linux/amd64")
	require.NoError(t, err)
	require.True(t, found)
}

// writeContext stores a context as the docker command does.
func writeContext(t *testing.T, dir, name, host string) {
	meta := filepath.Join(dir, "contexts", "meta", fmt.Sprintf("%x", sha256.Sum256([]byte(name))))
	require.NoError(t, os.MkdirAll(meta, 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(meta, "meta.json"), fmt.Appendf(nil, `{"Name":%q,"Endpoints":{"docker":{"Host":%q}}}`, name, host), 0o644))
}

func TestCurrentContext(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("DOCKER_CONFIG", dir)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "config.json"), []byte(`{"currentContext":"colima"}`), 0o644))
	writeContext(t, dir, "colima", "unix:///colima.sock")
	writeContext(t, dir, "other", "unix:///other.sock")
	writeContext(t, dir, "remote", "ssh://host.invalid")
	writeContext(t, dir, "empty", "")
	for _, c := range []struct{ host, context, want, err string }{
		{want: "unix:///colima.sock"},
		{context: "other", want: "unix:///other.sock"},
		{context: "default"},
		{host: "unix:///env.sock", context: "other"},
		{context: "gone", err: "does not exist"},
		{context: "remote", err: "SSH"},
		{context: "empty", err: "not valid"},
	} {
		t.Setenv("DOCKER_HOST", c.host)
		t.Setenv("DOCKER_CONTEXT", c.context)
		got, err := currentContext()
		if c.err != "" {
			require.ErrorIs(t, err, ErrNoEngine)
			require.ErrorContains(t, err, c.err)
		} else {
			require.NoError(t, err)
		}
		require.Equal(t, c.want, got.host, "%+v", c)
	}
}

// Testcontainers reads its settings once in a process, so the engine is used from a child.
func TestContainersOnTheContextsEngine(t *testing.T) {
	const envChild = "ASSAY_TEST_MOCK_ENGINE"
	if address := os.Getenv(envChild); address != "" {
		e, err := connect(t.Context())
		require.NoError(t, err)
		require.Equal(t, address, e.DaemonHost())
		require.Equal(t, backend.Traits{Arch: "arm64", StrictOwners: true, ForwardsInside: true}, e.Traits())
		_, err = e.EnsureImage(t.Context(), "agent", Image{Files: []File{{Path: "/a"}}}, t.Logf)
		require.NoError(t, err)
		for _, s := range []backend.Spec{
			{Name: "reaper", Image: e.agentImage, Agent: true, Binds: []backend.Bind{{Source: "/a", Target: "/a"}}},
			{Name: "node", Image: "mine:dev", Platform: "linux/amd64"},
		} {
			_, err = e.Create(t.Context(), s)
			require.NoError(t, err)
		}
		return
	}
	type request struct {
		Image, Platform string
		Healthcheck     struct{ Test []string }
		HostConfig      struct {
			SecurityOpt []string
			LogConfig   container.LogConfig
		}
	}
	created := make(chan request, 2)
	address := serveEngine(t, map[string]http.HandlerFunc{
		"GET /networks":              reply(`[{"Name":"bridge"}]`),
		"GET /images/assay.invalid/": reply(`{"Config":{}}`),
		"GET /images/mine:dev/json":  reply(`{"Config":{}}`),
		"POST /images/create":        func(_ http.ResponseWriter, r *http.Request) { t.Errorf("pulled %s", r.URL) },
		"POST /containers/create": func(w http.ResponseWriter, r *http.Request) {
			var c request
			_ = json.NewDecoder(r.Body).Decode(&c) // the fields are checked below
			c.Platform = r.FormValue("platform")
			created <- c
			reply(`{"Id":"0123456789abcdef"}`)(w, r)
		},
	})
	dir := t.TempDir()
	writeContext(t, dir, "mock", address)
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = []string{envChild + "=" + address, "HOME=" + dir, "DOCKER_CONFIG=" + dir, "DOCKER_CONTEXT=mock", "TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX=mirror.invalid", "SYSTEMROOT=" + os.Getenv("SYSTEMROOT")}
	out, err := child.CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Len(t, created, 2)
	reaper, node := <-created, <-created
	require.Regexp(t, `^assay\.invalid/agent:`, reaper.Image)
	require.Contains(t, reaper.HostConfig.SecurityOpt, "label=disable")
	require.Equal(t, "mine:dev", node.Image)
	require.Equal(t, "linux/amd64", node.Platform)
	require.Equal(t, []string{"NONE"}, node.Healthcheck.Test)
	require.Equal(t, "json-file", node.HostConfig.LogConfig.Type)
	require.Contains(t, node.HostConfig.LogConfig.Config, "max-size")
	require.Empty(t, reaper.Platform)
	require.Empty(t, node.HostConfig.SecurityOpt)
}

func TestPublishedRoute(t *testing.T) {
	gateway := netip.MustParseAddr("172.17.0.1")
	for _, c := range []struct {
		engine, override string
		gateway          netip.Addr
		want             route
	}{
		{engine: "unix:///d.sock", want: loopbackRoute},
		{engine: "tcp://localhost:2375", want: loopbackRoute},
		{engine: "tcp://docker:2375", want: route{host: "docker", bind: netip.IPv4Unspecified()}},
		{engine: "unix:///d.sock", gateway: gateway, want: route{host: "172.17.0.1", bind: gateway}},
		{engine: "unix:///d.sock", gateway: gateway, override: "host.invalid", want: route{host: "host.invalid", bind: netip.IPv4Unspecified()}},
		{engine: "tcp://docker:2375", gateway: gateway, override: "127.0.0.1", want: loopbackRoute},
	} {
		t.Setenv(envHostOverride, c.override)
		host, err := client.ParseHostURL(c.engine)
		require.NoError(t, err)
		require.Equal(t, c.want, (&engine{host: host, self: ownContainer{gateway: c.gateway}}).publishedRoute(), "%+v", c)
	}
}

func TestFindSelf(t *testing.T) {
	id := strings.Repeat("ab", 32)
	require.Equal(t, []string{id}, containerIDs("1 2 8:1 /var/lib/docker/containers/"+id+"/hosts /etc/hosts rw - ext4\n"+
		"1 2 8:1 /containers/overlay-containers/"+id+"/userdata/hostname /etc/hostname rw - tmpfs\n"+
		"1 2 0:9 / /var/lib/docker/containers/"+strings.Repeat("cd", 32)+"/mounts/shm rw - tmpfs\n"))
	e := mockEngine(t, map[string]http.HandlerFunc{
		"/containers/namesake/json": reply(`{"Id":"1","NetworkSettings":{"Networks":{"a":{"IPAddress":"203.0.113.77"}}}}`),
		"/containers/own/json":      reply(`{"Id":"2","NetworkSettings":{"Networks":{"a":{"IPAddress":"127.0.0.1","Gateway":"192.0.2.1"}}}}`),
	})
	require.Zero(t, e.findSelf(t.Context(), []string{"unknown", "namesake"}))
	require.Equal(t, ownContainer{id: "2", gateway: netip.MustParseAddr("192.0.2.1")}, e.findSelf(t.Context(), []string{"namesake", "own"}))

	self := ownContainer{mounts: []container.MountPoint{
		{Source: "/run/user/1000/docker.sock", Destination: "/var/run/docker.sock"}, {Source: "/srv", Destination: "/run"},
	}}
	require.Equal(t, "/run/user/1000/docker.sock", self.outside("/run/docker.sock"))
	require.Equal(t, "/srv/docker.socket", self.outside("/var/run/docker.socket"))
	require.Equal(t, "/tmp/d.sock", self.outside("/tmp/d.sock"))
}

func TestTakenSubnetsAreSkipped(t *testing.T) {
	free := freeSubnets(248, []net.Addr{&net.IPNet{IP: net.IPv4(198, 19, 250, 7).To4(), Mask: net.CIDRMask(24, 32)}})
	require.Len(t, free, subnetCount-2)
	require.Equal(t, []netip.Prefix{subnet(248), subnet(251)}, free[:2])

	var asked []string
	e := mockEngine(t, map[string]http.HandlerFunc{"POST /networks/create": func(w http.ResponseWriter, r *http.Request) {
		var n network.CreateRequest
		_ = json.NewDecoder(r.Body).Decode(&n)
		assert.Equal(t, new(false), n.EnableIPv6)
		if asked = append(asked, n.IPAM.Config[0].Subnet); len(asked) == 1 {
			w.WriteHeader(http.StatusInternalServerError)
			fmt.Fprintf(w, `{"message":"subnet %s is already used on the host or by another config"}`, asked[0]) // Podman
			return
		}
		reply(`{}`)(w, r)
	}})
	used, err := e.createBridge(t.Context(), "n", nil, backend.ClientsHost)
	require.NoError(t, err)
	require.Len(t, asked, 2)
	require.Equal(t, asked[1], used.String())
}

func FuzzEngineText(f *testing.F) {
	f.Add(`{"Endpoints":{"docker":{"Host":"unix:///a"}}}`)
	f.Add(`{"status":"Pulling fs layer","id":"a"}{"status":"Pull complete","id":"a"}{"errorDetail":{}}`)
	f.Add("/" + strings.Repeat("0", 64) + "/hosts /etc/hosts rw")
	f.Add("SIGRTMIN+3")
	f.Fuzz(func(t *testing.T, text string) {
		if c, err := parseContext([]byte(text)); err == nil {
			require.NotEmpty(t, c.host)
		}
		err := readProgress(strings.NewReader(text), func(done, layers int) { require.LessOrEqual(t, done, layers) })
		require.False(t, errors.Is(err, io.EOF))
		for _, id := range containerIDs(text) {
			require.Len(t, id, 64)
		}
		if signal, err := linuxsig.ParseStop(text); err == nil {
			require.NotEmpty(t, signal.Name())
		}
	})
}
