package workload

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/harness"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/kubectl"
	"gyre/internal/gosim/kube/protocol"
	"gyre/sim"
)

const crd = `{"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
	"metadata": {"name": "geese.example.com"}, "spec": {"group": "example.com", "names": {"kind": "Goose", "plural": "geese"},
	"versions": [{"name": "v1", "schema": {"openAPIV3Schema": {"properties": {"spec": {"required": ["size", "port", "mapName"],
	"properties": {"size": {"type": "integer", "maximum": 2}, "port": {"type": "integer"}, "mapName": {"type": "string"},
	"tags": {"type": "array"}, "tls": {"type": "boolean"}, "mode": {"enum": ["a", "b"], "default": "a"}}}}}}}]}}`

func goose(name, spec string) string {
	return `{"apiVersion":"example.com/v1","kind":"Goose","metadata":{"name":"` + name + `"},"spec":` + spec + `}`
}

func manifestsOf(t *testing.T, content string) []kube.Manifest {
	m, err := kube.NewManifest("", "a.yaml", 1, []byte(content))
	if err != nil {
		t.Fatal(err)
	}
	return []kube.Manifest{m}
}

// newProject returns a project in which apply and delete have an object in place of a path.
func newProject(t *testing.T) *Project {
	installed := append(manifestsOf(t, crd), manifestsOf(t, `{"kind": "ConfigMap", "metadata": {"name": "settings"}}`)...)
	return &Project{Installed: installed, Load: func(d *harness.Directive) ([]kube.Manifest, error) {
		if !kube.IsCommand(d.Verb) {
			return manifestsOf(t, d.Word), nil
		}
		c, err := CommandOf(d)
		if err != nil || c.Verb != kubectl.Apply {
			return nil, err
		}
		return manifestsOf(t, c.JSON), nil
	}}
}

func stepsOf(text string) (steps []harness.Directive) {
	for line := range strings.SplitSeq(text, "; ") {
		verb, word, _ := strings.Cut(line, " ")
		steps = append(steps, harness.Directive{At: sim.Time(10 * sim.Second), Verb: verb, Word: word})
	}
	return steps
}

func TestDirectWayAppliesWhatIsLeft(t *testing.T) {
	a, b := goose("a", `{"size":1,"tls":true}`), goose("a", `{"size":2}`)
	secret := `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s"}}`
	for steps, want := range map[string]string{
		"apply " + b: b,
		`kubectl patch goose/a --type=merge -p '{"spec":{"size":2,"tls":null}}'`: b,
		"kubectl delete configmaps/a":                                            a,
		"delete " + a + "; apply " + a:                                           a,
		"apply " + goose("c", "{}") + "; kubectl delete geese.example.com/c":     a,

		"apply " + a:                             "", // no detour
		"delete " + a:                            "", // nothing is left
		"kubectl delete namespace/default":       "",
		"kubectl delete configmaps/settings":     "", // installed
		"neighbor kubectl label services/a b=c":  "",
		"apply " + secret + "; delete " + secret: "", // Its effect may last.
	} {
		direct, err := newProject(t).Direct(stepsOf("apply " + a + "; " + steps))
		got := ""
		for i := range direct {
			c, _ := CommandOf(&direct[i])
			got += c.JSON
		}
		if err != nil || got != want {
			t.Errorf("%s: got %s and the error %v, want %s", steps, got, err, want)
		}
	}
}

