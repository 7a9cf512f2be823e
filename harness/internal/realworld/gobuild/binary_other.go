//go:build !linux && !wasip1

package gobuild

import "os"

func mapProgram(path string) ([]byte, error) { return os.ReadFile(path) }
