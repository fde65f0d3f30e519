package check

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/report/page"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/report/clusterrecording"
)

// placesShown is how many places a page about a log has pictures of.
const placesShown = 100

// writePage writes the HTML report for --html. It shows a timeline for up to placesShown places (a place is one service
// at one router and host): first those with findings, then those with the most creates. Which these are is known only
// after a first pass over the log, so it reads the log a second time to record their history.
func (c *command) writePage(
	args []string, detector *oscillation.Detector, findings []oscillation.Finding, log *eventlog.Log,
) error {
	// places maps the ids of each place to show to its display names.
	places := map[oscillation.Place]oscillation.Place{}
	run := page.Run{Name: "a real cluster"}
	for i := range findings {
		f := &findings[i]
		if len(places) == placesShown {
			break
		}
		places[f.Place] = f.Names
		run.Verdicts = append(run.Verdicts, pageVerdict(f))
	}
	if len(run.Verdicts) == 0 {
		run.Verdicts = []page.Verdict{{Status: overallStatus(detector, log).String(),
			Text: strings.TrimSuffix(noOscillationText(detector, log), ".")}}
	}
	addBusiestPlaces(places, detector)

	recorder := clusterrecording.RecordLog(detector, places)
	for e := range log.Again().Events() {
		c.aliases.Hide(e)
		recorder.Add(e)
	}
	run.Playback = recorder.Run()
	return c.savePage(args, detector, run)
}

// pageVerdict converts a finding to the form in which the HTML report shows it.
func pageVerdict(f *oscillation.Finding) page.Verdict {
	v := page.Verdict{
		Property: f.Verdict.Property, Why: propertyRationale(f.Verdict.Property), Status: f.Verdict.Status.String(),
		Subject: f.Names.String(), Text: eventlog.Clean(f.Text()), At: f.Verdict.At, Period: f.Verdict.Period,
		Length: f.Verdict.Length,
	}
	// The rung is the strength of the evidence for the violation.
	if f.Verdict.Status == verdict.Violated && f.Verdict.Rung != verdict.None {
		v.Rung, v.Proof = f.Verdict.Rung.String(), "nobody changed anything, and the log would show it"
	}
	return v
}

// addBusiestPlaces fills places, which maps the ids of a place to its display names, up to placesShown entries with the
// places at which the most terminators were created.
func addBusiestPlaces(places map[oscillation.Place]oscillation.Place, detector *oscillation.Detector) {
	byCreates := slices.SortedFunc(maps.Keys(detector.Places), func(a, b oscillation.Place) int {
		return cmp.Or(cmp.Compare(detector.Places[b].Creates, detector.Places[a].Creates),
			cmp.Compare(a.String(), b.String()))
	})
	for _, p := range byCreates {
		if len(places) < placesShown {
			places[p] = detector.Places[p].Names
		}
	}
}

// savePage renders run as HTML into the file that --html names. args are the paths of the logs, for the command line
// that the page shows.
func (c *command) savePage(args []string, detector *oscillation.Detector, run page.Run) error {
	var files []string
	for _, name := range args {
		files = append(files, c.displayName(name))
	}
	var b bytes.Buffer
	err := page.Write(&b, &page.Report{
		Title: "gyre check", Story: "What the event log of a real cluster shows. Times are in UTC.", Start: detector.From,
		Command: "gyre check " + strings.Join(files, " "), Runs: []page.Run{run},
	})
	if err != nil {
		return err
	}
	if err := safefile.Replace(c.HTML, b.String()); err != nil {
		return cli.Usage("%s: %w", c.HTML, err)
	}
	return nil
}

// propertyRationale returns the sentence about why a property matters.
func propertyRationale(property string) string {
	for _, p := range checker.Properties() {
		if p.Name == property {
			return p.Why
		}
	}
	return ""
}
