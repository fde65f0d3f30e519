package check

import (
	"encoding/json"
	"io"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/known"
	"gyre/internal/ziti/clusterlog/message"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// checkSchema is the version of the format of check --json. Fields may be added, but never change their meaning.
const checkSchema = "gyre.check/1"

// A findingJSON is the JSON form of a finding.
type findingJSON struct {
	Schema   string            `json:"schema"`
	Property string            `json:"property"`
	Status   string            `json:"status"`
	Rung     string            `json:"rung,omitempty"`
	Service  entityJSON        `json:"service"`
	Router   entityJSON        `json:"router"`
	Host     entityJSON        `json:"host"`
	From     time.Time         `json:"from"`
	To       time.Time         `json:"to"`
	Going    bool              `json:"going"` // it had not stopped when the log ended
	Creates  uint64            `json:"creates"`
	PeriodMS int64             `json:"period_ms"`
	DarkMS   int64             `json:"dark_ms"` // how long there was no terminator, in all
	IDs      int               `json:"ids"`
	Twins    bool              `json:"twins"`              // two processes with one identity
	Machines []string          `json:"machines,omitempty"` // that they connect from
	Hidden   []string          `json:"hidden,omitempty"`   // what the log would have to show for a surer verdict
	Deletes  map[string]uint64 `json:"deletes"`
	Causes   map[string]uint64 `json:"causes"`
	Before   string            `json:"before"`            // what happened within a minute before it began, or none
	Bug      string            `json:"bug,omitempty"`     // that it looks most like
	Near     int               `json:"near,omitempty"`    // how near it is, in percent
	Refused  uint64            `json:"refused,omitempty"` // how often clients or programs asked in vain
	Failure  string            `json:"failure,omitempty"` // what they were told
	Offline  []string          `json:"offline,omitempty"` // routers that have its terminators and no connection
	SDK      string            `json:"sdk,omitempty"`     // of the program that hosts the service
	Text     string            `json:"text"`
}

type entityJSON struct {
	ID   string `json:"id"`
	Name string `json:"name"` // the id if the name is not known
}

// A summaryJSON is the last object of the output and describes the whole log.
type summaryJSON struct {
	Schema  string    `json:"schema"`
	Status  string    `json:"status"` // of the whole log
	From    time.Time `json:"from"`
	To      time.Time `json:"to"`
	Lines   uint64    `json:"lines"`
	Bad     uint64    `json:"bad_lines"`
	Creates uint64    `json:"creates"`
	Deletes uint64    `json:"deletes"`

	Missing []missingJSON `json:"missing_logs,omitempty"` // of controllers that led
	Unread  []unreadJSON  `json:"unread,omitempty"`       // events
	Clues   []clueJSON    `json:"clues,omitempty"`        // in ordinary logs
	Unknown []string      `json:"unknown,omitempty"`      // the first errors that Gyre cannot explain

	Suspects []suspectJSON `json:"suspects,omitempty"` // unknown errors that could explain a clue or a finding
}

// suspectJSON is an error that Gyre does not know, and because of which a cause is not known.
type suspectJSON struct {
	Text     string   `json:"text"`
	File     string   `json:"file"`
	Line     uint64   `json:"line,omitempty"`
	Source   string   `json:"source,omitempty"` // the function that logged it
	Symptoms []string `json:"symptoms"`         // the texts of clues, and the places of findings
}

// clueJSON is a message that explains why something went wrong.
type clueJSON struct {
	Text  string    `json:"text"`
	Times uint64    `json:"times"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	Quote string    `json:"quote,omitempty"` // the line, if it has a reason

	Function string `json:"function,omitempty"` // of a panic: the first function of OpenZiti in its stack

	Sure string `json:"sure,omitempty"` // what it means in any case

	// The likely cause, and all that the rest of the log leaves.
	Why    string      `json:"why"`
	Until  string      `json:"until"` // what to do
	Causes []causeJSON `json:"causes"`

	Certain  bool     `json:"certain"`             // the sources show no other cause
	RuledOut []string `json:"ruled_out,omitempty"` // causes that the log's date or version excludes, and why
}

// causeJSON is one thing that a message can mean.
type causeJSON struct {
	Why      string `json:"why"`
	Versions string `json:"versions,omitempty"` // that have it
	Until    string `json:"until"`
	If       string `json:"if,omitempty"` // what tells it from the other causes
	Scenario string `json:"scenario,omitempty"`

	Cautions []string `json:"cautions,omitempty"` // harm that the commands in Until can do
	Bugs     []string `json:"bugs,omitempty"`     // as gyre list bugs names them
}

func toClueJSON(c *oscillation.Clue) clueJSON {
	o := clueJSON{Text: c.Text, Times: c.Times, From: c.From, To: c.To, Quote: c.Quote, Sure: c.Sure, Why: c.Causes[0].Why,
		Until: c.Causes[0].Until, Certain: c.Basis == message.Certain, RuledOut: c.RuledOut, Function: c.Function}
	for _, cause := range c.Causes {
		o.Causes = append(o.Causes, causeJSON{
			cause.Why, cause.Versions(), cause.Until, cause.If, cause.Scenario, message.Cautions(cause.Until, c.Versions),
			cause.Bugs(),
		})
	}
	return o
}

// unreadJSON says which events could not be read. Without a line, that is the rest of the file.
type unreadJSON struct {
	File   string `json:"file"`
	Line   uint64 `json:"line,omitempty"`
	Lines  uint64 `json:"lines,omitempty"`
	Reason string `json:"reason"`
}

type missingJSON struct {
	Controller string    `json:"controller"`
	From       time.Time `json:"from"`
	To         time.Time `json:"to"`
}

// toFindingJSON converts a finding to its JSON form and adds the matching known bug, if any.
func toFindingJSON(f *oscillation.Finding) findingJSON {
	out := findingJSON{
		Schema: checkSchema, Property: f.Verdict.Property, Status: f.Verdict.Status.String(),
		Service: entityJSON{f.Service, f.Names.Service}, Router: entityJSON{f.Router, f.Names.Router},
		Host: entityJSON{f.Host, f.Names.Host}, From: f.From, To: f.To, Going: f.Going, Creates: f.Creates,
		PeriodMS: f.Period.Milliseconds(), DarkMS: f.Dark.Milliseconds(), IDs: f.IDs, Twins: f.Twins,
		Machines: f.Machines, Hidden: f.Hidden, Refused: f.Refused, Failure: f.Failure, Offline: f.Away, SDK: f.SDK,
		Deletes: map[string]uint64{}, Causes: map[string]uint64{}, Before: f.Before.String(), Text: f.Text(),
	}
	if f.Verdict.Status == verdict.Violated {
		// The rung is the strength of the evidence for the violation.
		out.Rung = f.Verdict.Rung.String()
		if bug, similarity := known.Nearest(f); bug != nil {
			out.Bug, out.Near = bug.Name, similarity
		}
	}
	// Nearest matches oscillations; Explain gives the likely cause of a missing or orphaned terminator.
	if bug := known.Explain(f); bug != nil {
		out.Bug = bug.Name
	}
	for by, n := range f.Deletes {
		out.Deletes[by.String()] = n
	}
	for cause, n := range f.Causes {
		out.Causes[cause.String()] = n
	}
	return out
}

// printJSON writes a JSON line for each finding, then one with the summary of the log.
func (c *command) printJSON(
	w io.Writer, detector *oscillation.Detector, findings []oscillation.Finding, log *eventlog.Log,
) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	for i := range findings {
		if err := encoder.Encode(toFindingJSON(&findings[i])); err != nil {
			return err
		}
	}
	period := coveredPeriod(detector, log)
	summary := summaryJSON{Schema: "gyre.check.sums/1", Status: overallStatus(detector, log).String(),
		From: period.From, To: period.To,
		Creates: detector.Seen.Creates, Deletes: detector.Seen.Deletes, Unknown: c.unknownLines(log)}
	for _, f := range log.Files {
		summary.Lines += f.Lines
		for _, b := range f.Bad {
			summary.Bad += b.Lines
			if b.Lost {
				summary.Unread = append(summary.Unread, unreadJSON{f.Title(), b.First, b.Lines, b.Reason.Error()})
			}
		}
		if f.Err != nil {
			summary.Unread = append(summary.Unread, unreadJSON{File: f.Title(), Reason: safefile.Reason(f.Err).Error()})
		}
	}
	// Only the leading controller logs changes, so list the intervals for which its log was not supplied.
	for _, m := range detector.MissingLeaderLogs() {
		summary.Missing = append(summary.Missing, missingJSON{m.Leader, m.From, m.To})
	}
	// Clues are known diagnostic messages that were found in text logs.
	clues, suspects := c.weigh(detector, findings, log)
	for i := range clues {
		summary.Clues = append(summary.Clues, toClueJSON(&clues[i]))
	}
	for _, s := range c.shownSuspects(suspects) {
		if s.File.Unwrapped {
			s.Number = 0
		}
		summary.Suspects = append(summary.Suspects, suspectJSON{s.Text, s.File.Title(), s.Number, s.Source, s.symptoms})
	}
	return encoder.Encode(summary)
}
