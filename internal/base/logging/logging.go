// Package logging provides the log flags and loggers of assay's processes.
package logging

import (
	"fmt"
	"io"
	"log/slog"

	"github.com/spf13/pflag"
)

// Config selects the format and level of a log.
type Config struct {
	// JSON selects one JSON object per line instead of key=value text.
	JSON bool
	// Level is the least important level that is written.
	Level slog.Level
}

// RegisterFlags binds the fields to flags, with their present values as
// defaults.
func (c *Config) RegisterFlags(f *pflag.FlagSet) {
	f.Var((*formatFlag)(&c.JSON), "log-format", "log format: text or json")
	f.Var((*levelFlag)(&c.Level), "log-level", "minimum log level: debug, info, warn or error")
}

func (c *Config) Logger(w io.Writer) *slog.Logger {
	o := &slog.HandlerOptions{Level: c.Level}
	if c.JSON {
		return slog.New(slog.NewJSONHandler(w, o))
	}
	return slog.New(slog.NewTextHandler(w, o))
}

// formatFlag is Config.JSON as a flag.
type formatFlag bool

func (j *formatFlag) String() string {
	if *j {
		return "json"
	}
	return "text"
}

func (j *formatFlag) Set(text string) error {
	if text != "text" && text != "json" {
		return fmt.Errorf("%q is neither text nor json", text)
	}
	*j = text == "json"
	return nil
}

func (*formatFlag) Type() string { return "text|json" }

// levelFlag is Config.Level as a flag.
type levelFlag slog.Level

var levels = map[string]slog.Level{
	"debug": slog.LevelDebug,
	"info":  slog.LevelInfo,
	"warn":  slog.LevelWarn,
	"error": slog.LevelError,
}

func (l *levelFlag) String() string {
	for name, level := range levels {
		if level == slog.Level(*l) {
			return name // no two names have one level
		}
	}
	return slog.Level(*l).String()
}

func (l *levelFlag) Set(text string) error {
	level, ok := levels[text]
	if !ok {
		return fmt.Errorf("%q is not debug, info, warn or error", text)
	}
	*l = levelFlag(level)
	return nil
}

func (*levelFlag) Type() string { return "debug|info|warn|error" }
