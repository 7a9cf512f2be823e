package nightly

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

type junitProblem struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr,omitempty"`
	Text    string `xml:",chardata"`
}

type junitCase struct {
	Class   string        `xml:"classname,attr"`
	Name    string        `xml:"name,attr"`
	Time    string        `xml:"time,attr"`
	Failure *junitProblem `xml:"failure"`
	Error   *junitProblem `xml:"error"`
	Skipped *junitProblem `xml:"skipped"`
}

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Skipped  int         `xml:"skipped,attr,omitempty"`
	Time     string      `xml:"time,attr"`
	Cases    []junitCase `xml:"testcase"`
}

// skippedCase is the status of a case that does not affect the verdict.
const skippedCase = -1

// add appends a case with an exit status, or skippedCase.
func (u *junitSuite) add(c junitCase, status int, message, text string) {
	c.Time = cmp.Or(c.Time, seconds(0))
	switch status {
	case tally.Held:
	case skippedCase:
		c.Skipped = &junitProblem{Message: message, Text: text}
		u.Skipped++
	case tally.Failed:
		c.Error = &junitProblem{message, tally.Word(status), text}
		u.Errors++
	default:
		c.Failure = &junitProblem{message, tally.Word(status), text}
		u.Failures++
	}
	u.Tests++
	u.Cases = append(u.Cases, c)
}

// junitSuites returns a suite for each stage, and the suite "night" with the failures and the remaining time.
func (s *Summary) junitSuites() (suites []junitSuite) {
	rest, problems := s.Took, 0
	for _, st := range s.Stages {
		u := junitSuite{Name: st.Name, Time: seconds(st.Took)}
		for _, c := range st.Cells {
			if c.Broken+c.Failed > 0 && len(s.Failures) > 0 {
				continue // The cell did not pass, and its failure has a case.
			}
			k := junitCase{Class: "assay." + st.Name, Name: c.Name, Time: seconds(st.timeOf(c))}
			u.add(k, c.status(), c.Why, c.details())
		}
		rest -= st.Took
		problems += u.Failures + u.Errors
		suites = append(suites, u)
	}
	u := junitSuite{Name: "night", Time: seconds(max(0, rest))}
	u.addFailures(s.distinct())
	whole := junitCase{Class: "assay.night", Name: "completed every stage", Time: u.Time}
	switch {
	case len(s.Doubts) > 0:
		u.add(whole, tally.Unknown, s.Doubts[0], strings.Join(s.Doubts, "\n"))
	case problems+u.Failures+u.Errors == 0: // No other case shows an interruption, for example.
		u.add(whole, s.ExitStatus(), s.Headline(), s.Headline())
	default:
		u.add(whole, tally.Held, "", "")
	}
	for _, text := range s.Skipped {
		u.add(junitCase{Class: "assay.skipped", Name: text}, skippedCase, text, "")
	}
	for _, text := range s.NotReproduced {
		u.add(junitCase{Class: "assay.not-reproduced", Name: text}, skippedCase, text, "")
	}
	return append(suites, u)
}

func (u *junitSuite) addFailures(failures []Failure) {
	used := map[string]int{}
	for _, f := range failures {
		key, it := f.key(), f.item()
		name := cmp.Or(f.Name, cmp.Or(string(key.Claim), "failed run")+": "+cmp.Or(key.Detail, key.Setting))
		used[name]++
		if used[name] > 1 { // Readers keep only one case of a name.
			name += fmt.Sprintf(" (%d)", used[name])
		}
		status, message := tally.Broken, "New: "+f.Sentence()
		if len(f.Claims) == 0 {
			status = tally.Failed
		}
		if f.Accepted != "" {
			status, message = skippedCase, it.Text
		} else if f.Since != "" {
			message = "Known since " + f.Since + ": " + f.Sentence()
		}
		lines := slices.Concat([]string{message}, report.Numbered(it.Steps), []string{f.where()}, it.Facts)
		if f.Command != "" {
			lines = append(lines, "Run it again: "+f.Command)
		}
		u.add(junitCase{Class: "assay.failure", Name: name}, status, message, strings.Join(lines, "\n"))
	}
}

// JUnit writes the summary as CI systems read it: a test case for each failure, and for each cell without one.
// What is unknown fails too. Accepted failures and omissions are skipped cases.
func (s *Summary) JUnit(w io.Writer) error {
	out := struct {
		XMLName xml.Name     `xml:"testsuites"`
		Name    string       `xml:"name,attr"`
		Suites  []junitSuite `xml:"testsuite"`
	}{Name: "assay nightly " + s.Date, Suites: s.junitSuites()}

	text, err := xml.MarshalIndent(out, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	return err
}

// details is the text of a test case that did not pass. It repeats the reason, because GitLab
// shows the text and not the message attribute.
func (c *Cell) details() string {
	var b strings.Builder
	if c.Why != "" {
		b.WriteString(c.Why + "\n")
	}
	if c.Command != "" {
		b.WriteString("Run it again: " + c.Command + "\n")
	}
	fmt.Fprintf(&b, "%s, %s: %d broken, %d unknown; %s failed",
		textfmt.Plural(c.Runs, "run"),
		textfmt.Plural(c.Promises, "check"), c.Broken, c.Unknown, textfmt.Plural(c.Failed, "run"))
	return b.String()
}

// timeOf returns the measured time of a cell. Without a measurement it returns the cell's share of
// the stage's time, in proportion to its runs.
func (st *Stage) timeOf(c *Cell) time.Duration {
	if c.Took > 0 || c.Runs == 0 {
		return c.Took
	}
	return st.Took / time.Duration(st.total().Runs) * time.Duration(c.Runs)
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }
