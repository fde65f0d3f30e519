package expect

import (
	"regexp"
	"slices"
	"strings"
)

// An exitLine finds, in the output of a program, the line that says why it has exited. That is seldom the last one:
// package flag prints its usage after an error, zap a stack trace, and controller-runtime logs its shutdown.
type exitLine struct {
	messages    []string // the latest lines that are no part of a stack trace or of a usage
	inUsage     bool
	wasAppended bool // the previous line is the last of messages
}

var (
	stackPosition = regexp.MustCompile(`^\t\S+:\d+(?: \+0x[0-9a-f]+)?$`)
	stackHeader   = regexp.MustCompile(`^goroutine \d+ \[`)
	usageHeader   = regexp.MustCompile(`^(?i:usage)(?::| of )`)
	// routineLine and errorLine match the levels of zap, logrus, slog and klog.
	routineLine = regexp.MustCompile(`\t(?:INFO|DEBUG|WARN|LEVEL\(-?\d+\))\t|^[IW]\d{4} |` +
		`(?i:level"?[:=]"?(?:info|debug|warn|level))`)
	errorLine = regexp.MustCompile(`^[EF]\d{4} |(?i:error|fatal|fail|cannot|unable|invalid|unknown)`)
	jsonStack = regexp.MustCompile(`,"stacktrace":"(?:[^"\\]|\\.)*"`)
)

// WithoutStack returns a line of a log in JSON without its stack trace, which would bury the error.
func WithoutStack(line string) string { return jsonStack.ReplaceAllString(line, "") }

// observe takes the next line that is not blank.
func (e *exitLine) observe(line string) {
	const maxMessages = 100
	previous, wasAppended := len(e.messages)-1, e.wasAppended
	e.wasAppended = false
	switch {
	case stackPosition.MatchString(line) && wasAppended: // The previous line has named a function.
		e.messages = e.messages[:previous]
	case usageHeader.MatchString(line):
		e.inUsage = true
	case line[0] == ' ' && wasAppended && strings.HasSuffix(e.messages[previous], ":"): // as in an error of YAML
		e.messages[previous] += " " + strings.TrimSpace(line)
	case line[0] == ' ' || line[0] == '\t' || stackHeader.MatchString(line):
	case e.inUsage && (strings.HasSuffix(line, ":") || strings.HasPrefix(line, `Use "`)): // the headings of cobra
	default:
		e.messages, e.wasAppended = append(e.messages[max(0, len(e.messages)-maxMessages):], line), true
	}
}

// String returns the last message, unless that is routine. It then returns the last error, or "".
func (e *exitLine) String() string {
	const maxSize = 1000
	for i, line := range slices.Backward(e.messages) {
		isLast := i == len(e.messages)-1
		if !routineLine.MatchString(line) && (isLast || errorLine.MatchString(line)) {
			line = strings.Join(strings.Fields(WithoutStack(line)), " ")
			return strings.ToValidUTF8(line[:min(len(line), maxSize)], "")
		}
	}
	return ""
}
