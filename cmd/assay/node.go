package main

import (
	"context"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/cli"
	"github.com/assay-chaos/assay/store/node"
)

const nodeHelp = `Run one node of the reference store, until SIGINT or SIGTERM.

Clients speak HTTP:
  curl -X PUT --data-binary hello http://127.0.0.1:7801/v1/kv/greeting
  curl http://127.0.0.1:7801/v1/kv/greeting
  curl -X DELETE http://127.0.0.1:7801/v1/kv/greeting
  curl http://127.0.0.1:7801/healthz
  curl http://127.0.0.1:7801/metrics

A settings file uses the names of the flags:
  assay node --print-config > node.yaml
  assay node --config node.yaml

assay help node replication lists the flags for the protocol, the quorums and
repair. assay cluster runs several nodes on this machine.`

func nodeCommand() *cobra.Command {
	line := node.NewCommandLine()
	attached := false
	c := &cobra.Command{
		Use:   "node",
		Short: "run one node of the reference store",
		Long:  nodeHelp,
		Example: `  assay node --data data --listen-client :7801
  assay node --id 0 --peers a:7800,b:7800,c:7800 --listen-peer :7800 \
    --listen-client :7801`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			ctx := c.Context()
			if attached {
				ctx = untilEOF(ctx, os.Stdin)
			}
			return line.Run(ctx, os.Stdout, os.Stderr)
		},
	}
	line.RegisterFlags(c.Flags())
	c.Flags().BoolVar(&attached, attachedFlag, false, "exit when stdin is closed, as it is when the parent process exits")
	cli.AddFlagTopic(c, "replication", "Flags of node that configure replication:", "protocol", "n", "r", "w", "stamps",
		"write-back", "read-repair", "sloppy", "keyspace", "anti-entropy", "collect", "scrub", "retry")
	return c
}

// attachedFlag is how a local cluster starts its nodes.
const attachedFlag = "until-stdin-ends"

// untilEOF is over when in is. The end of a process closes its pipes however it
// ends, on every system; a signal at the parent's death is Linux's alone, and comes
// when the thread ends that started the child.
func untilEOF(ctx context.Context, in io.Reader) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, in) // an error is an end, too
	}()
	return ctx
}
