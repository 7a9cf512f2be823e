package cli

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/results"
)

// version is the output of version --json.
type version struct {
	results.Build        // of assay
	Platform      string `json:"platform"`
	// Program and ProgramVersion identify the main module, if assay is one of its dependencies.
	Program        string `json:"program,omitempty"`
	ProgramVersion string `json:"program_version,omitempty"`
}

func thisVersion() version {
	info, _ := debug.ReadBuildInfo()
	return versionOf(results.ThisBuild(), cmp.Or(info, new(debug.BuildInfo)))
}

// versionOf finds the version of assay. The build describes the main module, which may be a user's.
func versionOf(build results.Build, info *debug.BuildInfo) version {
	v := version{Build: build, Platform: runtime.GOOS + "/" + runtime.GOARCH}
	for _, m := range info.Deps {
		if m.Path == sources.Module {
			v.Program, v.ProgramVersion = info.Main.Path, build.Version
			v.Build = results.Build{Version: cmp.Or(m.Replace, m).Version, Go: build.Go}
		}
	}
	v.Version = cmp.Or(v.Version, "(devel)")
	return v
}

func (v version) String() string {
	text := fmt.Sprintf("%s (%s, %s)", v.Build, v.Go, v.Platform)
	if v.Program != "" {
		text += " in " + v.Program + " " + v.ProgramVersion
	}
	return text
}

func versionCommand() *cobra.Command {
	c := &cobra.Command{
		Use:     "version",
		Short:   "print the version",
		Long:    "Print the version of assay, and that of this program if it is your own.",
		Example: "  assay version",
		Args:    cobra.NoArgs,
	}
	asJSON := c.Flags().Bool("json", false, "print the version as JSON")
	c.RunE = func(c *cobra.Command, _ []string) error {
		if *asJSON {
			return printIndented(c.OutOrStdout(), thisVersion())
		}
		_, err := fmt.Fprintln(c.OutOrStdout(), thisVersion())
		return err
	}
	return c
}
