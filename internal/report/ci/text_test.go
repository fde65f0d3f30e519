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

func TestSequenceEscapesTextsAndNames(t *testing.T) {
	got := Sequence([]string{"wrap:1s  loop  > %%{init}%% $$a$$ &lt; <br>\x00  to 7"})
	want := "sequenceDiagram\n  _loop->>_7: wrap#58;1s #37;#37;{init}#37;#37; #36;#36;a#36;#36; #38;lt#59; #lt;br#gt;\ufffd\n"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEscapesOfTheSummary(t *testing.T) {
	for _, c := range []struct{ text, markdown, html string }{
		{"Test_a <b>\n\n*", `Test\_a &lt;b&gt; \*`, "Test_a &lt;b&gt; *"},
		{"$1 for @a", "<span>$</span>1 for <span>@</span>a", "<span>$</span>1 for <span>@</span>a"},
		{"a.go:100: b.go:12:", "a.go<span>:</span>100<span>:</span> b.go:12:", "a.go<span>:</span>100<span>:</span> b.go:12:"},
		{"---", `\---`, "---"},
		{"12. 1.5s", `12\. 1.5s`, "12. 1.5s"},
		{"https://a.org/1 https://a.org/#1", `https://a.org/1 https\://a.org/\#1`, "https://a.org/1 https://a.org/#1"},
	} {
		if markdown, html := escapeMarkdown(c.text), escapeHTML(c.text); markdown != c.markdown || html != c.html {
			t.Errorf("%q: got %q and %q", c.text, markdown, html)
		}
	}
}

func TestRuleOfAnExpectationHasAnIDAndAName(t *testing.T) {
	for property, want := range map[string]string{
		"succeeds ./srv --check": "succeeds ./srv --check|SucceedsSrvCheck",
		"--":                     "--|",
		"über-all":               "über-all|ÜberAll",
		"Safe":                   "Safe|",
		"get /":                  "get " + shortHash("get /") + "|Get" + capitalize(shortHash("get /")),
	} {
		if rule := sarifRules([]Rule{{ID: property}})[0]; rule.ID+"|"+rule.Name != want {
			t.Errorf("%q: got the ID %q and the name %q", property, rule.ID, rule.Name)
		}
	}
}
