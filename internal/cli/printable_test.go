package cli

import "testing"

func TestPrintableEscapesWhatCouldControlATerminal(t *testing.T) {
	for line, want := range map[string]string{
		"a tab\tand é stay":         "a tab\tand é stay",
		"\x1b[2J\tclears é":         `\x1b[2J` + "\tclears é",
		"bell\a, return\r":          `bell\a, return\r`,
		"not UTF-8 \xff, \ufffd is": `not UTF-8 \xff, ` + "\ufffd is",
		"only invalid \xc3":         `only invalid \xc3`,
		"\u202ereversed":            `\u202ereversed`,
		"one-byte CSI \u009b":       `one-byte CSI \u009b`,
	} {
		if have := Printable(line); have != want {
			t.Errorf("Printable(%q) = %q, want %q", line, have, want)
		}
	}
}
