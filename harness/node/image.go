package node

import (
	"io/fs"
	"os"
)

// Image is either a reference to an image that the engine has or can pull, or a list of files from
// which an image is built. Package images makes one from installed programs, archives and more.
type Image struct {
	Ref        string
	Files      []File
	Entrypoint []string // for Files
	// Platform selects a variant of Ref, such as "linux/amd64". Empty means the engine's own.
	// The engine must be able to emulate any other.
	Platform string

	// The configuration of an image built from Files, as in a Dockerfile. A [Container] overrides it,
	// and one with its own Entrypoint does not use Cmd.
	Cmd        []string
	Env        map[string]string
	User       string
	WorkDir    string
	StopSignal string // a name or a number; empty means SIGTERM
}

// File is a file, a directory or a symbolic link of a node. A file's content is Data or, if Data is
// nil, the local file Source. Missing parent directories are created, and links among them are followed.
type File struct {
	Path string // absolute path in the container
	// Mode holds the permissions, with [fs.ModeDir] for a directory and the sticky, set-user-ID and
	// set-group-ID bits. No permissions mean 0755, unless ExactMode is set.
	Mode   fs.FileMode
	Data   []byte
	Source string

	// Link makes the file a symbolic link to this target.
	Link string
	// UID and GID are the owner. In the local world of an unprivileged user, root owns all files.
	UID, GID  int
	ExactMode bool
	// HardLink makes the file a hard link to the others that have this field and the same Source.
	HardLink bool
}

// Content returns the file's content.
func (f File) Content() ([]byte, error) {
	if f.Data != nil || f.Source == "" {
		return f.Data, nil
	}
	return os.ReadFile(f.Source)
}
