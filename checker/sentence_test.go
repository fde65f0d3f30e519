package checker_test

import (
	"testing"

	"gyre/checker/verdict"
)

// Punctuation decides nothing: two answers that contradict each other stay together in the brief form.
func TestBriefFormKeepsBothAnswers(t *testing.T) {
	v := verdict.Verdict{Text: "ctl1 answered 1; ctl2 answered 0"}
	v.Remark("a")
	v.Remark("b")
	s := v.Sentence()
	if s.Brief() != "ctl1 answered 1; ctl2 answered 0" || s.More != "a; b" || v.Text != s.Brief()+"; a; b" {
		t.Errorf("%q has the parts %#v", v.Text, s)
	}
}
