package kube

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"gyre/internal/gosim/kube/protocol"
)

func TestRefusalNamesTheLineOfTheField(t *testing.T) {
	text := named("b") + "---\n" + named("b") + "spec:\n  ports:\n  - port: 1\n  - name: x\n    port: -1\n"
	m, err := NewManifest(writeFiles(t, map[string]string{"a.yaml": text}), "a.yaml", 5, []byte(namedInJSON("b")))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		field, message string
		line           int
	}{
		{"spec.ports[1].port", "invalid", 12},
		{"spec.replicas", "required", 8},
		{"", "failed to create typed patch object (default/b; /v1, Kind=Pod): .spec.ports: field not declared in schema", 9},
		{"", "denied", 5},
	} {
		got := Explain(&protocol.Failure{Manifest: m.id(), Field: c.field, Message: c.message}, []Manifest{m}).Error()
		if want := fmt.Sprintf("a.yaml:%d: the API server refuses Pod b: %s", c.line, c.message); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// install returns the installation of objects in JSON, in which ' stands for ".
func install(t *testing.T, trustAll bool, objects ...string) *Installation {
	var manifests []Manifest
	for _, object := range objects {
		m, err := NewManifest("", "a.json", 1, []byte(strings.ReplaceAll(object, "'", `"`)))
		if err != nil {
			t.Fatal(err)
		}
		manifests = append(manifests, m)
	}
	in, err := NewInstallation(manifests, trustAll)
	if err != nil {
		t.Fatal(err)
	}
	return in
}

func TestNullFieldsAreNotApplied(t *testing.T) {
	in := install(t, false, "{'kind': 'Pod', 'spec': {'a': null, 'b': [null, {'c': null}], 'd': 9007199254740993}}")
	const want = `{"kind":"Pod","spec":{"b":[null,{}],"d":9007199254740993}}`
	if got := string(Encode(in.Manifests, "")[0].Object); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAddOnsAreSkippedUnlessTheyAreDefined(t *testing.T) {
	in := install(t, false,
		"{'apiVersion': 'cert-manager.io/v1', 'kind': 'Issuer', 'metadata': {'name': 'skipped'}}",
		"{'apiVersion': 'monitoring.coreos.com/v1', 'kind': 'ServiceMonitor', 'metadata': {'name': 'defined'}}",
		"{'kind': 'CustomResourceDefinition', 'metadata': {'name': 'crd'}, 'spec': {'group': 'monitoring.coreos.com'}}",
		namedInJSON("pod"))
	var got []string
	for _, m := range in.Manifests {
		got = append(got, m.Name)
	}
	if want := "defined crd pod"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// verify checks a certificate and its key as the API server does when it calls the first webhook of a configuration.
func verify(configuration Manifest, cert, key []byte) error {
	var object struct {
		Webhooks []struct{ ClientConfig struct{ CABundle []byte } }
	}
	if err := json.Unmarshal(configuration.Content, &object); err != nil {
		return err
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(object.Webhooks[0].ClientConfig.CABundle)
	_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: "hooks.shop.svc"})
	return err
}

func TestWebhooksTrustGyreOnlyWhereItIssuesTheirCertificate(t *testing.T) {
	configuration := func(annotations string) string {
		return "{'kind': 'ValidatingWebhookConfiguration', 'metadata': {'annotations': {" + annotations + "}}, " +
			"'webhooks': [{'clientConfig': {'service': {'name': 'hooks', 'namespace': 'shop'}}}]}"
	}
	for _, c := range []struct {
		annotations, host string
		isTrusted         bool
	}{
		{"'cert-manager.io/inject-ca-from': 'shop/cert'", "hooks.shop.svc", true},
		{"'cert-manager.io/inject-ca-from': 'shop/cert'", "other.shop.svc", false},
		{"", "hooks.shop.svc", false},
	} {
		in := install(t, false, configuration(c.annotations), "{'apiVersion': 'cert-manager.io/v1', 'kind': 'Certificate', "+
			"'spec': {'secretName': 'tls', 'dnsNames': ['"+c.host+"']}}")
		var secret struct{ Data map[string][]byte }
		if err := json.Unmarshal(in.Manifests[1].Content, &secret); err != nil || in.Manifests[1].Name != "tls" {
			t.Fatalf("got %s and the error %v", in.Manifests[1].Content, err)
		}
		if err := verify(in.Manifests[0], secret.Data["tls.crt"], secret.Data["tls.key"]); (err == nil) != c.isTrusted {
			t.Errorf("%+v: got the error %v", c, err)
		}
	}

	const dir = "k8s-webhook-server/serving-certs/"
	in := install(t, true, configuration(""))
	files, err := in.WebhookFiles()
	if err == nil {
		err = verify(in.Manifests[0], files[dir+"tls.crt"], files[dir+"tls.key"])
	}
	if err != nil {
		t.Errorf("without a Deployment: %v", err)
	}
}
