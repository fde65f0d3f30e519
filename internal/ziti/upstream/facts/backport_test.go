package facts

import "testing"

func TestBackportHasTheSubjectOfItsOriginal(t *testing.T) {
	for _, suffix := range []string{"", ". Fixes #12", ", for openziti/ziti#12", " (#34)", " [backport]"} {
		if got := normalizeSubject("Close the channel" + suffix); got != "Close the channel" {
			t.Errorf("with %q: %q", suffix, got)
		}
	}
}
