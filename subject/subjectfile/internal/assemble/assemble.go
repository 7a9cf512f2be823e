// Package assemble makes a setting from the decoded keys of a subject file. It expands templates, and
// translates roles and steps into those of package cluster.
package assemble

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/cluster"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/internal/base/refusal"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
	"github.com/assay-chaos/assay/workloads"
)

// Host is what a subject file may use of the machine that it is loaded on.
type Host struct {
	Getenv func(name string) (string, bool)
	// Locate returns the absolute path of an existing file or directory that the subject file names.
	Locate func(path string) (string, error)
	// Read returns the content of a file that Locate has returned, or of one below it.
	Read func(path string) ([]byte, error)
	// Build locates a Dockerfile and its context, which may be "" for the default.
	Build func(dockerfile, context string) (Build, error)
	// Budget bounds the work of assembling. It may be nil.
	Budget *Budget
	// Lenient skips the files and environment variables that the machine lacks. The setting can then be
	// listed and searched for passwords, but must not run.
	Lenient bool
	// Stored means that the file belongs to a stored run; see package refusal.
	Stored bool
}

// Build is a located Dockerfile.
type Build struct {
	Dockerfile, Context string // absolute paths
	Text                string // of the Dockerfile
}

// Error is a mistake in a subject file. If its line is unknown, Text is the offending value. Key, if set, is the path of
// a key with a more exact line.
type Error struct {
	Line int
	Key  string
	Text string
	Err  error
}

func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Result is an assembled setting.
type Result struct {
	Setting subject.Setting
	Driver  driver.Info
	// Texts are the expanded variables, commands, files and steps, and NAME=value for each
	// environment variable. The caller searches them for passwords.
	Texts []string
	// Used are the variables that the setting's templates use.
	Used []string
	// OfQuorums names the variables that the key quorums defines.
	OfQuorums []string
	// InSoftware are those of Used that images and Go packages use, and InInvariants those that
	// invariants use.
	InSoftware, InInvariants []string
}

// assembler holds the state of one call of [Setting].
type assembler struct {
	host   Host
	system *format.System
	vars   map[string]any // see [valueOf]
	// samples are the nodes at the default size, with addresses that stand in for the real ones.
	samples driver.Cluster
	texts   []string
	// used collects the variables that templates use. It is nil once the setting is assembled, because
	// runs expand templates concurrently.
	used map[string]bool
	// inSoftware, inInvariants and ofQuorums are for the [Result].
	inSoftware, inInvariants, ofQuorums []string
}

// Setting assembles one setting of a subject. It expands the templates in the driver's options in
// place.
func Setting(subjectName, name string, system format.System, host Host) (Result, error) {
	a := &assembler{host: host, system: &system, used: map[string]bool{}}
	defer func() { a.used, a.host.Budget = nil, nil }()
	driverName, options := system.Driver.Chosen()
	if options == nil {
		return Result{}, errors.New(`there is no driver: add a line such as "driver: postgres"`)
	}
	if len(system.Roles) == 0 {
		return Result{}, errors.New(`there are no nodes: add "roles:" or "compose:"`)
	}
	quorums, err := a.defineQuorums()
	if err != nil {
		return Result{}, err
	}
	if err := a.defineVars(); err != nil {
		return Result{}, err
	}
	if err := a.expandNumbers(); err != nil {
		return Result{}, err
	}
	if err := a.expandOptions(reflect.ValueOf(options)); err != nil {
		return Result{}, err
	}
	info, err := options.Describe()
	if refusal.Applies(err, host.Stored) {
		mistake := &Error{Line: system.Driver.Line, Err: err}
		if option, ok := errors.AsType[*driver.OptionError](err); ok {
			mistake.Key = "driver." + driverName + "." + option.Key
		}
		return Result{}, mistake
	}
	ofVars := len(a.texts)
	spec, err := a.spec()
	if err != nil {
		return Result{}, err
	}
	spec.Stored = host.Stored
	a.inferTopology(a.texts[ofVars:], &info)
	spec.Name, spec.Driver = subjectName, options
	if subjectName == driverName {
		spec.Name = ""
	}
	if info.Simulated {
		if spec.Clients, spec.ClientsEnv, err = a.clients(subjectName, name); err != nil {
			return Result{}, err
		}
	}
	set := subject.Setting{
		Name: name, Says: system.Says, Source: system.Source, Nodes: spec.Nodes(), MinNodes: minNodes(&spec, system.Survives),
		Workload: cmp.Or(system.Workload, info.Workloads[0]),
		CAS:      info.CAS, SpuriousCAS: system.SpuriousCAS, Native: info.Native,
		Unfelt:        strings.Join(system.NotApplicable, ","),
		RecoverWithin: system.RecoverWithin, StartTimeout: system.StartTimeout,
		Rate: system.Rate, Duration: system.Duration, OpTimeout: system.OpTimeout,
		Nemesis: strings.Join(system.Nemesis, ","), Zones: strings.Join(system.Zones, ","), Quorums: quorums,
		Levels: a.levels(), BinaryValues: system.BinaryValues, RestartAfterDiskError: system.RestartAfterDiskError,
	}
	set.SetRemovals = info.SetRemovals
	set.Amounts = info.Amounts
	if len(info.Declared) > 1 && system.Workload == "" {
		set.Types = info.Declared
	}
	// A node that serves no clients may be a failover manager, of which the driver knows nothing.
	set.NoFailover = info.NoFailover && len(a.samples.Serving()) == len(a.samples)
	if system.Failover != nil {
		set.NoFailover = !*system.Failover
	}
	if !slices.Contains(info.Workloads, set.Workload) {
		return Result{}, &Error{Text: set.Workload, Err: unsupportedWorkload(set.Workload, driverName, info.Workloads)}
	}
	if set.System, err = cluster.New(spec); err != nil {
		return Result{}, a.atRole(err)
	}
	if err := a.watch(&set); err != nil {
		return Result{}, err
	}
	if simulated, ok := set.System.(interface{ FromSubjectFile([]harness.Invariant) }); ok {
		simulated.FromSubjectFile(set.Invariants)
	}
	if err := a.checkQuorumUses(); err != nil {
		return Result{}, err
	}
	if set.Survives, err = survives(system.Survives); err != nil {
		return Result{}, err
	}
	for _, name := range system.Claimed {
		if err := checkClaim(checkers.Claim(name), info); err != nil {
			return Result{}, &Error{Text: name, Err: err}
		}
		set.Claimed = append(set.Claimed, checkers.Claim(name))
	}
	set.Promises, err = promises(system.Promises, info, len(a.samples.Serving()))
	return Result{Setting: set, Driver: info, Texts: a.texts, Used: slices.Sorted(maps.Keys(a.used)),
		InSoftware: a.inSoftware, InInvariants: a.inInvariants,
		OfQuorums: a.ofQuorums}, err
}

