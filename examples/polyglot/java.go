package main

import (
	"context"
	_ "embed"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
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
	if err := os.WriteFile(root+"/Server.java", javaSource, 0o644); err != nil {
		return nil, err
	}
	if _, err := run(ctx, "javac", root+"/Server.java"); err != nil {
		return nil, fmt.Errorf("a JDK is needed (on Debian: apt-get install default-jdk-headless): %w", err)
	}
	if _, err := run(ctx, "jlink", "--add-modules", "jdk.httpserver", "--output", root+"/jre"); err != nil {
		return nil, err
	}
	files, err := libraries(ctx, root+"/jre/bin/java", root+"/jre/lib/server/libjvm.so")
	if err != nil {
		return nil, err
	}
	err = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		files = append(files, docker.File{Path: strings.TrimPrefix(path, root), Data: data})
		return err
	})
	return files, err
})
