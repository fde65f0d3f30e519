package scenario

import "testing"

func TestOneTypoIsOneEditOrSwap(t *testing.T) {
	for word, want := range map[string]bool{
		"rash": true, "crsh": true, "cras": true, "trash": true, "crass": true, "rcash": true, "crahs": true,
		"crash": false, "": false, "cra": false, "rush": false, "trush": false, "rcush": false, "carsk": false,
		"rxash": false, "xcash": false, "hrasc": false,
	} {
		if oneTypoApart(word, "crash") != want || oneTypoApart("crash", word) != want {
			t.Errorf("%q and crash: want %v", word, want)
		}
	}
}

func TestOnlyKnownVerbsAreSuggested(t *testing.T) {
	for word, want := range map[string]string{"kill": "crash", "cuts": "cut", "freeze": "", "puase": "", "banana": ""} {
		if got := suggestVerb(word, []string{"crash", "cut"}); got != want {
			t.Errorf("%s: got %q, want %q", word, got, want)
		}
	}
}
