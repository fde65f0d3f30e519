// Package page writes a run as one HTML file that needs nothing else: no network, no other file.
//
// The verdict stands in the HTML itself, so it can be read without scripts. The pictures are drawn by the scripts in
// the folder assets, from the data of the run, which is compressed. The folder libraries rebuilds what is not ours.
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
	Title   string // names the scenario
	Story   string // what happens in it, in a sentence
	Command string // repeats the runs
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
	Why      string // it matters
	Status   string // holds, violated, unknown or fault
	Rung     string // name of the proof; empty without a violation
	Proof    string // what it proves
	Subject  string // the terminator that it is about: web on rtr1
	Text     string // what happened, in a sentence
	More     string // the same in detail
	At       sim.Time
	Period   sim.Duration // of a spin
	Length   sim.Duration // of a spin, as far as it went
	Steps    []Step       // that led to it, oldest first
	Repeats  bool         // the last step leads to the first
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
	"copy.js", "libraries.js", "data.js", "timeline.js", "lives.js", "hosts.js", "curves.js", "moment.js", "main.js",
}

// Write writes the report.
func Write(w io.Writer, p *Report) error {
	data, err := pack(p)
	if err != nil {
		return err
	}
	style := file("libraries.css") + file("style.css")
	var code strings.Builder
	for _, name := range scripts {
		code.WriteString(file(name) + "\n")
	}
	return layout.Execute(w, struct {
		*Report
		Policy string
		Style  template.CSS
		Data   template.HTML
		Code   template.JS
	}{p, policy(style, code.String()), template.CSS(style), template.HTML(data), template.JS(code.String())})
}

// policy forbids the page all but its own style and script. A name that would be markup could do nothing even if it
// slipped through.
func policy(style, code string) string {
	hash := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	return fmt.Sprintf("default-src 'none'; img-src data:; style-src %s; script-src %s", hash(style), hash(code))
}

func file(name string) string {
	text, err := files.ReadFile("assets/" + name)
	if err != nil {
		panic(err) // it is embedded
	}
	return string(text)
}

// way has the steps to a violation of one of the runs.
type way struct {
	Verdict
	Run int
}

var layout = template.Must(template.New("page.html").Funcs(template.FuncMap{
	"way": func(run int, v Verdict) way { return way{v, run} },
}).ParseFS(files, "assets/*.html"))
