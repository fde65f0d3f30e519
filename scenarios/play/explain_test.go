package play_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/steering"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// eachFailure runs a sample of the corpus, without runs that are long. At night it runs the long ones too.
func eachFailure(t *testing.T, check func(e *corpusfile.Entry, o *play.Outcome)) {
	t.Helper()
	checked := 0
	for _, text := range longtest.Every(3, plantest.Corpus(t)) {
		e, err := corpusfile.Parse("corpus", text)
		if err != nil {
			t.Fatal(err)
		}
		o := plantest.Play(t, e.Plan, e.Algorithm, play.Options{Events: longtest.OrAtNight[uint64](10_000, 0)})
		if o.Limit == nil && o.Breaks(e.Property) { // A recording may need a nearby seed.
			check(e, o)
			checked++
		}
	}
	if checked < 20 {
		t.Errorf("only %d runs are short", checked)
	}
}

// TestLateDigestEqualsFullDigest: a run that is explained gets the digest that it would have had, and the same causes.
func TestLateDigestEqualsFullDigest(t *testing.T) {
	late := 0
	eachFailure(t, func(e *corpusfile.Entry, o *play.Outcome) {
		first := o.Explain()
		second := plantest.Play(t, e.Plan, e.Algorithm, steering.With(play.Options{NoDigest: true}, steering.Options{LateDigest: true})).Explain()
		if diff := cmp.Diff(first.Report.Verdicts, second.Report.Verdicts); diff != "" {
			t.Errorf("%s in %s: %s", e.Property, e.Algorithm, diff)
		}
		if second.Digest == 0 {
			return
		}
		late++
		if second.Digest != first.Digest {
			t.Errorf("%s in %s: digest %016x, want %016x", e.Property, e.Algorithm, second.Digest, first.Digest)
		}
	})
	if late < 3 {
		t.Errorf("%d runs had a late digest", late)
	}
}

// TestExplainReturnsNew: an outcome is a value. To explain it, in whole or in part, leaves it as it was, and what is
// said of one property does not depend on what else is explained.
func TestExplainReturnsNew(t *testing.T) {
	eachFailure(t, func(e *corpusfile.Entry, o *play.Outcome) {
		before := append([]verdict.Verdict{}, o.Report.Verdicts...)
		all := o.Explain()
		if diff := cmp.Diff(before, o.Report.Verdicts); diff != "" {
			t.Fatalf("%s in %s was changed: %s", e.Property, e.Algorithm, diff)
		}
		if len(all.Buckets) != len(o.Violated()) {
			t.Fatalf("have the buckets %v for %v", all.Buckets, o.Violated())
		}
		step := play.Explained{Outcome: o}
		for i, property := range o.Violated() {
			one := o.Explain(property)
			if len(one.Buckets) != 1 || one.Buckets[0] != all.Buckets[i] {
				t.Errorf("alone it is %v, with the others %s", one.Buckets, all.Buckets[i])
			}
			step = step.Explain(property)
		}
		if diff := cmp.Diff(all.Report.Verdicts, step.Report.Verdicts); diff != "" {
			t.Errorf("%s in %s: explained one after the other, it is another: %s", e.Property, e.Algorithm, diff)
		}
	})
}
