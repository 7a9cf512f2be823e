package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/nightly"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

const nightlyHelp = `Spend a fixed time on looking for broken promises, for a nightly CI job.

The stages are: known failures, runs and hunts in containers, simulated runs
with seeds from the date, a hunt of each setting, and the claims matrix. Time is
reserved to shrink new failures. Only promised claims affect the verdict.

OUT/DATE receives index.html, summary.md, summary.json, junit.xml, the matrix,
and one run directory per distinct failure. Redirected output is Markdown.
OUT/failing.json lists the known failures, so keep --out between nightly runs.
Failures listed in ./assay-accepted.yaml do not fail the job; see
docs/how-to/ci.md. In --docker-nemesis, a comma adds faults to the same run.

Exit status: 0 every promise held, 1 one was broken, 2 unknown (something could
not be done or decided), 3 a run could not be carried out.`

func (p *Program) nightlyCommand() *cobra.Command {
	cfg := nightly.Config{
		Budget: 30 * time.Minute, Date: time.Now().UTC().Format(time.DateOnly), Dir: campaign.NightlyDir,
		DockerNemesis: "all", DockerDuration: 30 * time.Second, Accepted: nightly.AcceptedFile,
	}
	var worlds, settings string
	var quorums []string
	var quiet, asJSON bool
	var about *string
	var chosen experiment.Spec // only N, R and W
	c := &cobra.Command{
		Use:   "nightly",
		Short: "search for broken promises within a time budget",
		Long:  nightlyHelp,
		Example: `  assay nightly --for 30m
  assay nightly --for 5m --world sim`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var err error
			if cfg.Subject, err = subject.Named(p.Subjects, *about); err != nil {
				return err
			}
			cfg.Others = p.Subjects
			if cfg.Worlds, err = textfmt.Names(worlds); err != nil {
				return err
			}
			if cfg.Settings, err = textfmt.Names(settings); err != nil {
				return err
			}
			if !c.Flags().Changed("world") {
				cfg.Worlds = experiment.UsualWorlds(experiment.Worlds(cfg.Subject), true)
			}
			cfg.Overrides.N, cfg.Overrides.R, cfg.Overrides.W = chosen.N, chosen.R, chosen.W
			if c.Flags().Changed("quorums") {
				cfg.Quorums, err = experiment.ParseQuorums(strings.Join(quorums, ","), cfg.Subject, cfg.Settings...)
				if err != nil {
					return fmt.Errorf("--quorums: %w", err)
				}
			}
			switch {
			case c.Flags().Changed("setting"):
			case chosen.R != 0 || chosen.W != 0 || cfg.Quorums != nil:
				cfg.Settings = experiment.QuorumSettings(cfg.Subject)
			default:
				cfg.Settings = cfg.Subject.Names()
			}
			if c.Flags().Changed("docker-nemesis") {
				cfg.DockerOverrides.Nemesis = cfg.DockerNemesis
			}
			if c.Flags().Changed("docker-duration") {
				cfg.DockerOverrides.Duration = cfg.DockerDuration
			} else { // a small budget gets more runs
				cfg.DockerDuration = min(cfg.DockerDuration, max(cfg.Budget/12, 12*time.Second)).Round(time.Second)
			}
			say := newTeller(c.Context(), os.Stderr, quiet || asJSON)
			cfg.Progress = say.part
			cfg.Found = func(f nightly.Failure) {
				what := "failure"
				if len(f.Claims) > 0 {
					what = string(f.Claims[0]) + " failure"
				}
				say.line("%s in %s: %s", what, f.Cell, textfmt.Printable(textfmt.Clip(f.Sentence(), 200)))
			}
			s, err := nightly.Run(c.Context(), cfg)
			say.end()
			if s == nil {
				return err
			}
			if errors.Is(err, context.Canceled) && c.Context().Err() != nil {
				err = nil // The verdict reports the interruption.
			}
			return ended(s.ExitStatus(), errors.Join(err, printNight(c.OutOrStdout(), s, cfg.Dir, asJSON)))
		},
	}
	f := c.Flags()
	about = p.subjectFlag(f)
	f.DurationVar(&cfg.Budget, "for", cfg.Budget, "the time budget")
	f.StringVar(&cfg.Date, "date", cfg.Date, "the date, which determines the seeds")
	f.StringVar(&cfg.Dir, "out", cfg.Dir, "directory of all nightly runs")
	f.IntVar(&cfg.Keep, "keep", 0, "nightly runs to keep in --out, besides those of open failures (default: all)")
	f.StringVar(&worlds, "world", "", "where to run, such as sim,local (default: a simulator and docker)")
	f.StringVar(&settings, "setting", "", "`list` of settings (default: all); see help settings")
	f.StringVar(&cfg.Overrides.Nemesis, "nemesis", "", "faults in every world")
	f.StringVar(&cfg.Overrides.Zones, "zones", "", experiment.ZonesUsage)
	f.Float64Var(&cfg.Overrides.Rate, "rate", 0, "operations per second in total")
	f.DurationVar(&cfg.Overrides.Duration, "duration", 0, "length of a run in every world")
	f.DurationVar(&cfg.Overrides.OpTimeout, "op-timeout", 0, "how long a client waits for an operation")
	f.StringArrayVar(&quorums, "quorums", nil, "`list` of N/R/W to test, such as 3/1/1,5/quorum/all")
	ofRun := pflag.NewFlagSet("", pflag.ContinueOnError)
	chosen.Flags(ofRun)
	for _, name := range []string{"n", "r", "w"} {
		f.AddFlag(ofRun.Lookup(name))
	}
	f.StringVar(&cfg.DockerNemesis, "docker-nemesis", cfg.DockerNemesis, "faults in docker or local")
	f.DurationVar(&cfg.DockerDuration, "docker-duration", cfg.DockerDuration, "length of a run in docker or local; less if --for is under 6m")
	f.DurationVar(&cfg.RecoverWithin, "recover-within", 0, traitsOf("hunt", "recover-within").usage)
	f.DurationVar(&cfg.StartTimeout, "start-timeout", 0, traitsOf("hunt", "start-timeout").usage)
	f.IntVar(&cfg.Workers, "jobs", 0, "most runs at a time (default: by processors and load)")
	outputFlags(f, &asJSON, &quiet, "the verdict and the summary")
	return c
}
