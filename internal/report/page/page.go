// Package page renders reports as self-contained HTML files, which need neither the network nor other files.
//
// The verdict is in the HTML itself, so it can be read without JavaScript. The scripts in the directory assets
// draw the charts from the compressed data of the run. The directory libraries rebuilds the third-party code.
package page

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"time"

	"gyre/internal/display"
	"gyre/internal/explain"
	"gyre/internal/redact"
	"gyre/internal/report/recording"
	"gyre/sim"
)

// Report is the content of a report.
type Report struct {
	Title    string // name of the scenario
	Story    string // one-sentence description of the scenario
	Command  string // command that reproduces the runs, or empty
	Scenario string // its text, or empty
	Runs     []Run
	Start    time.Time // when the run began, if it is a real one
}

// Run is one run of the scenario.
type Run struct {
	Name     string    // of the release or algorithm
	Verdicts []Verdict // the most important one first; there is one at least
	Playback *recording.Run

	Remarks       []string       // sentences that follow the first verdict
	Rates         [][]string     // a table that follows them, with its headings first; may be nil
	Contradiction *Contradiction // nil if the run has none
}

// A Contradiction has the few operations of a history that no order explains.
type Contradiction struct {
	Subject    string         // what they operate on
	Text       string         // why they contradict each other
	Operations []explain.Step // in the order of their calls
	Earlier    int            // operations that are left out
	Picture    string         // the command that draws them
}

// Verdict is the verdict on one property.
type Verdict struct {
	Property string
	Why      string // why the property matters
	Status   string // holds, violated, unknown or fault
	Rung     string // kind of evidence; empty without a violation
	Proof    string // what that evidence proves
	Subject  string // affected terminator, as in "web on rtr1"
	Text     string // what happened, in one sentence
	More     string // what happened, in detail

	TextHasSubject bool // so a headline need not begin with the subject

	At     sim.Time
	Period sim.Duration // length of one cycle, if the violation is a spin
	Length sim.Duration // how long the spin was observed

	// Explanation is the story of a violation, or nil. The page opens on the first that it has: the pictures show only
	// its hosts, in the time in which it happens.
	Explanation *explain.Explanation
	Passing     *recording.Run // the run of Explanation.Passing, or nil if it has not been recorded
}

//go:embed assets
var files embed.FS

// scripts are in the order in which the page needs them.
var scripts = []string{
	"copy.js", "libraries.js", "data.js", "timeline.js", "lives.js", "objects.js", "hosts.js", "curves.js", "moment.js",
	"main.js",
}

// Write writes the report as one HTML file, with its styles, scripts and data inlined, and without credentials.
func Write(w io.Writer, p *Report) error {
	p = redact.Value(p)
	data, err := encodeRuns(p)
	if err != nil {
		return err
	}
	style := readAsset("libraries.css") + readAsset("style.css")
	var code strings.Builder
	for _, name := range scripts {
		code.WriteString(readAsset(name) + "\n")
	}
	return layout.Execute(w, struct {
		*Report
		Policy string
		Style  template.CSS
		Data   template.HTML
		Code   template.JS
	}{p, contentSecurityPolicy(style, code.String()), template.CSS(style), template.HTML(data),
		template.JS(code.String())})
}

// contentSecurityPolicy returns a policy that allows only the page's own style and script. Even if a name with
// markup escaped the templates, it could not run or load anything.
func contentSecurityPolicy(style, code string) string {
	hash := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	return fmt.Sprintf("default-src 'none'; img-src data:; style-src %s; script-src %s", hash(style), hash(code))
}

func readAsset(name string) string {
	text, err := files.ReadFile("assets/" + name)
	if err != nil {
		panic(err) // it is embedded
	}
	return string(text)
}

// StoryOf returns the layout of the explanation of a verdict of the run with the given index, or nil.
func (p *Report) StoryOf(run int, v Verdict) *story {
	passing := -1
	if opening := p.opening(); opening != nil && v.Passing != nil && v.Passing == opening.Passing {
		passing = len(p.Runs) // see encodeRuns
	}
	return newStory(v.Explanation, run, passing)
}

// opening returns the verdict on which the page opens, or nil. That is the first whose explanation names a host.
func (p *Report) opening() *Verdict {
	hasActor := func(s explain.Step) bool { return s.Actor != "" }
	for _, run := range p.Runs {
		for i, v := range run.Verdicts {
			if v.Explanation != nil && slices.ContainsFunc(v.Explanation.Steps, hasActor) {
				return &run.Verdicts[i]
			}
		}
	}
	return nil
}

var layout = template.Must(template.New("page.html").Funcs(template.FuncMap{
	"evidence": display.Evidence,
	"scenario": display.Scenario,
	"storyOf":  func(e *explain.Explanation) *story { return newStory(e, -1, -1) },
}).ParseFS(files, "assets/*.html"))
