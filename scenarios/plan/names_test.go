package plan_test

import (
	"slices"
	"strings"
	"testing"

	"gyre/scenarios/plan"
)

func TestAlgorithmTakesVersionsAndModels(t *testing.T) {
	// A line of releases may have continued since Gyre's data ends.
	for _, name := range []string{"2.0.3", "1.1.20", "2.0.0-pre12", "0.28.4", "3.0.0", "ziti-2.1.0+B24", "reference"} {
		if a, err := plan.Algorithm(name); err != nil || a.FullName() != name {
			t.Errorf("%s: have %s, %v", name, a.FullName(), err)
		}
	}
	for name, want := range map[string]string{
		"1.6.4": "1.6.3 and 1.6.5", "2.0.0-pre99": "2.0.0-pre15 and 2.0.0", "zitti": "ziti-1.0.0",
	} {
		if _, err := plan.Algorithm(name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want an error that suggests %s", name, err, want)
		}
	}
}

func TestServicesHaveRealNames(t *testing.T) {
	const text = "cluster controllers=1 routers=1\nservice NAME on rtr1\n1s touch NAME\nsettle 1m"
	for _, name := range []string{"web.ziti", "My_Web", "3scale", "_ldap._tcp", "db:5432", "büro", "ssh@host", "10.0.0.1"} {
		p, err := plan.Parse("test", strings.ReplaceAll(text, "NAME", name))
		if err == nil {
			p, err = plan.Parse("again", p.String())
		}
		if err != nil || p.Steps[0].Service != name {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, name := range []string{"-web", "a=b", "a,b", "<b>", "a\x1b", strings.Repeat("a", 254)} {
		if _, err := plan.Parse("test", strings.ReplaceAll(text, "NAME", name)); err == nil {
			t.Errorf("%q is accepted", name)
		}
	}
}

func TestCommentAtTheEndOfALineIsKept(t *testing.T) {
	have := plan.CommentsBelowDescription("# Title.\ncluster controllers=1 routers=1\n# Alone.\n1m   restart rtr1 # why\n")
	if want := []string{"# Alone.", "# 1m restart rtr1 # why"}; !slices.Equal(have, want) {
		t.Errorf("have %q, want %q", have, want)
	}
}
