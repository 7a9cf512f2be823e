package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/internal/base/logging"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/cli"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/client"
	"github.com/assay-chaos/assay/store/node"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/store/trust"
)

const clusterHelp = `Run a cluster on this machine, and break it by hand.

With --world, -f, --r or --w, the nodes run in containers or in the world local,
and assay takes commands from a terminal or a pipe: put, get and delete at a
node, faults such as "isolate n2" and "kill n1", heal, and check. Type help for
a list. Other clients, such as curl, can use the printed addresses. Ctrl-C or
the end of the input removes everything. The exit status is that of the worst
check. Piped commands give 2 after an error, and 130 if they are interrupted.

Otherwise each node of the reference store is an ordinary process, whose ID is
printed. Use kill -9 PID or kill -STOP PID to see how the others respond. The
data is removed at the end unless you give --dir, with which the same command
resumes the cluster.`

// localCluster is what the flags of the command say.
type localCluster struct {
	nodes   int
	n       int // replicas of a key; 0: all nodes
	setting string
	dir     string
	port    int
	gossip  time.Duration
	collect time.Duration
	tls     bool
	log     logging.Config

	spare, spareAddr string // settings of a node to be added by hand, and its address for nodes; "" if there is none
}

func clusterCommand(p *cli.Program) *cobra.Command {
	var console cli.ConsoleFlags
	l := localCluster{nodes: 3, setting: "abd", port: 7800, gossip: 500 * time.Millisecond, collect: time.Minute}
	c := &cobra.Command{
		Use:   "cluster",
		Short: "run a cluster, and break it by hand",
		Long:  clusterHelp,
		Example: `  assay cluster --world docker --n 3 --r 1 --w 3
  assay cluster --world local -f assay.yaml
  assay cluster --nodes 5 --setting caspaxos --dir data`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if !slices.ContainsFunc([]string{"world", "file", "r", "w"}, c.Flags().Changed) {
				return l.run(c.Context(), os.Stdout)
			}
			if err := l.completeConsole(&console, c.Flags()); err != nil {
				return err
			}
			return p.Console(c, console)
		},
	}
	f := c.Flags()
	f.StringVar(&console.World, "world", "", "take typed commands, and run the nodes in docker or local")
	f.StringVar(&console.R, "r", "", "replicas that a read waits for: a `number`, one, quorum or all")
	f.StringVar(&console.W, "w", "", "replicas that a write waits for: a `number`, one, quorum or all")
	f.IntVar(&l.nodes, "nodes", l.nodes, "number of nodes")
	f.IntVar(&l.n, "n", 0, "replicas per key; 0: all nodes")
	f.StringVar(&l.setting, "setting", l.setting, "replication setting, whose default -f, --r and --w change; assay matrix compares the settings")
	f.StringVar(&l.dir, "dir", l.dir, "directory for data, settings and logs, kept after exit; empty: a temporary directory")
	f.IntVar(&l.port, "port", l.port, "first port; each node uses two, for peers and for clients; 0: any free ports")
	f.DurationVar(&l.collect, "collect", l.collect, "interval between tombstone collections; with 0, or without --gossip, tombstones are kept")
	f.DurationVar(&l.gossip, "gossip", l.gossip, "interval between gossip messages, which let nodes join and leave; 0: fixed membership")
	f.BoolVar(&l.tls, "tls", l.tls, "generate temporary certificates and require mutual TLS")
	l.log.RegisterFlags(f)
	return c
}

// completeConsole copies the flags that both kinds of cluster have, and rejects the others.
func (l *localCluster) completeConsole(console *cli.ConsoleFlags, flags *pflag.FlagSet) (err error) {
	shared := []string{"world", "file", "r", "w", "n", "nodes", "setting", "port", "color"}
	flags.Visit(func(f *pflag.Flag) {
		if !slices.Contains(shared, f.Name) {
			err = fmt.Errorf("--%s applies only to a cluster of ordinary processes: omit it, or --world, -f, --r and --w", f.Name)
		}
	})

	console.N = l.n
	console.Port = l.port
	if flags.Changed("nodes") {
		console.Nodes = l.nodes
	}
	if flags.Changed("setting") || !slices.ContainsFunc([]string{"file", "r", "w"}, flags.Changed) {
		console.Setting = l.setting
	}
	return cmp.Or(err, l.bounded())
}

