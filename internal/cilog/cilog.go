// Package cilog keeps a CI service from taking a line of a job's log for a command. A name or a message could otherwise
// set an output of the job, hide the rest of the log, or report an error that is none.
//
// It does not ask whether it runs in such a job, because a container does not get the variables that would say so.
package cilog

import (
	"regexp"
	"strings"
)

var (
	// atLineStart matches a command of GitHub, such as ::error::text. Its runner trims a line, and ends one at a carriage
	// return too.
	atLineStart = regexp.MustCompile(`(?m)((?:^|\r)[\s\v\x{85}\pZ]*)(::[^\r\n]*::)`)
	// anywhere matches the beginning of GitHub's older commands, and of those of Azure Pipelines and TeamCity.
	anywhere = regexp.MustCompile(`(##(?i:vso|teamcity)?)\[`)
	// section matches the markers with which GitLab folds a part of the log.
	section = regexp.MustCompile(`(section_(?:start|end)):(\d)`)
)

// Escape returns text with a backslash in the marker of each command. The text must begin at the start of a line.
func Escape(text string) string {
	if strings.Contains(text, "::") {
		text = atLineStart.ReplaceAllString(text, `$1\$2`)
	}
	return escapeMarkers(text, `$1\[`, `$1\:$2`)
}

// EscapeJSON is Escape for JSON, whose values it does not change. No line of JSON begins with a colon.
func EscapeJSON(text string) string { return escapeMarkers(text, `$1\u005b`, `$1\u003a$2`) }

func escapeMarkers(text, bracket, colon string) string {
	if strings.Contains(text, "##") {
		text = anywhere.ReplaceAllString(text, bracket)
	}
	if strings.Contains(text, "section_") {
		text = section.ReplaceAllString(text, colon)
	}
	return text
}

// SplitInQuotes returns a shell's word in single quotes with an empty pair of quotes in each marker. The shell reads
// the same word, and Escape leaves it alone.
func SplitInQuotes(word string) string {
	word = atLineStart.ReplaceAllString(word, `$1''$2`)
	return escapeMarkers(word, `$1''[`, `$1'':$2`)
}
