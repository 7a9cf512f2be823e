package main

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/images"
	"github.com/assay-chaos/assay/harness/httpkv"
)

//go:embed Server.java
var javaSource []byte

// Every read is answered by the node itself.
var javaAPI = httpkv.API{Local: httpkv.Request{Path: "/kv/{key}"}}

// Java is the store in Server.java.
type Java struct{}

func (Java) Name() string { return "a server on a JVM" }

func (Java) Image(context.Context, string) (docker.Image, error) {
	files, err := javaFiles()
	return docker.Image{Files: files, Entrypoint: []string{
		"/jre/bin/java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m", "-Dsun.net.httpserver.nodelay=true", "-cp", "/", "Server",
	}}, err
}

func (Java) Container(node int, peers []docker.Peer) docker.Container {
	var others []string
	for _, p := range peers {
		if p.Node != node {
			others = append(others, p.Addr.String())
		}
	}
	return docker.Container{Cmd: others, Ports: []int{8080}, DataDir: "/data"}
}

func (Java) Ready(ctx context.Context, addr string) error { return javaAPI.Ready(ctx, addr) }

func (Java) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return javaAPI.Open(harness.Addr(w, node))
}

func (Java) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	return javaAPI.Inspect(ctx, harness.Addr(w, node), keys)
}

// javaFiles are the compiled server, a runtime with the one module that it needs, and the libraries of that.
var javaFiles = sync.OnceValues(func() ([]docker.File, error) {
	ctx := context.Background() // all runs share the result
	root, err := os.MkdirTemp("", "assay-java-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(root)
	if root, err = filepath.EvalSymlinks(root); err != nil { // as the image names it
		return nil, err
	}
	if err := os.WriteFile(root+"/Server.java", javaSource, 0o644); err != nil {
		return nil, err
	}
	if err := run(ctx, "javac", root+"/Server.java"); err != nil {
		return nil, fmt.Errorf("a JDK is needed (on Debian: apt-get install default-jdk-headless): %w", err)
	}
	if err := run(ctx, "jlink", "--add-modules", "jdk.httpserver", "--output", root+"/jre"); err != nil {
		return nil, err
	}
	image, err := images.Source{Programs: []string{root + "/jre/bin/java"}, Paths: []string{root}}.Image(ctx, runtime.GOARCH)
	if err != nil {
		return nil, err
	}
	var files []docker.File
	for _, f := range image.Files {
		// The temporary directory becomes the image's root, and is about to be removed.
		if path, inside := strings.CutPrefix(f.Path, root); inside {
			if f.Data, err = f.Content(); err != nil {
				return nil, err
			}
			f.Path, f.Source = path, ""
		}
		if f.Path != "" {
			files = append(files, f)
		}
	}
	return files, nil
})

// run runs a tool of this machine.
func run(ctx context.Context, tool string, args ...string) error {
	if out, err := exec.CommandContext(ctx, tool, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w\n%s", tool, strings.Join(args, " "), err, out)
	}
	return nil
}