// postpone returns an error about something that the machine lacks, or nil if the host is lenient.
func (a *assembler) postpone(err error) error {
	if a.host.Lenient {
		return nil
	}
	return err
}

// spec translates the roles and the steps.
func (a *assembler) spec() (spec cluster.Spec, err error) {
	var ready [][]format.Step
	for _, r := range a.system.Roles {
		role, err := a.role(r.Name, &r.Value)
		if err != nil {
			return spec, a.atRole(&cluster.RoleError{Role: r.Name, Err: err})
		}
		if r.Value.Job {
			spec.Jobs = append(spec.Jobs, role)
		} else {
			spec.Roles, ready = append(spec.Roles, role), append(ready, r.Value.Ready)
		}
	}
	if len(spec.Roles) == 0 {
		return spec, errors.New("there are no nodes, because every role is a job")
	}
	if a.samples, err = spec.Layout(); err != nil {
		return spec, a.atRole(err)
	}
	for _, job := range spec.Jobs {
		nodes := append(slices.Clip(a.samples), driver.Node{Name: job.Name, Role: job.Name, IP: a.samples[0].IP})
		if err := a.collectTexts(&job, nodes); err != nil {
			return spec, a.atRole(&cluster.RoleError{Role: job.Name, Err: err})
		}
	}
	for i, r := range spec.Roles {
		if spec.Roles[i].Ready, err = a.steps(ready[i], checking); err != nil {
			return spec, err
		}
		if err := a.collectTexts(&r, a.samples); err != nil {
			return spec, a.atRole(&cluster.RoleError{Role: r.Name, Err: err})
		}
	}
	if spec.Setup, err = a.steps(a.system.Setup, preparing); err != nil {
		return spec, err
	}
	if spec.Actions, err = a.actions(); err != nil {
		return spec, err
	}
	if given := a.system.Leader; given != nil {
		if spec.Leader, err = a.leader(given); err != nil {
			return spec, &Error{Line: given.Line, Err: err}
		}
	}
	if given := a.system.Membership; given != nil {
		if spec.Membership, err = a.membership(given); err != nil {
			return spec, &Error{Line: given.Line, Err: err}
		}
	}
	if spec.MaxValueSize, err = a.maxValueSize(); err != nil {
		return spec, &Error{Text: a.system.MaxValueSize, Err: err}
	}
	spec.States, err = a.states()
	return spec, err
}

func (a *assembler) maxValueSize() (int, error) {
	if a.system.MaxValueSize == "" {
		return 0, nil
	}
	text, err := a.expand(a.system.MaxValueSize, scope{nodes: a.samples})
	if err != nil {
		return 0, err
	}
	size, err := strconv.Atoi(text)
	if err != nil || size <= 0 {
		return 0, fmt.Errorf("max-value-size is %q: use a positive number of bytes", text)
	}
	return size, nil
}

