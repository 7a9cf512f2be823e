package cli

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results"
)

const convertHelp = `Convert a history to another format.

The formats assay, jsonl and edn (Jepsen) can be read and written. log (Jepsen's
text log), porcupine, csv and tsv can only be read. IN may be compressed with
gzip or zstd, and may be a run directory or a directory of Jepsen's store. "-"
means standard input or output.

Every operation is preserved. EDN cannot express phases, fault evidence or equal
timestamps, and the command reports what is lost.`

func convertCommand() *cobra.Command {
	var to string
	how := exchange.Importer{Ignored: new([]string)}
	var force, quiet bool
	c := &cobra.Command{
		Use:   "convert IN OUT",
		Short: "convert a history to another format",
		Long:  convertHelp,
		Example: `  assay convert results/runs/abd-1 abd.edn
  assay convert store.edn store.jsonl
  assay convert --to jsonl history.assay - | head`,
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			format := exchange.Format(to)
			if to == "" {
				var told bool
				if format, told = exchange.FormatOf(args[1]); !told {
					return fmt.Errorf("%s has no known extension: name it *.assay, *.jsonl or *.edn, or use --to", args[1])
				}
			}
			var h *history.History
			err := interruptible(c.Context(), func() (err error) {
				h, err = importFrom(args[0], how)
				return err
			})
			if err != nil {
				return err
			}
			// Never leave partial output.
			var b bytes.Buffer
			if err := exchange.Export(&b, h, format); err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			if lost := exchange.Lost(h, format); len(lost) > 0 && !quiet {
				complain(fmt.Errorf("%s cannot express %s", format, strings.Join(lost, ", nor ")))
			}
			if !quiet {
				reportIgnored(args[0], *how.Ignored)
			}
			if h.Cut != nil && !quiet {
				complain(fmt.Errorf("%s is converted as far as it can be read: %w", args[0], h.Cut))
			}
			if err := writeTo(c.OutOrStdout(), args[1], b.Bytes(), force); err != nil || args[1] == "-" || quiet {
				return err
			}
			return answer(c.OutOrStdout(), fmt.Sprintf("%s has %s on %s.",
				args[1], textfmt.Plural(len(h.Ops), "operation"), textfmt.Plural(len(h.Keys), "key")),
				hint{"Check it", textfmt.Command(results.CommandWith("check", "--model", cmp.Or(checkers.ModelOf(h), "MODEL"), args[1]))})
		},
	}
	f := c.Flags()
	f.StringVar((*string)(&how.Format), "from", "", "the format of IN: assay, jsonl, edn, log, csv, tsv, porcupine (default: detected)")
	f.StringVar(&to, "to", "", "the format of OUT: assay, jsonl, edn (default: from its extension)")
	importFlags(f, &how)
	f.BoolVar(&force, "force", false, "replace OUT if it exists")
	f.BoolVarP(&quiet, "quiet", "q", false, "print nothing but errors")
	return c
}

// historyFile finds the history that a name stands for: a file, or the one in a run
// directory or in a directory of Jepsen's store.
func historyFile(name string) (string, error) {
	if info, err := os.Stat(name); err != nil || !info.IsDir() {
		return name, nil
	}
	if dir, ok := openRun(name); ok {
		return dir.HistoryPath(), nil
	}
	return exchange.InStore(name)
}

// importFrom reads the named history. The name "-" means standard input.
func importFrom(name string, how exchange.Importer) (*history.History, error) {
	if name == "-" {
		return how.Import(os.Stdin, name)
	}
	if dir, ok := openRun(name); ok {
		name = dir.HistoryPath()
	} else if info, err := os.Stat(name); err == nil && info.IsDir() {
		return how.ImportDir(name)
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return how.Import(f, name)
}

// writeTo writes to a new file or to standard output.
func writeTo(stdout io.Writer, name string, content []byte, force bool) error {
	if name == "-" {
		_, err := stdout.Write(content)
		return err
	}
	flags := os.O_CREATE | os.O_WRONLY | os.O_EXCL
	if force {
		flags = os.O_CREATE | os.O_WRONLY | os.O_TRUNC
	}
	f, err := os.OpenFile(name, flags, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s already exists: use another name, or --force to replace it", name)
	}
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err = errors.Join(err, f.Close()); err != nil && !force {
		return errors.Join(err, os.Remove(name)) // leave no partial file
	}
	return err
}