// bounded checks the numbers each for itself.
func (l *localCluster) bounded() error {
	const lastPort = 1<<16 - 1
	return rangecheck.First(
		rangecheck.Range[int]{Flag: "nodes", Least: 1, Most: experiment.MaxNodes}.Check(l.nodes),
		rangecheck.Range[int]{Flag: "n", Most: experiment.MaxNodes, Or: "0: all nodes"}.Check(l.n),
		rangecheck.Range[int]{Flag: "port", Most: lastPort, Or: "0: any free ports"}.Check(l.port),
		rangecheck.Range[time.Duration]{Flag: "gossip", Most: rangecheck.Longest, Or: "0: never"}.Check(l.gossip),
		rangecheck.Range[time.Duration]{Flag: "collect", Most: rangecheck.Longest, Or: "0: never"}.Check(l.collect),
	)
}

// run starts the nodes, tells how to use them, and waits for the end.
func (l *localCluster) run(ctx context.Context, out io.Writer) (err error) {
	began := time.Now()
	// A closed terminal ends the cluster too: its nodes would not hear of it.
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGHUP)
	defer stop()
	if err := l.bounded(); err != nil {
		return fmt.Errorf("cluster: %w", err)
	}
	profile, err := sut.ProfileByName(l.setting)
	if err != nil {
		return fmt.Errorf("cluster: --setting: %w", err)
	}
	if l.gossip == 0 {
		l.collect = 0
	}
	profile = profile.For(cmp.Or(l.n, l.nodes))
	defaults := node.DefaultConfig()
	profile.Timeout, profile.Retry = defaults.Timeout, defaults.Retry // a profile's own are shortened for tests
	if err := profile.Validate(l.nodes); err != nil {
		return fmt.Errorf("cluster: --nodes, --n: %w", err)
	}
	end := "Press Ctrl-C to stop the cluster."
	if l.dir == "" {
		if l.dir, err = os.MkdirTemp("", "assay-cluster-"); err != nil {
			return fmt.Errorf("cluster: create a data directory: %w (or specify one with --dir)", err)
		}
		defer func() { err = errors.Join(err, os.RemoveAll(l.dir)) }()
		end = "Press Ctrl-C to stop the cluster and remove its data."
	} else if err := os.MkdirAll(l.dir, 0o755); err != nil {
		return fmt.Errorf("cluster: --dir: %w", err)
	}
	if l.dir, err = filepath.Abs(l.dir); err != nil {
		return fmt.Errorf("cluster: --dir: %w", err)
	}
	nodes, connect, err := l.prepare(profile)
	if err != nil {
		return err
	}
	restart := make(chan os.Signal, 1)
	if restartSignal != nil {
		signal.Notify(restart, restartSignal)
		defer signal.Stop(restart)
	}
	ended := make(chan *child, len(nodes))
	defer stopAll(nodes, ended)
	for _, n := range nodes {
		if err := n.start(ended); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := n.await(ctx, connect, ended); err != nil {
			return err
		}
	}
	fmt.Fprintf(out, "%d nodes with the setting %s are ready after %v; data, settings and logs are in %s\n\n",
		l.nodes, l.setting, time.Since(began).Round(time.Millisecond), l.dir)
	l.tell(out, nodes)
	fmt.Fprintln(out, end)
	for {
		select {
		case <-ctx.Done():
			return nil
		case n := <-ended:
			n.pid = 0
			fmt.Fprintf(out, "node %d exited: %v", n.id, n.err)
			if restartSignal != nil {
				fmt.Fprintf(out, "; to restart it: kill -USR1 %d", os.Getpid())
			}
			fmt.Fprintln(out)
		case <-restart:
			for _, n := range nodes {
				if n.pid != 0 {
					continue
				}
				if err := n.start(ended); err != nil {
					return err
				}
				fmt.Fprintf(out, "node %d restarted: pid %d\n", n.id, n.pid)
			}
		}
	}
}

