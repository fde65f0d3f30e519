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
	"strings"
	"time"

	"gyre/internal/report/recording"
	"gyre/sim"
)

// Report is the content of a report.
type Report struct {
	Title   string // name of the scenario
	Story   string // one-sentence description of the scenario
	Command string // command that reproduces the runs
	Runs    []Run
	Start   time.Time // when the run began, if it is a real one
}

// Run is one run of the scenario.
type Run struct {
	Name     string    // of the release or algorithm
	Verdicts []Verdict // the most important one first; there is one at least
	Playback *recording.Run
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
	At       sim.Time
	Period   sim.Duration // length of one cycle, if the violation is a spin
	Length   sim.Duration // how long the spin was observed
	Steps    []Step       // causal chain that led to the violation, oldest first
	Repeats  bool         // whether the last step leads back to the first
	Marked   []int        // the events involved, as indexes in the run; if there are any, the page opens at the violation
}

// Step is one step on the way to a violation.
type Step struct {
	At   sim.Time
	Text string
}

//go:embed assets
var files embed.FS

// scripts are in the order in which the page needs them.
var scripts = []string{
	"copy.js", "libraries.js", "data.js", "timeline.js", "lives.js", "objects.js", "hosts.js", "curves.js", "moment.js",
	"main.js",
}

// Write writes the report as one HTML file, with its styles, scripts and data inlined.
func Write(w io.Writer, p *Report) error {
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

// causalChain passes a verdict and the index of its run to the template that lists the steps to a violation.
type causalChain struct {
	Verdict
	Run int
}

var layout = template.Must(template.New("page.html").Funcs(template.FuncMap{
	"way": func(run int, v Verdict) causalChain { return causalChain{v, run} },
}).ParseFS(files, "assets/*.html"))
