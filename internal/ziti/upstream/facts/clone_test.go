package facts

import (
	"slices"
	"strings"
	"testing"
)

func TestReleaseLineIsActiveForSixMonths(t *testing.T) {
	r := &Repository{Day: "2026-08-22", Tags: []string{"v1.5.0", "v1.6.0", "v2.0.0", "v2.0.1"}}
	got, err := r.activeLines(map[string]string{
		"v1.5.0": "2026-02-21", "v1.6.0": "2026-02-22", "v2.0.0": "2026-08-01", "v2.0.1": "2026-08-22",
	})
	if want := []string{"v1.6", "v2.0"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestReleaseLineOfALargeRepositoryIsAMajorVersion(t *testing.T) {
	tags := []string{"v1.0.0", "v1.0.1", "v1.1.0", "v2.0.0"}
	for name, want := range map[string][]string{"ziti": tags[2:], "edge": tags[2:], "zrok": tags[1:]} {
		var ends []string
		for i, tag := range tags {
			if (Clone{Name: name}).endsReleaseLine(tags, i) {
				ends = append(ends, tag)
			}
		}
		if !slices.Equal(ends, want) {
			t.Errorf("%s: lines end with %q, want %q", name, ends, want)
		}
	}
}

func TestCommitsOfEdgeAreLookedUpInZitiToo(t *testing.T) {
	rows := []Row{
		{In: "ziti", Introduced: []string{"c"}, Fixed: []string{"a"}}, {In: "model", Fixed: []string{"a"}},
		{In: "edge", Partly: []Part{{Commit: "b"}}}, {In: "zrok", Fixed: []string{"d"}},
	}
	for repository, want := range map[string]string{"ziti": "a b c", "edge": "b", "zrok": "d"} {
		if got := strings.Join(commitsOf(rows, repository), " "); got != want {
			t.Errorf("%s: %q, want %q", repository, got, want)
		}
	}
}

func TestRetractedVersionIsNotTheStableOne(t *testing.T) {
	c, _ := makeClone(t, "sdk-golang", []testCommit{
		{0, "2026-01-01", "Begin", "v1.8.0", "go.mod", "module sdk\n"},
		{1, "2026-01-02", "By mistake", "v1.9.0", "", ""},
		{2, "2026-01-03", "Retract", "v1.9.1", "go.mod", "module sdk\nretract [v1.9.0, v1.9.1]\n"},
		{1, "2026-01-04", "Go on", "v1.8.1 v2.0.0-pre1", "", ""},
	})
	r, err := c.Read(nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.newestVersions(); got.Stable != "v1.8.1" || got.Newest != "v2.0.0-pre1" {
		t.Errorf("got %+v, with %q retracted", got, r.Retracted)
	}
}
