// Package filehash hashes the contents of files, without holding them in memory.
package filehash

import (
	"crypto/sha256"
	"encoding/hex"
	"hash/crc32"
	"io"
	"os"
)

// SHA256 returns the hash of a file in hexadecimal, or "" and an error.
func SHA256(file string) (string, error) {
	h := sha256.New()
	if err := copyFile(h, file); err != nil {
		return "", err
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

// CRC32 returns the IEEE checksum of a file. It detects accidental corruption faster than SHA256.
func CRC32(file string) (uint32, error) {
	h := crc32.NewIEEE()
	err := copyFile(h, file)
	return h.Sum32(), err
}

func copyFile(to io.Writer, file string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(to, f)
	return err
}
