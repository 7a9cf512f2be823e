package assemble

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"

	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
)

// clientsEnv passes the clients their part of the setting. In the program world they run on a simulated
// machine, which cannot read the host's files.
const clientsEnv = "ASSAY_SETTING"

// clientsView is what the clients' program knows. It omits how nodes are started, so that editing a
// command or a comment does not disturb the clients.
type clientsView struct {
	Subject, Setting string
	System           format.System
	Env              map[string]string
}

var envCall = regexp.MustCompile(`\benv\s+\\"(\w+)`)

// clients returns the clients' program for the program world, and its environment.
func (a *assembler) clients(subjectName, setting string) (program.Program, []string, error) {
	s := a.system
	view := clientsView{Subject: subjectName, Setting: setting, Env: map[string]string{}, System: format.System{
		Driver: s.Driver, Vars: s.Vars, Setup: s.Setup, Actions: s.Actions, States: s.States, Invariants: s.Invariants,
		Workload: s.Workload, Leader: s.Leader, Membership: s.Membership,
	}}
	for _, r := range s.Roles {
		role := format.Role{Count: r.Value.Count, Scales: r.Value.Scales, Clients: r.Value.Clients,
			Ports: r.Value.Ports, Ready: r.Value.Ready, Bootstrap: r.Value.Bootstrap,
			Go: format.Go{Package: cmp.Or(r.Value.Go.Package, "unused")}, Variants: map[string]format.Variant{}}
		role.Hostname, role.Aliases = r.Value.Hostname, r.Value.Aliases
		if next := r.Value.Upgrade; next != nil { // the packages are reported as the nodes' versions
			role.Upgrade = &format.Upgrade{Go: format.Go{Package: next.Go.Package}}
		}
		for name := range r.Value.Variants {
			role.Variants[name] = format.Variant{}
		}
		view.System.Roles = append(view.System.Roles, format.Entry[format.Role]{Name: r.Name, Value: role})
	}
	text, err := json.Marshal(view.System)
	if err != nil {
		return program.Program{}, nil, err
	}
	for _, m := range envCall.FindAllSubmatch(text, -1) {
		if value, ok := a.host.Getenv(string(m[1])); ok {
			view.Env[string(m[1])] = value
		}
	}
	text, err = json.Marshal(view)
	clients := program.Program{Package: sources.Module + "/subject/subjectfile/assay-clients"}
	if name, _ := s.Driver.Chosen(); name == "grpc" {
		clients.Tags = []string{"assay_grpc"}
	}
	return clients, []string{clientsEnv + "=" + string(text)}, err
}

// ClientsSetting returns the setting whose clients this program is to run, with the run's release, options and
// quorums applied. The clients need nothing else, so a test may rename the subject and add workloads and faults.
func ClientsSetting() (*subject.Setting, error) {
	text, ok := os.LookupEnv(clientsEnv)
	if !ok {
		return nil, errors.New("this program runs the clients of a subject file in the simulator; " +
			"assay run -f starts it")
	}
	var view clientsView
	if err := json.Unmarshal([]byte(text), &view); err != nil {
		return nil, fmt.Errorf("reading %s: %w", clientsEnv, err)
	}
	r, err := Setting(view.Subject, view.Setting, view.System, Host{
		Getenv: func(name string) (string, bool) { value, ok := view.Env[name]; return value, ok },
		Locate: func(path string) (string, error) { return path, nil },
		Read:   func(string) ([]byte, error) { return nil, fs.ErrNotExist },
	})
	return &r.Setting, err
}
