package cli

import "testing"

func TestHintSuggestsOnlyACloseName(t *testing.T) {
	have := []string{"run", "ran", "replay", "shrinking"}
	for name, like := range map[string]string{
		"rin":       "run", // the first of two that are equally close
		"ran":       "ran",
		"urn":       "run", // a transposition is one edit
		"RNU":       "run",
		"xyn":       "",
		"s":         "shrinking",
		"rxplxy":    "replay", // a third of the letters may differ
		"rxpxxy":    "",
		"shrxxxing": "shrinking",
	} {
		want := " (have: run, ran, replay, shrinking)"
		if like != "" {
			want = " (did you mean " + like + "? have: run, ran, replay, shrinking)"
		}
		if got := Hint(name, have); got != want {
			t.Errorf("%s: have %q, want %q", name, got, want)
		}
	}
}

func TestClosestPrefersAWrongLetterToAMissingOne(t *testing.T) {
	if got := Closest("--seedz", []string{"--seed", "--seeds"}); got != "--seeds" {
		t.Errorf("got %s", got)
	}
}
