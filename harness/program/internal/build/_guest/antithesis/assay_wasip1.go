package internal

// This file replaces emit.go in the versions of the Antithesis SDK in which that file needs cgo.

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"os"
)

// output is nil if there is no such file.
var output, _ = os.OpenFile(os.Getenv(localOutputEnvVar), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)

func Json_data(v any) error {
	line, err := json.Marshal(v)
	if err == nil && output != nil {
		_, err = output.Write(append(line, '\n'))
	}
	return err
}

func Get_random() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // the simulated host never fails
	return binary.LittleEndian.Uint64(b[:])
}

func Notify(uint64) bool { return false }

func InitCoverage(uint64, string) uint64 { return 0 }
