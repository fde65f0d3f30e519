package ci

import "testing"

func TestSanitizeReplacesOnlyWhatXMLForbids(t *testing.T) {
	if got, want := sanitize("a \t\n\x1f\ufffe\uffff\xffé"), "a \t\n\ufffd\ufffd\ufffd\ufffdé"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSequenceHasArrowsOnlyBetweenNodes(t *testing.T) {
	const send, arrow = "1s  a  > hello  to b", "  a->>b: 1s hello\n"
	for line, want := range map[string]string{
		"2s  a  > bye  to b":          "  a->>b: 2s bye\n",
		"2s  a  ~ the end":            "  Note over a: 2s the (end)\n",
		"2s  a  ! crash":              "  Note over a: 2s crash\n",
		"2s  a  > done  to the":       "",
		"2s  a  > done":               "",
		"2s  a  < connected  to b":    "",
		"this is not part of a trace": "",
	} {
		if got := Sequence([]string{send, line}); got != "sequenceDiagram\n"+arrow+want {
			t.Errorf("%q: got %q, want it to end in %q", line, got, want)
		}
	}
}
