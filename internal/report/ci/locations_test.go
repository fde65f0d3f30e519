package ci

import (
	"slices"
	"strings"
	"testing"

	"github.com/owenrumney/go-sarif/v3/pkg/report/v210/sarif"
)

func TestEverySARIFResultHasOneLocation(t *testing.T) {
	source := &Place{"a_test.go", 3}
	for _, c := range []struct {
		report Report
		result Case
		want   []string // the location, and then the related ones
	}{
		{Report{}, Case{}, []string{"."}},
		{Report{Home: "go.mod"}, Case{}, []string{"go.mod"}},
		{Report{Home: "go.mod"}, Case{File: "saved"}, []string{"saved"}},
		{Report{Home: "go.mod"}, Case{File: "saved", Source: source}, []string{"a_test.go", "saved"}},
	} {
		for status := Stale; status <= Bad; status++ {
			c.result.Status = status
			c.report.Cases = []Case{c.result}
			log, err := sarif.FromString(SARIF(&c.report, properties))
			if err != nil {
				t.Fatal(err)
			}
			var have []string
			result := log.Runs[0].Results[0]
			for _, l := range slices.Concat(result.Locations, result.RelatedLocations) {
				have = append(have, *l.PhysicalLocation.ArtifactLocation.URI)
			}
			if len(result.Locations) != 1 || !slices.Equal(have, c.want) {
				t.Errorf("%s: %d locations, %q; want %q", status, len(result.Locations), have, c.want)
			}
		}
	}
}

func TestOnlyFilesBelowTheWorkingDirectoryHaveRelativeURIs(t *testing.T) {
	for file, relative := range map[string]bool{"a/x": true, "..x": true, "..": false, "../x": false, "../../x": false} {
		if uri := fileURI(file); strings.HasPrefix(uri, "file:") == relative {
			t.Errorf("%s has the URI %s", file, uri)
		}
	}
}
