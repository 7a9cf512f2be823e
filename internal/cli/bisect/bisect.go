// Package bisect finds the commit of a Git repository at which a test begins to fail. It works in
// a clone, so the user's checkout is never touched.
package bisect

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Answer is the result of testing a commit.
type Answer string

// The answers.
const (
	Good    Answer = "good"
	Bad     Answer = "bad"
	Skipped Answer = "undecided"
)

// Test judges a commit, which is given as its short hash and subject, and is checked out in dir.
type Test func(commit, dir string) Answer

// Run returns the first bad commit after good and up to bad, as its short hash and subject. It returns several
// candidates if commits were skipped. dir is in the repository, and the test gets the same directory of the
// clone. Both ends are tested first, and an unexpected result is an error. Without skips, Run takes 2 +
// log2(commits) tests.
func Run(ctx context.Context, dir, good, bad string, test Test) ([]string, error) {
	clone, err := os.MkdirTemp("", "assay-bisect-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(clone)
	s := &search{ctx: ctx, repo: dir, test: test}
	good, bad = s.resolve(good), s.resolve(bad)
	s.dir = filepath.Join(clone, s.git("rev-parse", "--show-prefix"))
	if s.git("merge-base", good, bad) != good && s.err == nil {
		return nil, fmt.Errorf("the good commit %.12s is not an ancestor of the bad commit %.12s", good, bad)
	}
	s.git("clone", "--quiet", "--shared", "--no-checkout", s.git("rev-parse", "--show-toplevel"), clone)
	s.repo = clone
	s.expect(bad, Bad)
	s.expect(good, Good)
	suspects := s.narrow(good, bad)
	for i, commit := range suspects {
		suspects[i] = s.title(commit)
	}
	return suspects, s.err
}

// search does nothing more after its first error.
type search struct {
	ctx       context.Context
	repo, dir string
	test      Test
	err       error
}

func (s *search) git(args ...string) string {
	if s.err != nil {
		return ""
	}
	var complaint strings.Builder
	cmd := exec.CommandContext(s.ctx, "git", args...)
	cmd.Dir, cmd.Stderr = s.repo, &complaint
	// In a Git hook, these variables point to the user's checkout.
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return name == "GIT_DIR" || name == "GIT_WORK_TREE" || name == "GIT_INDEX_FILE"
	})
	out, err := cmd.Output()
	if err != nil {
		s.err = fmt.Errorf("git %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(complaint.String()))
	}
	return strings.TrimSpace(string(out))
}

func (s *search) resolve(revision string) string {
	return s.git("rev-parse", "--verify", "--end-of-options", revision+"^{commit}")
}

func (s *search) title(commit string) string { return s.git("log", "-1", "--format=%h %s", commit) }

func (s *search) try(commit string) Answer {
	s.git("checkout", "--quiet", "--force", "--detach", commit)
	title := s.title(commit)
	if s.err != nil {
		return Skipped
	}
	answer := s.test(title, s.dir)
	s.err = s.ctx.Err()
	return answer
}

func (s *search) expect(commit string, want Answer) {
	if got := s.try(commit); got != want && s.err == nil {
		s.err = fmt.Errorf("the commit %.12s should be %s, but is %s: choose another one with --%[2]s", commit, want, got)
	}
}

// narrow tests the commit that halves the suspects best, until none is left to test.
func (s *search) narrow(good, bad string) []string {
	cleared, tried := []string{"^" + good}, []string{bad}
	for {
		var suspects []string
		for line := range strings.Lines(s.git(append([]string{"rev-list", "--bisect-all", bad}, cleared...)...)) {
			suspects = append(suspects, strings.Fields(line)[0])
		}
		i := slices.IndexFunc(suspects, func(c string) bool { return !slices.Contains(tried, c) })
		if i < 0 {
			return suspects
		}
		tried = append(tried, suspects[i])
		switch s.try(suspects[i]) {
		case Good:
			cleared = append(cleared, "^"+suspects[i])
		case Bad:
			bad = suspects[i]
		}
	}
}
