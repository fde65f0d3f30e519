package simtest_test

import (
	"regexp"
	"testing"
)

// TestImportsNothingOfOpenZiti keeps the OpenZiti model out of the builds of this package's users.
func TestImportsNothingOfOpenZiti(t *testing.T) {
	out, err := run(".", "list", "-mod=readonly", "-deps", "-test", ".")
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	forbidden := regexp.MustCompile(`(?m)^(gyre/(model|checker|scenarios|internal/ziti)|.*raft).*`)
	if found := forbidden.FindAllString(out, -1); len(found) > 0 {
		t.Errorf("simtest depends on %v", found)
	}
}
