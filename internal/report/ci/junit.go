package ci

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"time"
)

// The elements of JUnit XML that all common readers understand.
type (
	junitSuites struct {
		XMLName  xml.Name     `xml:"testsuites"`
		Name     string       `xml:"name,attr"`
		Tests    int          `xml:"tests,attr"`
		Failures int          `xml:"failures,attr"`
		Errors   int          `xml:"errors,attr"`
		Skipped  int          `xml:"skipped,attr"`
		Time     string       `xml:"time,attr"`
		Suites   []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name       string          `xml:"name,attr"`
		Tests      int             `xml:"tests,attr"`
		Failures   int             `xml:"failures,attr"`
		Errors     int             `xml:"errors,attr"`
		Skipped    int             `xml:"skipped,attr"`
		Time       string          `xml:"time,attr"`
		Timestamp  string          `xml:"timestamp,attr,omitempty"`
		Properties []junitProperty `xml:"properties>property,omitempty"`
		Cases      []junitCase     `xml:"testcase"`
	}
	junitProperty struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	junitCase struct {
		Name    string       `xml:"name,attr"`
		Class   string       `xml:"classname,attr"`
		File    string       `xml:"file,attr,omitempty"`
		Line    int          `xml:"line,attr,omitempty"`
		Time    string       `xml:"time,attr"`
		Failure *junitResult `xml:"failure"`
		Error   *junitResult `xml:"error"`
		Skipped *junitResult `xml:"skipped"`
		Out     string       `xml:"system-out,omitempty"`
	}
	junitResult struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
)

// JUnit renders a report as JUnit XML. Each algorithm is a suite. Each bucket, and each property that holds, is a case
// of it. New and changed violations fail, known ones and what was left out are skipped, and a case without a verdict is
// an error.
func JUnit(r *Report) string {
	all := junitSuites{Name: r.Tool, Time: seconds(r.Wall)}
	for _, name := range suites(r) {
		s := junitSuite{Name: name, Timestamp: stamp(r.Start)}
		s.Properties = append(s.Properties, junitProperty{"version", r.Version}, junitProperty{"command", valid(r.Command)})
		for _, f := range r.Facts {
			s.Properties = append(s.Properties, junitProperty{valid(f[0]), valid(f[1])})
		}
		var wall time.Duration
		for i := range r.Cases {
			if c := &r.Cases[i]; suiteOf(c) == name {
				j := junitOf(c)
				if r.Tests {
					j.Name, j.Class = valid(c.Bucket.Class), valid(name)
				}
				s.add(j)
				wall += c.Wall
			}
		}
		s.Time = seconds(wall)
		all.add(s)
	}
	if s := commandSuite(r); len(s.Cases) > 0 {
		all.add(s)
	}
	text, err := xml.MarshalIndent(all, "", "  ")
	if err != nil { // cannot happen: everything here has a form in XML
		panic(err)
	}
	return xml.Header + string(text) + "\n"
}

// commandSuite has a case for each problem of the command itself.
func commandSuite(r *Report) junitSuite {
	s := junitSuite{Name: r.Tool, Timestamp: stamp(r.Start), Time: seconds(0)}
	for _, n := range r.Notices {
		c := junitCase{Name: "the command itself", Class: className(r.Tool), Time: seconds(0)}
		if n.Error {
			c.Error = &junitResult{Message: valid(n.Text), Type: "gyre"}
		} else {
			c.Out = valid(n.Text)
		}
		s.add(c)
	}
	return s
}

func (s *junitSuites) add(suite junitSuite) {
	s.Tests += suite.Tests
	s.Failures += suite.Failures
	s.Errors += suite.Errors
	s.Skipped += suite.Skipped
	s.Suites = append(s.Suites, suite)
}

func (s *junitSuite) add(c junitCase) {
	s.Tests++
	switch {
	case c.Failure != nil:
		s.Failures++
	case c.Error != nil:
		s.Errors++
	case c.Skipped != nil:
		s.Skipped++
	}
	s.Cases = append(s.Cases, c)
}

// suites returns the names of the suites in the order of their first cases.
func suites(r *Report) []string {
	var names []string
	for i := range r.Cases {
		if name := suiteOf(&r.Cases[i]); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// suiteOf returns the suite of a case. An unreadable file has no algorithm.
func suiteOf(c *Case) string {
	if c.Bucket.Algorithm == "" {
		return "corpus"
	}
	return c.Bucket.Algorithm
}

func className(suite string) string {
	return "gyre." + strings.NewReplacer(".", "_", " ", "_").Replace(suite)
}

func junitOf(c *Case) junitCase {
	j := junitCase{
		Name: valid(c.Name()), Class: className(suiteOf(c)), File: valid(c.File), Line: c.First, Time: seconds(c.Wall),
	}
	if c.Status == Recorded || c.Status == Changed || c.Bucket.Property == "" { // in a replay each file is a case
		j.Name = valid(strings.TrimSpace(j.Name + " " + c.File))
	}
	message := c.Status.String()
	if c.Detail != "" {
		message = c.Detail
	}
	if c.Text != "" {
		message += ": " + c.Text
	}
	result := &junitResult{Message: valid(message), Type: valid(c.Bucket.Property), Text: valid(c.body())}
	switch c.Status {
	case Changed, New:
		j.Failure = result
	case Bad:
		j.Error = result
	case Known, LeftOut:
		result.Text, result.Type = "", ""
		j.Skipped = result
	case Recorded:
		j.Out = valid(c.Text)
	}
	return j
}

// body returns everything there is to say about a case, as plain text.
func (c *Case) body() string {
	var b strings.Builder
	line := func(key, value string) {
		if value != "" {
			fmt.Fprintf(&b, "%-9s %s\n", key, value)
		}
	}
	line("bucket", c.Bucket.String())
	line("seed", c.Seed)
	line("file", c.File)
	line("reproduce", c.Repeat)
	for _, m := range c.More {
		fmt.Fprintf(&b, "%s\n", m)
	}
	if c.Plan != "" {
		fmt.Fprintf(&b, "\n%s", c.Plan)
	}
	if len(c.Trace) > 0 {
		fmt.Fprintf(&b, "\n%s\n", strings.Join(c.Trace, "\n"))
	}
	return b.String()
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }

// stamp renders a time as JUnit expects it: ISO 8601 without a zone, in UTC.
func stamp(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format("2006-01-02T15:04:05")
}
