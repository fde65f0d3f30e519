package facts

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestNewMessageInAHostingFunctionIsReported(t *testing.T) {
	const source = `package p

func (r *registry) establish() error {
	log.WithField("id", 1).Info("a routine line")
	log.Warnf("the moon is in the %s house", "wrong")
	reason := "invalid session"
	return errors.New("create notification received")
}

func dial() { log.Error("another function") }
`
	c, _ := makeClone(t, "ziti", []testCommit{{day: "2026-01-01", subject: "s", tags: "v1.0.0", file: "a.go", content: source}})
	scopes := []loggingScope{{"ziti", "a.go", regexp.MustCompile(`^registry\.`)}, {"edge", "b.go", nil}}
	found, err := c.findLogged(scopes, []string{"v1.0.0", "v1.0.0"})
	want := []Logged{
		{"registry.establish", "create notification received"}, {"registry.establish", "invalid session"},
		{"registry.establish", "the moon is in the %s house"},
	}
	if diff := cmp.Diff(want, found); err != nil || diff != "" {
		t.Fatalf("%v\n%s", err, diff)
	}

	// The first text is exempt, and the second is known.
	err = (&Upstream{Repositories: map[string]*Repository{"ziti": {Logged: found}}}).Unexplained()
	if err == nil || strings.Contains(err.Error(), "\n") || !strings.Contains(err.Error(), "the moon") {
		t.Errorf("got %v, want one error about the moon", err)
	}

	moved := append(scopes, loggingScope{"ziti", "moved.go", regexp.MustCompile(".")})
	if _, err := c.findLogged(moved, []string{"v1.0.0"}); err == nil || !strings.Contains(err.Error(), "moved.go") {
		t.Errorf("a file that has moved gives %v", err)
	}
}

func TestWarningsAndErrorsOfCFunctionsAreCollected(t *testing.T) {
	const source = `static void bind_cb(void *ctx);

static void bind_cb(void *ctx,
                    int code) {
    CONN_LOG(DEBUG, "a routine line");
    CONN_LOG(WARN,
             "refused after %" PRIu64 " ms "
             "by[%.*s]", ms, len, name);
    CONN_LOG(ERROR, "%s: %s", a, b);
}

void dial_cb(void *ctx) {
    ZITI_LOG(ERROR, "another function");
}
`
	found, _ := textsInC(source, regexp.MustCompile("^bind"))
	if diff := cmp.Diff([]Logged{{"bind_cb", "refused after %u ms by[%.*s]"}}, found); diff != "" {
		t.Fatal(diff)
	}
	if got, want := found[0].Message(), "refused after bind ms by[bind]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEveryExemptionIsNeeded(t *testing.T) {
	_, exempt, err := parseLoggedTable(loggedTable)
	if err != nil {
		t.Fatal(err)
	}
	for _, begin := range exempt {
		if !regexp.MustCompile(`(?m)^logs \S+ \S+ ` + regexp.QuoteMeta(begin)).MatchString(upstreamTable) {
			t.Errorf("logged.table exempts %q, which no function has", begin)
		}
	}
}
