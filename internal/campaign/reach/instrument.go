package reach

import (
	"fmt"
	"maps"
	"slices"
)

// probe prints a record on its first call for each statement. It has no import and nothing that a scheduler could see.
const probe = `

var _gyreReached%[1]d [%[2]d]bool

//go:norace
//go:noinline
func _gyreReach%[1]d(i int, record string) bool {
	if !_gyreReached%[1]d[i] {
		_gyreReached%[1]d[i] = true
		print(record)
	}
	return false
}
`

// Instrument returns the files of the statements, by their paths for go build -overlay, with a probe before each
// statement. When a process first gets there, it writes frame(line) to its standard error, where line belongs to a
// Coverage.Profile. No line of the source moves.
//
// The go command's own counters are at the start of each block, so they also count the statements behind a wait that
// never ends, a panic or runtime.Goexit.
func Instrument(statements []Statement, frame func(line string) string) map[string]string {
	byFile, texts := map[string][]Statement{}, map[string]string{}
	for _, s := range statements {
		byFile[s.compiled] = append(byFile[s.compiled], s)
	}
	for n, path := range slices.Sorted(maps.Keys(byFile)) {
		text := slices.Clone(byFile[path][0].source.New)
		slices.SortStableFunc(byFile[path], func(a, b Statement) int { return b.offset - a.offset })
		for i, s := range byFile[path] {
			line := fmt.Sprintf("%s:%d.%d,%[2]d.%d 1 1\n", s.fileInProfile(), s.counted.line, s.counted.column)
			format := "_gyreReach%d(%d, %q);"
			if s.isElseIf { // The loop never runs. It keeps the statement a terminating one.
				format = "if _gyreReach%d(%d, %q) { for {} } else "
			}
			text = slices.Insert(text, s.offset, fmt.Appendf(nil, format, n, i, frame(line))...)
		}
		texts[path] = string(text) + fmt.Sprintf(probe, n, len(byFile[path]))
	}
	return texts
}
