package ci

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/harness/evidence"
)

// junitTextMax limits the text of a result. libxml2, which GitLab uses, rejects a file with a text of over 10 MB.
const junitTextMax = 5 << 20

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

		names map[string]int // how many cases have asked for each name
	}
	junitProperties struct {
		List []junitProperty `xml:"property"`
	}
	junitProperty struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	junitCase struct {
		Name       string           `xml:"name,attr"`
		Class      string           `xml:"classname,attr"`
		File       string           `xml:"file,attr,omitempty"`
		Line       int              `xml:"line,attr,omitempty"`
		Time       string           `xml:"time,attr"`
		Properties *junitProperties `xml:"properties"`
		Failure    *junitResult     `xml:"failure"`
		Error      *junitResult     `xml:"error"`
		Skipped    *junitResult     `xml:"skipped"`
		Out        string           `xml:"system-out,omitempty"`
	}
	junitResult struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",chardata"`
	}
)

// JUnit renders a report as JUnit XML, with a suite for each algorithm under test (or each package, for Go tests) and a
// test case for each result. What fails the job is a failure, and a result without a verdict is an error. A fixed
// finding passes. Other findings and skipped checks are skipped. A test that was searched exhaustively has the
// property "exhaustive", with the value "complete" or "incomplete".
func JUnit(r *Report) string {
	all := junitSuites{Name: r.Tool, Time: seconds(r.Wall)}
	for _, name := range suiteNames(r) {
		suite := junitSuite{Name: name, Timestamp: junitTimestamp(r.Start)}
		suite.Properties = append(suite.Properties, junitProperty{"version", r.Version},
			junitProperty{"command", sanitize(r.Command)})
		for _, f := range r.Facts {
			suite.Properties = append(suite.Properties, junitProperty{sanitize(f[0]), sanitize(f[1])})
		}
		var wall time.Duration
		for i := range r.Cases {
			if c := &r.Cases[i]; suiteOf(r, c) == name {
				suite.add(namedJUnitCase(r, c))
				wall += c.Wall
			}
		}
		suite.Time = seconds(wall)
		all.add(suite)
	}
	if suite := noticeSuite(r); len(suite.Cases) > 0 {
		all.add(suite)
	}
	text, err := xml.MarshalIndent(all, "", "  ")
	if err != nil { // cannot happen: everything here has a form in XML
		panic(err)
	}
	return xml.Header + string(text) + "\n"
}

// namedJUnitCase converts c to a JUnit test case, with a name that identifies it among the cases of the report.
func namedJUnitCase(r *Report, c *Case) junitCase {
	testCase := toJUnitCase(r, c)
	if r.Tests { // For Go tests, Bucket.Class holds the name of the test, and the suite is its package.
		testCase.Name, testCase.Class = sanitize(c.Bucket.Class), sanitize(suiteOf(r, c))
	}
	if c.Problem != nil && c.Bucket == (evidence.Bucket{}) {
		testCase.Name = sanitize(cmp.Or(c.Problem.Name, c.Problem.Reason))
	}
	// CI systems show only one of several test cases with the same name.
	if c.Finding != nil && sharesBucket(r, c) {
		testCase.Name += " [" + c.Finding.ID + "]"
	}
	return testCase
}

// sharesBucket reports whether another case of the report has the bucket of c, as two findings of one test do.
func sharesBucket(r *Report, c *Case) bool {
	for i := range r.Cases {
		if other := &r.Cases[i]; other != c && other.Bucket == c.Bucket {
			return true
		}
	}
	return false
}

// noticeSuite returns a suite with one test case for each notice of the report. A notice is a problem of the command
// itself, such as an interruption, which CI systems would otherwise not show.
func noticeSuite(r *Report) junitSuite {
	suite := junitSuite{Name: r.Tool, Timestamp: junitTimestamp(r.Start), Time: seconds(0)}
	for _, notice := range r.AllNotices() {
		c := junitCase{Name: "the command itself", Class: className(r.Tool), Time: seconds(0)}
		if notice.Error {
			c.Error = &junitResult{Message: sanitize(notice.Text), Type: "gyre"}
		} else {
			c.Out = sanitize(notice.Text)
		}
		suite.add(c)
	}
	return suite
}

func (s *junitSuites) add(suite junitSuite) {
	s.Tests += suite.Tests
	s.Failures += suite.Failures
	s.Errors += suite.Errors
	s.Skipped += suite.Skipped
	s.Suites = append(s.Suites, suite)
}

// add appends a test case to the suite and updates the suite's counts. It numbers the cases that have the same name,
// since a CI system might show only the one that passes.
func (s *junitSuite) add(c junitCase) {
	if s.names == nil {
		s.names = map[string]int{}
	}
	c.Name = cmp.Or(truncate(c.Name, textMax), "unnamed")
	s.names[c.Name]++
	if n := s.names[c.Name]; n > 1 {
		c.Name += fmt.Sprintf(" (%d)", n)
	}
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

// suiteNames returns the names of the suites in the order of their first cases.
func suiteNames(r *Report) []string {
	var names []string
	for i := range r.Cases {
		if name := suiteOf(r, &r.Cases[i]); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// suiteOf returns the suite of a case. An unreadable file has no algorithm, nor have most problems.
func suiteOf(r *Report, c *Case) string {
	if c.Problem != nil {
		return cmp.Or(c.Bucket.Algorithm, r.Tool+" problems")
	}
	return cmp.Or(c.Bucket.Algorithm, "corpus")
}

func className(suite string) string {
	return "gyre." + strings.NewReplacer(".", "_", " ", "_").Replace(suite)
}

// toJUnitCase converts one result of a report to a JUnit test case, whose result element depends on the status. The
// result of replaying a saved scenario has the file's path in its name, since several files can show the same kind of
// violation.
func toJUnitCase(r *Report, c *Case) junitCase {
	testCase := junitCase{
		Name: sanitize(c.Name()), Class: className(suiteOf(r, c)), File: sanitize(c.File), Line: c.First,
		Time: seconds(c.Wall),
	}
	if isReplayedFile := c.Status == Recorded || c.Status == Changed || c.Bucket.Property == ""; isReplayedFile {
		testCase.Name = sanitize(strings.TrimSpace(testCase.Name + " " + c.File))
	}
	if c.File == "" && c.Source != nil {
		testCase.File, testCase.Line = sanitize(c.Source.File), c.Source.Line
	}
	if e := c.Exhaustive; e != nil {
		testCase.Properties = &junitProperties{[]junitProperty{{"exhaustive", e.Verdict()}}}
		testCase.Out = sanitize(e.String())
	}
	testCase.setResult(c)
	return testCase
}

// setResult gives the test case the result that stands for the status of c: a failure if it fails the job, an error if
// there is no verdict, and skipped if it was not checked or is tolerated. Otherwise the test case passes, at most with
// some output.
func (t *junitCase) setResult(c *Case) {
	message := c.Label()
	clause, _, hasRemarks := strings.Cut(c.Text, "; ")
	if clause != "" {
		message += ": " + clause
	}
	if c.Problem != nil {
		message = problemHeading(c.Problem)
	}
	text := c.plainText()
	if len(message) > textMax || hasRemarks { // CI systems show the message as a heading.
		message, text = truncate(message, textMax), c.Text+"\n\n"+text
	}
	result := &junitResult{
		Message: sanitize(message), Type: sanitize(c.Bucket.Property), Text: truncate(sanitize(text), junitTextMax),
	}
	switch c.Status {
	case Changed, StillFailing, New:
		t.Failure = result
	case Bad:
		t.Error = result
	case Known, Warning, Stale, LeftOut:
		result.Text, result.Type = "", ""
		t.Skipped = result
		lines := c.Remarks()
		if hasRemarks {
			lines = append([]string{c.Text}, lines...)
		}
		t.Out = sanitize(strings.Join(lines, "\n"))
	case Preexisting, Waived: // No saved file has the details of these.
		t.Out, result.Text, result.Type = result.Text, "", ""
		t.Skipped = result
	case Fixed:
		t.Out = result.Message
		if hasRemarks {
			t.Out = sanitize(c.Label() + ": " + c.Text)
		}
	case Recorded:
		t.Out = sanitize(c.Text)
	}
}

// plainText returns the full description of a case as plain text: its identity, the command that reproduces it,
// the scenario and the trace.
func (c *Case) plainText() string {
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
	if c.Problem != nil {
		fmt.Fprintf(&b, "%s\n", c.problemText())
	}
	for _, m := range slices.Concat(c.Remarks(), c.blame().Details(explanationWidth), c.details()) {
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

// junitTimestamp renders a time as JUnit expects it: ISO 8601 without a zone, in UTC.
func junitTimestamp(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format("2006-01-02T15:04:05")
}