// atRole gives an error about a role the line of that role, unless it has a more exact place.
func (a *assembler) atRole(err error) error {
	var placed *Error
	var role *cluster.RoleError
	if errors.As(err, &placed) || !errors.As(err, &role) {
		return err
	}
	i := slices.IndexFunc(a.system.Roles, func(r format.Entry[format.Role]) bool { return r.Name == role.Role })
	return &Error{Line: a.system.Roles[i].Line, Err: err}
}

// minNodes returns [subject.Setting.MinNodes]. Promises may rest on the size of a role beside others, or on a fixed
// number of faulty nodes, so such a cluster only grows.
func minNodes(spec *cluster.Spec, survives string) int {
	faulty, _ := strconv.Atoi(survives) // 0 unless it is a number
	switch {
	case !slices.ContainsFunc(spec.Roles, func(r cluster.Role) bool { return r.Scales }):
		return 0
	case len(spec.Roles) > 1 || faulty > 0:
		return spec.Nodes()
	}
	return 1
}

func survives(text string) (func(nodes int) int, error) {
	switch n, err := strconv.Atoi(text); {
	case text == "":
		return nil, nil
	case text == "minority":
		return func(nodes int) int { return (nodes - 1) / 2 }, nil
	case err != nil || n < 0:
		return nil, &Error{Text: text, Err: fmt.Errorf("survives is %q: use a number of nodes, or minority", text)}
	default:
		return func(int) int { return n }, nil
	}
}

func promises(listed []format.Promise, info driver.Info, replicas int) ([]subject.Promise, error) {
	if listed == nil && info.Inspects && info.Uninspected == nil && replicas > 1 {
		return nil, nil
	}
	all := []subject.Promise{}
	if listed == nil {
		defaults := []checkers.Claim{
			checkers.Linearizable, checkers.NoLostWrites, checkers.Recovers, checkers.StrictSerializable,
		}
		if slices.Contains(info.Workloads, checkers.ModelWatch) {
			defaults = append(defaults, checkers.FeedClaims()...)
		}
		for _, c := range defaults {
			if canCheck(info, c) {
				all = append(all, subject.Promise{
					Claim: c, Because: "it is a default promise of a setting that lists none",
				})
			}
		}
	}
	for _, p := range listed {
		claim := checkers.Claim(p.Claim)
		if err := checkClaim(claim, info); err != nil {
			return nil, &Error{Line: p.Line, Err: err}
		}
		promise := subject.Promise{Claim: claim, Except: strings.Join(p.Except, ","), Because: p.Because}
		promise.Types = strings.Join(p.Types, ",")
		if err := checkInspected(p, info); err != nil {
			return nil, &Error{Line: p.Line, Err: err}
		}
		if p.If != nil {
			promise.If = strings.Join(strings.Fields(*p.If), " ")
		}
		all = append(all, promise)
	}
	return all, nil
}

// checkInspected returns an error if a promise about replicas covers a data type whose replicas cannot be read.
func checkInspected(p format.Promise, info driver.Info) error {
	for _, name := range info.Uninspected {
		if p.Claim == string(checkers.Converges) && (p.Types == nil || slices.Contains(p.Types, name)) {
			return fmt.Errorf("converges cannot be checked on the type %s, which has no request local: "+
				"add one to the driver, or list the other types in the promise's key types", name)
		}
	}
	return nil
}

// checkClaim returns an error unless a driver can check the claim.
func checkClaim(claim checkers.Claim, info driver.Info) error {
	switch _, known := checkers.Define(claim); {
	case !known:
		if meant := textfmt.Nearest(string(claim), xslices.Strings(checkers.Claims())); meant != "" {
			return fmt.Errorf("unknown claim %q: did you mean %s? See assay help claims", claim, meant)
		}
		return fmt.Errorf("unknown claim %q: see assay help claims", claim)
	case claim == checkers.Converges && !info.Inspects:
		return errors.New("converges cannot be checked, because the driver has no way to read a node's own state: " +
			"configure one, or remove the claim")
	case !canCheck(info, claim):
		return fmt.Errorf("%s cannot be checked with any workload of this driver (%s)",
			claim, strings.Join(info.Workloads, ", "))
	}
	return nil
}

func canCheck(info driver.Info, c checkers.Claim) bool {
	return slices.ContainsFunc(info.Workloads, func(name string) bool {
		w, err := workloads.ByName(name)
		return err == nil && w.CanJudge(c)
	})
}

// unsupportedWorkload explains why a driver cannot run a workload. Only an unknown name is treated as a misspelling.
func unsupportedWorkload(name, driverName string, supported []string) error {
	if _, err := workloads.ByName(name); err != nil {
		return textfmt.Unknown("workload of the driver "+driverName, name, supported)
	}
	return fmt.Errorf("the driver %s, as configured, lacks operations that the workload %s needs: use one of %s",
		driverName, name, strings.Join(supported, ", "))
}
