package kubectl

import (
	"strings"
	"testing"
)

func TestCommandsArePrintedInOneForm(t *testing.T) {
	for text, want := range map[string]string{
		`delete pods a --namespace=shop --cascade foreground # why`:  `delete pods/a -n shop --cascade=foreground`,
		`patch a.b.c/d --type merge --patch "{\"x\": \"it's # 1\"}"`: `patch a.b.c/d --type=merge -p '{"x": "it'\''s # 1"}'`,
		`label pods/a -n default --overwrite example.net/b=c=d`:      `label pods/a example.net/b=c=d`,
		`apply -f - <<< '{"apiVersion":"v1","kind":"A","metadata":{"name":"a"}}'`: `apply -f - <<< ` +
			`'{"apiVersion":"v1","kind":"A","metadata":{"name":"a"}}'`,
	} {
		c, err := Parse(text)
		if err != nil || c.String() != want {
			t.Errorf("%s: got %s and the error %v, want %s", text, c, err, want)
		}
		if again, err := Parse(want); err != nil || again != c {
			t.Errorf("%s is read as %+v with the error %v, want %+v", want, again, err, c)
		}
	}
}

func TestMistakesAreExplained(t *testing.T) {
	for text, want := range map[string]string{
		"":                                   "the commands are",
		"get pods":                           "the commands are",
		"delete pods":                        "write kubectl delete RESOURCE/NAME",
		"delete pods/a --force":              "write kubectl delete",
		"delete pods/a --cascade=orphan":     "write kubectl delete",
		"patch pods/a -p {}":                 "--type=merge",
		"patch pods/a --type=merge -p {":     "invalid JSON",
		"patch pods/a --type=merge -p '{}":   "not terminated",
		"label pods/a b":                     "KEY=VALUE",
		"apply -f a.yaml":                    "write kubectl apply -f -",
		`apply -f - <<< '{"kind": "Order"}'`: "needs apiVersion",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}
