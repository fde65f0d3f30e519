package source

import "strings"

// A Location is a line of source code, ready to be printed. The zero Location is unknown.
type Location struct {
	Position string // file:line, with a path that can be opened from the working directory
	Code     string // the text of the line, or empty if the file cannot be read
}

// IsSignature reports whether the line begins a function and has none of its body. A frame at such a line is the
// wrapper that the compiler makes for a generic function, and no caller.
func (l Location) IsSignature() bool {
	return strings.HasPrefix(l.Code, "func ") && !strings.HasSuffix(l.Code, "}")
}

// A Side says to which of two compared runs a Row belongs.
type Side int

// The sides of a comparison between a failing and a passing run.
const (
	Both Side = iota // the row belongs to both runs, or nothing is compared
	FailingRun
	PassingRun
)

// A Row is one line of a table that explains a failure.
type Row struct {
	Who  string // a goroutine such as "g8", or "timer"; empty if the row adds to the previous one
	Side Side
	Location
	Note string // what happens there, if the table's heading does not say so

	Preempted bool // another goroutine runs before this one executes the line
}

// GoroutineName returns the short name of the goroutine that has this ID in tracebacks.
func GoroutineName(id string) string { return "g" + id }
