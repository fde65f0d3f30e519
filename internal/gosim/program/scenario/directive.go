package scenario

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/harness"
)

// GeneralDirectives defines the timed directives of all scenarios: the generic host and link faults except overload,
// the disk faults, and the directives that control a process. Generated plans depend on the order.
//
// The generic ones act on any harness.World, and package world supplies the actions of the others. Starts means that
// the host is started again when the directive's time is over, and Level that the fault outlives the host's processes.
func GeneralDirectives[W harness.World]() []harness.Row[W] {
	all := slices.DeleteFunc(harness.Faults[W](), func(r harness.Row[W]) bool {
		return r.Usage.Verb() == "overload" // the work of real programs takes no virtual time
	})
	for i := range all {
		if all[i].Usage.Verb() == "crash" {
			// Replace the generic syntax and help text by those for real programs.
			all[i].Usage, all[i].Text = "TIME crash NODES [for=SPAN]", "Kills the programs, as kill -9 does."
		}
	}
	diskFault := func(verb, help string) harness.Row[W] {
		return harness.Row[W]{Usage: harness.Usage("TIME " + verb + " NODES [for=SPAN]"), Text: help, Level: true}
	}
	return append(all, []harness.Row[W]{
		{
			Usage: "TIME unplug NODES [after=N] [state=N] [for=SPAN]",
			Text: "The hosts lose power and their unsynced data, at once or during their Nth " +
				"disk operation. With state=N, part of that data survives, see gyre run --disk-states.",
			Starts: true,
		},
		{
			Usage: "TIME slow-disk NODES by=SPAN [for=SPAN]",
			Text:  "Each sync of a file takes this long; 0s ends the fault.",
			Level: true,
		},
		diskFault("full-disk", "Their disks are full: writes are cut short, and then fail (ENOSPC)."),
		diskFault("read-only-disk", "Their disks are read-only (EROFS)."),
		diskFault("failing-reads", "Files cannot be read (EIO)."),
		diskFault("failing-writes", "Files cannot be written (EIO)."),
		diskFault("failing-syncs", "Syncs fail (EIO), and the data that they covered never reaches the disk."),
		diskFault("wrong-bits", "One bit is flipped in each page that is read from a file."),
		harness.Wipe[W]("NODES"),
		{
			Usage: "TIME tell NODES WORD N",
			Text:  "Writes a line to the programs' standard input: the word and the number, or JSON in their place.",
		},
		{Usage: "TIME stop NODES [for=SPAN]", Text: "Sends SIGTERM, and kills the programs after 30s.", Starts: true},
		{
			Usage:  "TIME upgrade NODES WORD [down=SPAN]",
			Text:   "Kills the programs and starts this one with the same arguments and disk, by default 1s later.",
			Starts: true,
		},
		{Usage: "TIME start NODES", Text: "Restarts programs that have exited."},
	}...)
}

// LoseMessage is the verb of the fault that loses one message.
const LoseMessage = "lose-message"

// aimedDirectives defines the faults that a search aims at events of its baseline run, and never injects at random.
// Adding one therefore leaves the random faults of every seed as they are. Package world supplies their actions.
func aimedDirectives[W harness.World]() []harness.Row[W] {
	return []harness.Row[W]{
		{
			Usage: "TIME " + LoseMessage + " A->B [after=N] for=SPAN",
			Text:  "The next or the Nth message within this time is lost. Unless it is a datagram, the connections break.",
		},
	}
}

// AllDirectives returns the general directives, the aimed ones, and those that only scenarios of a cluster have.
func AllDirectives[W harness.World]() []harness.Row[W] {
	return slices.Concat(GeneralDirectives[W](), aimedDirectives[W](), databaseDirectives[W](), clusterDirectives[W]())
}

// UsageOf returns the syntax of the directive with this verb, which must exist.
func UsageOf(verb string) harness.Usage {
	all := AllDirectives[harness.World]()
	return all[slices.IndexFunc(all, func(r harness.Row[harness.World]) bool { return r.Usage.Verb() == verb })].Usage
}

// FormatDirective formats a directive without its time.
func FormatDirective(d *harness.Directive) string {
	if isJSONTell(d) {
		return fmt.Sprintf("tell %s %s", harness.Join(d.Nodes), d.Word)
	}
	return UsageOf(d.Verb).Print(d)
}

// tellJSON matches a tell directive that has JSON in place of a word and a number. Its groups are all before the hosts,
// the hosts and the JSON, which is kept in Directive.Word as it was written.
var tellJSON = regexp.MustCompile(`^(\S+\s+tell\s+)(\S+)\s+([{\["].*)`)

// maxTellSize is the size of the longest line that tell sends, which fits into a pipe.
const maxTellSize = 60_000

// isJSONTell reports whether d sends JSON. Scenarios of earlier releases may have words such as {x that only begin
// alike.
func isJSONTell(d *harness.Directive) bool {
	return d.Verb == "tell" && d.Count == 0 && strings.IndexAny(d.Word, `{["`) == 0 && json.Valid([]byte(d.Word))
}

// ToldLine returns the line that a tell directive writes to standard input.
func ToldLine(d *harness.Directive) string {
	if isJSONTell(d) {
		return d.Word
	}
	return fmt.Sprint(d.Word, " ", d.Count)
}