// variationsOf returns the variations of one kind, with one line for each.
func variationsOf(t *testing.T, kind string, children map[string]string) (lines []string) {
	checker := kube.NewChecker(nil, nil)
	for resource, content := range children {
		_, _, err := checker.Store(sim.Time(10*sim.Second), &protocol.Stored{
			Object: protocol.Object{Resource: resource, Namespace: "default", Name: "m"}, Created: true,
			Writer: protocol.Writer{Role: protocol.Operator}, Content: []byte(content),
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	base := stepsOf("apply " + goose("a", `{"size":2,"port":80,"mapName":"m","tags":["x","y"]}`))
	g, err := newProject(t).NewGenerator([]string{kind}, base, checker.Summary(), manifestsOf(t, goose("b", `{"port":90}`)))
	if err != nil {
		t.Fatal(err)
	}
	shorten := strings.NewReplacer(`"`, "", "--type=merge -p ", "", `-f - <<< '{"apiVersion":"example.com/v1","kind":"Goose",`, "")
	for _, v := range g.Variations {
		steps, _ := g.Steps(v)
		var words []string
		for _, d := range steps[1:] {
			words = append(words, fmt.Sprint(d.At, " ", shorten.Replace(d.Word)))
		}
		lines = append(lines, strings.Join(words, "; "))
	}
	return lines
}

func TestVariationsFollowTheSchemaAndTheChildren(t *testing.T) {
	const (
		spec  = "spec:{mapName:m,port:80,size:2,tags:[x,y]}}'"
		again = " apply metadata:{name:a}," + spec
		moved = "20s apply metadata:{name:a,namespace:second}," + spec
		twin  = "20s apply metadata:{name:a-2},spec:{mapName:m-2,port:80,size:2,tags:[x,y]}}'"
	)
	var edits, reversals []string
	for _, pair := range [][2]string{
		{"size:1", "size:2"}, {"port:90", "port:80"}, {"tags:null", "tags:[x,y]"}, {"tags:[x]", "tags:[x,y]"},
		{"mode:b", "mode:null"}, {"tls:true", "tls:null"},
	} {
		edit := "20s patch geese/a '{spec:{" + pair[0] + "}}'"
		edits, reversals = append(edits, edit), append(reversals, edit+"; 30s patch geese/a '{spec:{"+pair[1]+"}}'")
	}
	marks := func(key string) string {
		return "20s kubectl annotate configmaps/m " + key + "=true; 20s kubectl label configmaps/m " + key + "=true"
	}
	children := map[string]string{"configmaps": `{"data": {"k": "v"}}`, "secrets": `{}`}
	for kind, want := range map[string][]string{
		"spec":      append(edits, reversals...),
		"children":  {"20s delete configmaps/m", "20s patch configmaps/m '{data:{k:edited}}'"},
		"neighbors": {marks("example.net/neighbor"), marks("example.net/admission")},
		"deletion": {
			"20s delete geese/a --cascade=foreground", moved + "; 30s delete namespace/second",
			"20s delete geese/a; 20s" + again, "20s delete geese/a; 30s" + again,
		},
		"objects": {twin, twin + "; 30s delete geese/a-2", moved},
	} {
		if got := variationsOf(t, kind, children); !slices.Equal(got, want) {
			t.Errorf("%s: got\n%s\nwant\n%s", kind, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
}

func TestNeighborsFillInOnlyWhatTheOperatorLeftEmpty(t *testing.T) {
	for _, c := range []struct{ resource, content, want string }{
		{"serviceaccounts", `{}`, "20s kubectl patch serviceaccounts/m '{imagePullSecrets:[{name:neighbor}]}'"},
		{"serviceaccounts", `{"imagePullSecrets": [{"name": "own"}]}`, ""},
		{"services", `{"spec": {"type": "LoadBalancer"}}`, "20s kubectl patch services/m '{spec:{loadBalancerIP:192.0.2.1}}'"},
		{"services", `{"spec": {"type": "LoadBalancer", "loadBalancerIP": "192.0.2.9"}}`, ""},
		{"services", `{"spec": {"type": "ClusterIP"}}`, ""},
	} {
		const marks = 2 // the variations with labels and annotations
		got := variationsOf(t, "neighbors", map[string]string{c.resource: c.content})[marks:]
		if strings.Join(got, "\n") != c.want {
			t.Errorf("%s %s: got %q, want %q", c.resource, c.content, got, c.want)
		}
	}
}
