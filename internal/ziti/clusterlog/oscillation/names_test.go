package oscillation_test

import (
	"strings"
	"testing"

	"gyre/internal/ziti/clusterlog/oscillation"
)

// TestNamesLoadFromTablesAndJSON: names are read from all that the commands of OpenZiti print.
func TestNamesLoadFromTablesAndJSON(t *testing.T) {
	const object = `{"data":[{"id":"s7","name":"wéb"}]}`
	for name, c := range map[string]struct{ text, err string }{
		"JSON":      {object, ""},
		"two lists": {`{"data":[{"id":"r1","name":"er1"}]}` + "\n" + object, ""},
		"a table": {"╭──────┬──────┬────╮\n│ ID │ NAME │ ENCRYPTION │\n│    │      │ REQUIRED   │\n├────┼───┼───┤\n" +
			"│ s7 │ wéb  │ true       │\n╰──────┴──────┴────╯\nresults: 1-1 of 1\n", ""},
		"a code page": {strings.ReplaceAll(object, "é", "\xe9"), "not UTF-8"},
		"nothing":     {"", "neither what ziti edge list services prints nor JSON"},
	} {
		j := oscillation.New()
		switch err := j.LoadNames([]byte(c.text)); {
		case c.err != "" && (err == nil || !strings.Contains(err.Error(), c.err)), c.err == "" && err != nil:
			t.Errorf("%s: %v", name, err)
		case c.err == "" && j.Names["s7"] != "wéb":
			t.Errorf("%s: %q", name, j.Names)
		}
	}
}
