package cli

import (
	"errors"
	"fmt"
	"net"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/base/logging"
	"github.com/assay-chaos/assay/results/serve"
)

const serveHelp = `Group the failures in a results directory by cause, and browse its runs, hunts,
matrices and nightly runs.

The server only reads, and only within the directory. It has no password, so it
listens on loopback unless --listen says otherwise.`

func serveCommand() *cobra.Command {
	listen := "127.0.0.1:7900"
	var log logging.Config
	c := &cobra.Command{
		Use:     "serve [DIR]",
		Short:   "triage failures and browse results",
		Long:    serveHelp,
		Example: "  assay serve\n  assay serve results/nightly --listen 127.0.0.1:0",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			dir := "results"
			if len(args) > 0 {
				dir = args[0]
			}
			logger := log.Logger(c.ErrOrStderr())
			s, err := serve.New(dir, logger)
			if err != nil {
				return err
			}
			defer s.Close()
			if _, _, err := net.SplitHostPort(listen); err != nil {
				return fmt.Errorf("--listen %q: use a host and a port, as in 127.0.0.1:7900", listen)
			}
			l, err := net.Listen("tcp", listen)
			if errors.Is(err, syscall.EADDRINUSE) {
				return fmt.Errorf("%s is in use: use another port, or --listen 127.0.0.1:0 for a free one", listen)
			} else if err != nil {
				return fmt.Errorf("serve: --listen: %w", err)
			}
			if a, ok := l.Addr().(*net.TCPAddr); ok && !a.IP.IsLoopback() {
				logger.Warn("anyone who reaches this address can read the results: there is no password", "listen", l.Addr().String())
			}
			fmt.Fprintf(c.OutOrStdout(), "http://%s shows %s; press Ctrl-C to stop\n", l.Addr(), dir)
			if err := s.Listen(c.Context(), l); err != nil {
				return fmt.Errorf("serve: %w", err)
			}
			return nil
		},
	}
	c.Flags().StringVar(&listen, "listen", listen, "host:port; port 0 chooses a free one")
	log.RegisterFlags(c.Flags())
	return c
}
