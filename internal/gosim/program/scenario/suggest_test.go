package scenario

import "testing"

func TestOnlyKnownVerbsAreSuggested(t *testing.T) {
	for word, want := range map[string]string{
		"kill": "crash", "crsh": "crash", "rcash": "crash", "cuts": "cut", "freeze": "", "puase": "", "banana": "",
	} {
		if got := suggestVerb(word, []string{"crash", "cut"}); got != want {
			t.Errorf("%s: got %q, want %q", word, got, want)
		}
	}
}
