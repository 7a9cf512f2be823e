// Package gocmd runs the go command for this machine, and turns its complaints into errors.
package gocmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
)

// Go is the go command in a directory.
type Go struct {
	Dir string   // "" is the current directory
	Env []string // added to this process's environment
}

// Output returns what the go command prints. An error includes its standard error.
func (g Go) Output(ctx context.Context, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = g.Dir
	cmd.Env = append(cmd.Environ(), g.Env...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	switch {
	case err == nil:
		return out, nil
	case ctx.Err() != nil:
		return nil, ctx.Err()
	}
	return out, fmt.Errorf("go %s: %w\n%s", args[0], err, bytes.TrimSpace(stderr.Bytes()))
}

// Decode runs a go command that prints JSON.
func (g Go) Decode(ctx context.Context, into any, args ...string) error {
	out, err := g.Output(ctx, args...)
	if err == nil {
		return json.Unmarshal(out, into)
	}

	var failure struct{ Error string } // go mod download reports the cause only here
	if json.Unmarshal(out, &failure) == nil && failure.Error != "" {
		return errors.New(failure.Error)
	}
	return err
}
