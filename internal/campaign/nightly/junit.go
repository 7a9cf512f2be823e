package nightly

import (
	"encoding/xml"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// JUnit writes the summary as CI systems read it: a test case for each cell. What
// is unknown is a failure too, and each omission is a skipped case.
func (s *Summary) JUnit(w io.Writer) error {
	type problem struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
	type testcase struct {
		Class   string   `xml:"classname,attr"`
		Name    string   `xml:"name,attr"`
		Time    string   `xml:"time,attr"`
		Failure *problem `xml:"failure"`
		Error   *problem `xml:"error"`
		Skipped *problem `xml:"skipped"`
	}
	type testsuite struct {
		Name     string     `xml:"name,attr"`
		Tests    int        `xml:"tests,attr"`
		Failures int        `xml:"failures,attr"`
		Errors   int        `xml:"errors,attr"`
		Skipped  int        `xml:"skipped,attr,omitempty"`
		Time     string     `xml:"time,attr"`
		Cases    []testcase `xml:"testcase"`
	}
	out := struct {
		XMLName xml.Name    `xml:"testsuites"`
		Name    string      `xml:"name,attr"`
		Suites  []testsuite `xml:"testsuite"`
	}{Name: "assay nightly " + s.Date}
	suite := func(name string, took time.Duration, cases []testcase) {
		u := testsuite{Name: name, Tests: len(cases), Time: seconds(took), Cases: cases}
		for _, c := range cases {
			if c.Failure != nil {
				u.Failures++
			}
			if c.Skipped != nil {
				u.Skipped++
			}
			if c.Error != nil {
				u.Errors++
			}
		}
		out.Suites = append(out.Suites, u)
	}
	for _, st := range s.Stages {
		var cases []testcase
		for _, c := range st.Cells {
			k := testcase{Class: "assay." + st.Name, Name: c.Name, Time: seconds(st.timeOf(c))}
			text := c.details()
			switch status := c.status(); status {
			case tally.Failed:
				k.Error = &problem{c.Why, tally.Word(status), text}
			case tally.Broken, tally.Unknown:
				k.Failure = &problem{c.Why, tally.Word(status), text}
			}
			cases = append(cases, k)
		}
		suite(st.Name, st.Took, cases)
	}
	whole := []testcase{{Class: "assay.night", Name: "completed every stage", Time: seconds(0)}}
	if len(s.Doubts) > 0 {
		whole[0].Failure = &problem{s.Doubts[0], "unknown", strings.Join(s.Doubts, "\n")}
	}
	skip := func(class string, texts []string) {
		for _, text := range texts {
			whole = append(whole, testcase{Class: class, Name: text, Time: seconds(0), Skipped: &problem{Message: text}})
		}
	}
	skip("assay.skipped", s.Skipped)
	skip("assay.not-reproduced", s.NotReproduced)
	suite("night", s.Took, whole)
	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}
	enc := xml.NewEncoder(w)
	enc.Indent("", "  ")
	if err := enc.Encode(out); err != nil {
		return err
	}
	_, err := io.WriteString(w, "\n")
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
	runs := 0
	for _, other := range st.Cells {
		runs += other.Runs
	}
	return st.Took / time.Duration(runs) * time.Duration(c.Runs)
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }
