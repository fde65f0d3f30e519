package workload

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/kubectl"
	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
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

		"apply " + a:                             "", // nothing has changed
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
func variationsOf(t *testing.T, kind string, children map[string]string, samples ...string) (lines []string) {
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
	for _, sample := range samples {
		base = append(base, stepsOf("apply "+sample)...)
	}
	g, err := newProject(t).NewGenerator([]string{kind}, base, checker.Summary(), manifestsOf(t, goose("b", `{"port":90}`)))
	if err != nil {
		t.Fatal(err)
	}
	shorten := strings.NewReplacer(`"`, "", "--type=merge -p ", "", `-f - <<< '{"apiVersion":"example.com/v1","kind":"Goose",`, "")
	for _, v := range g.Variations {
		steps, _ := g.Steps(v)
		var words []string
		for _, d := range steps[len(base):] {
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
	edit := func(patches ...string) string {
		line := "20s patch geese/a '{spec:{" + patches[0] + "}}'"
		if len(patches) > 1 {
			line += "; 30s patch geese/a '{spec:{" + patches[1] + "}}'"
		}
		return line
	}
	// A child shows the port, so the other fields come first.
	var edits []string
	for _, pair := range [][2]string{
		{"mapName:m2", "mapName:m"}, {"port:90", "port:80"}, {"mode:b", "mode:null"}, {"size:1", "size:2"},
		{"tls:true", "tls:null"}, {"tags:null", "tags:[x,y]"}, {"port:81", "port:80"}, {"tags:[x]", "tags:[x,y]"},
		{"port:79", "port:80"}, {"tags:[x2,y]", "tags:[x,y]"},
	} {
		edits = append(edits, edit(pair[0]), edit(pair[0], pair[1]))
	}
	const labeled = "20s patch geese/a '{metadata:{annotations:{example.net/edited:true},labels:{example.net/edited:true}}}'"
	relabeled := func(value string) string { return labeled + "; 30s" + strings.ReplaceAll(labeled[3:], "true", value) }
	marks := func(key string) string {
		return "20s kubectl annotate configmaps/m " + key + "=true; 20s kubectl label configmaps/m " + key + "=true"
	}
	children := map[string]string{"configmaps": `{"data": {"k": "80"}}`, "secrets": `{}`}
	for kind, want := range map[string][]string{
		"spec":      edits,
		"metadata":  {relabeled("false"), relabeled("null")},
		"children":  {"20s delete configmaps/m", "20s patch configmaps/m '{data:{k:edited}}'"},
		"neighbors": {marks("example.net/neighbor"), marks("example.net/admission")},
		"deletion": {
			"20s delete geese/a --cascade=foreground", "20s delete geese/a; 30s" + again,
			moved + "; 30s delete namespace/second", "20s delete geese/a; 20s" + again,
		},
		"objects": {
			twin, twin + "; 30s delete geese/a-2", moved,
			"20s delete geese/a; 30s apply metadata:{name:a-" + strings.Repeat("x", 61) + "}," + spec,
		},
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

func TestEditsReachAbsentSectionsQuantitiesAndVersions(t *testing.T) {
	const amount = `{"x-kubernetes-int-or-string": true, "pattern": "^[0-9]+(Mi|Gi|m)?$"}`
	for _, c := range []struct{ properties, spec, want string }{
		{`"ingress": {"properties": {"enabled": {"type": "boolean"}, "port": {"type": "integer", "minimum": 79}}}`, `{}`,
			`{ingress:{enabled:true}} {ingress:{enabled:true,port:80}}`},
		{`"a": {"properties": {"b": {"properties": {"mode": {"enum": ["x", "y"], "default": "x"}}}}}`, `{}`, `{a:{b:{mode:y}}}`},
		{`"ca": {"required": ["name"], "properties": {"name": {"type": "string"}}}, "on": {"type": "boolean"}`, `{}`,
			`{on:true} {ca:{name:example}}`},
		{`"users": {"type": "array", "items": {"required": ["size"], "properties": {"size": ` + amount + `}}}`, `{}`,
			`{users:[{size:1Gi}]}`},
		{`"limits": {"type": "object", "additionalProperties": ` + amount + `}`, `{}`, `{limits:{memory:1Gi}}`},
		{`"id": {"required": ["uuid"], "properties": {"uuid": {"type": "string", "format": "uuid"}}}`, `{}`, ""},
		{`"n": ` + amount, `{"n": "500m"}`, `{} {n:1000m} {n:250m}`},
		{``, `{"n": "1.5Gi"}`, `{} {n:3Gi}`},
		{``, `{"image": "db:7.2-alpine"}`, `{} {image:db:7.3-alpine}`},
		{``, `{"version": "1.9"}`, `{} {version:1.10}`},
		{``, `{"image": "db:latest"}`, `{} {image:db:latest2}`},
		{``, `{"labels": {"name": "a"}}`, `{} {labels:{}} {labels:{name:a2}}`},
		{`"m": {"additionalProperties": {"enum": ["x", "y"]}}`, `{"m": {"k": "x"}}`, `{} {m:{}} {m:{k:y}}`},
		{`"color": {"pattern": "^#[0-9a-f]{3}$"}`, `{"color": "#fff"}`, `{} {color:#ffa}`},
		{`"land": {"maxLength": 2}`, `{"land": "CA"}`, `{} {land:CB}`},
		{`"title": {"type": "string", "default": "hi"}`, `{}`, `{title:hi2}`},
	} {
		var s schema
		if err := json.Unmarshal([]byte(`{"properties": {`+c.properties+`}}`), &s); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, edited := range s.edits(kube.DecodeTree([]byte(c.spec))) {
			got = append(got, strings.ReplaceAll(encode(edited), `"`, ""))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s in %s: got %s, want %s", c.properties, c.spec, got, c.want)
		}
	}
}

func TestAnInventedReferenceGetsItsObject(t *testing.T) {
	edited := kube.DecodeTree([]byte(`{"tls": {"secretName": "example"}}`))
	steps := referredObjects(&object{id: protocol.Object{Namespace: "shop"}}, nil, edited)
	const want = `"kind":"Secret","metadata":{"name":"example","namespace":"shop"},"stringData":{"example":"value"}`
	if len(steps) != 1 || !strings.Contains(steps[0].Word, want) {
		t.Errorf("got %v", steps)
	}
}

func TestOnlyObjectsThatASpecNamesAreEditedAsReferences(t *testing.T) {
	got := variationsOf(t, "references", nil, `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"m"},"data":{"k":"YQ=="}}`,
		`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"other"},"data":{"k":"v"}}`)
	want := []string{
		"20s patch secrets/m '{data:{k:YTI=}}'",
		"20s patch secrets/m '{data:{example:dmFsdWU=}}'; 30s patch secrets/m '{data:{example:null}}'",
		"20s delete secrets/m; 30s apply -f - <<< '{apiVersion:v1,data:{k:YQ==},kind:Secret,metadata:{name:m}}'",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
}

func TestDriftReachesWhatTheOperatorHasSetAndNoDefault(t *testing.T) {
	const applied = `"metadata": {"managedFields": [{"operation": "Apply", "fieldsV1": {"k:{\"port\":8}": {}}}]}, `
	const service = `"spec": {"clusterIP": "10.96.0.1", "type": "ClusterIP", "selector": {"app": "m"},
		"ports": [{"name": "web", "port": 8, "targetPort": 8}]}`
	for _, c := range []struct{ resource, content, want string }{
		{"services", `"metadata": {"labels": {"a": "b"}}, ` + service,
			"{spec:{ports:[{name:web,port:9,targetPort:8}]}} {spec:{selector:{app:edited}}} {metadata:{labels:{a:null}}}"},
		{"services", applied + service, "{spec:{selector:{app:edited}}}"},
		{"deployments", `"spec": {"replicas": 1, "revisionHistoryLimit": 10, "selector": {"matchLabels": {"a": "b"}},
			"template": {"metadata": {"labels": {"a": "b"}}, "spec": {"hostIPC": true, "schedulerName": "default-scheduler"}}}`,
			"{spec:{template:{spec:{hostIPC:false}}}}"},
		{"deployments", `"spec": {"replicas": 2, "revisionHistoryLimit": 3}, "status": {"replicas": 2}`,
			"{spec:{replicas:3}} {spec:{revisionHistoryLimit:4}}"},
		{"pods", `"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"image": "a", "args": ["b"]}]}`,
			"{spec:{containers:[{args:[b],image:edited}]}}"},
		{"secrets", `"type": "kubernetes.io/tls", "data": {"k": "YQ=="}`, "{data:{k:ZWRpdGVk}}"},
		{"configmaps", `"immutable": true, "data": {"k": "v"}`, ""},
	} {
		var got []string
		for _, line := range variationsOf(t, "children", map[string]string{c.resource: "{" + c.content + "}"}) {
			if _, patch, isEdit := strings.Cut(line, " '"); isEdit {
				got = append(got, strings.TrimSuffix(patch, "'"))
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %s, want %s", c.resource, got, c.want)
		}
	}
}

func TestCombinationsPreferAnEditThatHasChangedNoChild(t *testing.T) {
	edit := func(word string) Variation {
		return Variation{Phases: [][]harness.Directive{{{Word: word}}}, isEdit: true}
	}
	g, added := &Generator{Variations: []Variation{edit("seen"), edit("unseen"), {}}}, map[string]int{}
	for seed := range sim.Seed(20) {
		rng := seed.Stream("test")
		for _, v := range g.AddEdit(&rng, nil, func(v Variation) bool { return v.Phases[0][0].Word == "seen" }) {
			added[v.Phases[0][0].Word]++
		}
	}
	if added["seen"] > 0 || added["unseen"] < 10 {
		t.Errorf("got %v", added)
	}
}

func TestToursHaveEachEditOnceAndTakeItBack(t *testing.T) {
	p := newProject(t)
	p.Installed = manifestsOf(t, strings.Replace(crd, `"type": "array"`, `"additionalProperties": {"type": "string"}`, 1))
	base := stepsOf("apply " + goose("a", `{"size":1,"port":80,"a":"b","c":"d"}`))
	g, err := p.NewGenerator(Kinds(), base, kube.NewChecker(nil, nil).Summary(), nil)
	if err != nil || len(g.Tours) != 2 {
		t.Fatalf("got %+v and the error %v", g, err)
	}
	all := slices.Concat(g.Tours...)
	for _, v := range all {
		steps, _ := g.Steps(v)
		if direct, _ := p.Direct(steps); !strings.Contains(direct[0].Word, `"spec":{"a":"b","c":"d","port":80,"size":1}`) {
			t.Errorf("%v ends with %s", v, direct[0].Word)
		}
	}
	steps, _ := g.Steps(all...)
	for _, edit := range []string{`{"size":2}`, `{"c":"d2"}`, `{"tags":{"example":"edited"}}`, `{"mapName":"edited"}`} {
		if n := strings.Count(fmt.Sprint(steps), edit); n != 1 {
			t.Errorf("the tours have %s %d times", edit, n)
		}
	}
}
