package logline

import "errors"

// ErrRotated accompanies a log that may lack some lines.
var ErrRotated = errors.New("the engine rotated the log faster than it could be read: raise the container's max-size")
