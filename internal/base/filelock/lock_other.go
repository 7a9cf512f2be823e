//go:build !(unix || windows) || aix || solaris

package filelock

import "os"

func lock(*os.File, mode) (busy bool) { return false }