// prepare writes the nodes' settings files, and certificates if there are to be
// some. It gives the nodes, and how to connect to one.
func (l *localCluster) prepare(profile sut.Profile) ([]*child, func(addr string) *client.Client, error) {
	peers, clients, err := l.addresses()
	if err != nil {
		return nil, nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, nil, fmt.Errorf("cluster: locate this executable to start the nodes: %w", err)
	}
	connect := client.New
	var authority *trust.Authority
	if l.tls {
		if authority, err = trust.NewAuthority(l.dir, 24*time.Hour); err != nil {
			return nil, nil, fmt.Errorf("cluster: --tls: %w", err)
		}
		files, err := authority.Client("client")
		if err != nil {
			return nil, nil, fmt.Errorf("cluster: --tls: %w", err)
		}
		who, err := trust.Load(files)
		if err != nil {
			return nil, nil, fmt.Errorf("cluster: --tls: %w", err)
		}
		connect = func(addr string) *client.Client { return client.NewTLS(addr, who) }
	}
	var nodes []*child
	for id := range peers { // the last is a spare, to be added by hand
		name := "node" + strconv.Itoa(id)
		n := &child{
			id: id, program: self, addr: clients[id],
			settings: filepath.Join(l.dir, name+".yaml"),
			log:      filepath.Join(l.dir, name+".log"),
		}
		line := node.NewCommandLine()
		line.Log = l.log
		profile.Configure(&line.Config)
		line.Config.ID, line.Config.Gossip, line.Config.Collect = id, l.gossip, l.collect
		if line.Config.Peers = peers[:l.nodes]; id == l.nodes {
			line.Config.Peers, line.Config.Join = nil, true
		}
		line.Config.ListenPeer, line.Config.ListenClient = peers[id], clients[id]
		line.Config.Dir = filepath.Join(l.dir, name)
		if l.tls {
			if line.Config.TLS, err = authority.Node(name, loopback); err != nil {
				return nil, nil, fmt.Errorf("cluster: --tls: %w", err)
			}
		}
		var text strings.Builder
		if err := line.WriteFile(&text); err != nil {
			return nil, nil, fmt.Errorf("cluster: %w", err)
		}
		if err := os.WriteFile(n.settings, []byte(text.String()), 0o644); err != nil {
			return nil, nil, fmt.Errorf("cluster: settings of node %d: %w", id, err)
		}
		if id < l.nodes {
			nodes = append(nodes, n)
		}
	}
	l.spare, l.spareAddr = filepath.Join(l.dir, "node"+strconv.Itoa(l.nodes)+".yaml"), ""
	if len(peers) > l.nodes {
		l.spareAddr = peers[l.nodes]
	}
	return nodes, connect, nil
}

const loopback = "127.0.0.1"

// addresses gives every node one for nodes and one for clients, and finds out
// first whether they are free.
func (l *localCluster) addresses() (peers, clients []string, err error) {
	all := l.nodes
	if l.gossip > 0 {
		all++
	}
	for i := range 2 * all {
		port := 0
		if l.port != 0 {
			port = l.port + i
		}
		listener, err := net.Listen("tcp", net.JoinHostPort(loopback, strconv.Itoa(port)))
		if err != nil {
			return nil, nil, fmt.Errorf("cluster: a port is in use: %w (set --port to the first of %d free ports, or use --port 0)", err, 2*all)
		}
		defer listener.Close() // not earlier: 0 shall give a new one each time
		if addr := listener.Addr().String(); i%2 == 0 {
			peers = append(peers, addr)
		} else {
			clients = append(clients, addr)
		}
	}
	return peers, clients, nil
}

// tell says how to use the cluster, as commands to paste.
func (l *localCluster) tell(out io.Writer, nodes []*child) {
	scheme, flags := "http", ""
	if l.tls {
		scheme = "https"
		flags = fmt.Sprintf("--cacert %[1]s/ca.pem --cert %[1]s/client.pem --key %[1]s/client-key.pem ", l.dir)
	}
	url := func(n *child, path string) string { return scheme + "://" + n.addr + path }
	fmt.Fprintln(out, "node  clients                  pid")
	for _, n := range nodes {
		fmt.Fprintf(out, "%-4d  %-23s  %d\n", n.id, url(n, ""), n.pid)
	}
	first, last := nodes[0], nodes[len(nodes)-1]
	fmt.Fprintf(out, `
Write at one node, read at another:
  curl %[1]s-X PUT --data-binary hello %[2]s
  curl %[1]s-i %[3]s
What a node itself holds, whether it is ready, and its metrics:
  curl %[1]s%[4]s
  curl %[1]s%[5]s
  curl %[1]s%[6]s
Kill a node, and see who still answers:
  kill -9 %[7]d
`, flags, url(first, "/v1/kv/greeting"), url(last, "/v1/kv/greeting"), url(last, "/v1/local/greeting"),
		url(last, "/healthz"), url(last, "/metrics"), last.pid)
	if l.spareAddr != "" {
		members := "assay members --node " + first.addr
		if l.tls {
			members += fmt.Sprintf(" --tls-ca %[1]s/ca.pem --tls-cert %[1]s/client.pem --tls-key %[1]s/client-key.pem", l.dir)
		}
		fmt.Fprintf(out, `Add a node, in another terminal, and remove one:
  assay node --config %[1]s
  %[2]s add %[3]d=%[4]s
  %[2]s remove %[5]d
`, l.spare, members, l.nodes, l.spareAddr, last.id)
	}
	if restartSignal != nil {
		fmt.Fprintf(out, "Restart the nodes that are down:\n  kill -USR1 %d\n", os.Getpid())
	}
	fmt.Fprintln(out)
}
