// Command generate builds the programs that package prebuilt embeds. Run it in the root of the
// repository, before a build with the tag assay_embed.
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/assay-chaos/assay/internal/base/prebuilt"
)

const packageDir = "internal/base/prebuilt"

func main() {
	archs := flag.String("arch", "amd64,arm64", "architectures of the container engines to support")
	flag.Parse()
	if err := generate(strings.Split(*archs, ",")); err != nil {
		fmt.Fprintln(os.Stderr, "generate:", err)
		os.Exit(1)
	}
}

func generate(archs []string) error {
	if _, err := os.Stat(packageDir); err != nil {
		return fmt.Errorf("run this command in the root of the repository: %w", err)
	}
	// A program from an earlier commit must not be embedded.
	stale, err := filepath.Glob(filepath.Join(packageDir, prebuilt.File("*", "*")))
	if err != nil {
		return err
	}
	for _, file := range stale {
		if err := os.Remove(file); err != nil {
			return err
		}
	}
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBetterCompression))
	if err != nil {
		return err
	}
	for _, arch := range archs {
		for _, pkg := range []string{prebuilt.Agent, prebuilt.Node} {
			program, err := build(pkg, arch)
			if err != nil {
				return fmt.Errorf("building %s for linux/%s: %w", pkg, arch, err)
			}
			file := filepath.Join(packageDir, prebuilt.File(pkg, arch))
			if err := os.WriteFile(file, encoder.EncodeAll(program, nil), 0o644); err != nil {
				return err
			}
		}
	}
	return nil
}

// build returns a static executable for linux/arch.
func build(pkg, arch string) ([]byte, error) {
	dir, err := os.MkdirTemp("", "assay-generate-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	out := filepath.Join(dir, "program")
	cmd := exec.Command("go", "build", "-trimpath", "-ldflags=-s -w", "-o", out, pkg)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
	cmd.Stderr = os.Stderr
	if err := cmd.Run(); err != nil {
		return nil, err
	}
	return os.ReadFile(out)
}
