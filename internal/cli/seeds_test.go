package cli

import "testing"

func TestSeedsAreACountOrARange(t *testing.T) {
	for _, text := range []string{"20", "1..20"} {
		if first, count, err := ParseSeeds(text); first != 1 || count != 20 || err != nil {
			t.Errorf("ParseSeeds(%q) = %d, %d, %v", text, first, count, err)
		}
		if flag := (SeedCount{Count: new(int)}); flag.Set(text) != nil || *flag.Count != 20 {
			t.Errorf("%q sets the flag to %s", text, flag)
		}
	}
	flag := SeedCount{Count: new(int)}
	if flag.Set("5..20") == nil {
		t.Error("the first seed is ignored")
	}
	flag.First = new(string)
	if err := flag.Set("5..20"); err != nil || *flag.First != "5" || *flag.Count != 16 {
		t.Errorf("have %s seeds from %s, %v", flag, *flag.First, err)
	}
}
