package kube

import (
	"cmp"
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

// clusterKey is the key of every certificate that Gyre issues. It is the same in all runs, and protects nothing.
var clusterKey = sync.OnceValue(func() ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
})

// authority returns the template of the API server's certificate, which also signs all others.
func authority() *x509.Certificate {
	return &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Gyre's simulated cluster"},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC),
		DNSNames: []string{Host, "localhost"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
	}
}

func sign(template *x509.Certificate) ([]byte, error) {
	der, err := x509.CreateCertificate(nil, template, authority(), clusterKey().Public(), clusterKey())
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), err
}

// certificate returns the self-signed certificate of the API server, and the key of all certificates.
var certificate = sync.OnceValues(func() (cert, key []byte) {
	cert, err := sign(authority())
	keyDER, keyErr := x509.MarshalPKCS8PrivateKey(clusterKey())
	if err := cmp.Or(err, keyErr); err != nil {
		panic(err) // the inputs are constant
	}
	return cert, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER})
})

// issue returns a certificate for a server with the given names.
func issue(names []string) ([]byte, error) {
	template := authority()
	template.SerialNumber, template.Subject.CommonName = big.NewInt(2), "a server in Gyre's simulated cluster"
	template.DNSNames, template.IsCA, template.KeyUsage = names, false, x509.KeyUsageDigitalSignature
	return sign(template)
}

// issueSecrets returns the Secrets that cert-manager would create for the Certificates among some manifests.
func issueSecrets(manifests []Manifest) (secrets []Manifest, err error) {
	authority, key := certificate()
	for _, m := range manifests {
		if m.Group != "cert-manager.io" || m.Kind != "Certificate" {
			continue
		}
		var request struct {
			Spec struct {
				SecretName string
				DNSNames   []string
			}
		}
		var cert []byte
		if err = json.Unmarshal(m.Content, &request); err == nil {
			cert, err = issue(request.Spec.DNSNames)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: Certificate %s: %w", m.Place("spec"), m.Name, err)
		}
		secret := m // An error in the Secret is one in the Certificate, so it keeps that file and line.
		secret.Group, secret.Kind, secret.Name, secret.Annotations = "", "Secret", request.Spec.SecretName, nil
		secret.Content, _ = json.Marshal(map[string]any{ // it has only strings and bytes
			"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls",
			"metadata": map[string]string{"name": secret.Name, "namespace": secret.Namespace},
			"data":     map[string][]byte{"ca.crt": authority, "tls.crt": cert, "tls.key": key},
		})
		exists := func(s Manifest) bool {
			return s.Kind == "Secret" && s.Name == secret.Name && s.Namespace == m.Namespace
		}
		if secret.Name != "" && !slices.ContainsFunc(manifests, exists) {
			secrets = append(secrets, secret)
		}
	}
	return secrets, nil
}

// asksForAuthority reports whether a manifest has an annotation for the CA injector of cert-manager that names a
// Certificate, or the Secret of one.
func (m *Manifest) asksForAuthority() bool {
	return m.Annotations["cert-manager.io/inject-ca-from"] != nil ||
		m.Annotations["cert-manager.io/inject-ca-from-secret"] != nil
}

// trustAuthority returns m with Gyre's authority as the caBundle of each of its webhooks that names a Service, and the
// host names of these Services. It returns any other object as it is.
func trustAuthority(m Manifest) (_ Manifest, hosts []string) {
	isDefinition := m.Kind == "CustomResourceDefinition" && strings.Contains(string(m.Content), `"clientConfig"`)
	if !isDefinition && m.Kind != "APIService" && !strings.HasSuffix(m.Kind, "WebhookConfiguration") {
		return m, nil
	}
	object := DecodeTree(m.Content)
	configs := []map[string]any{
		ObjectAt(object, "spec"), ObjectAt(object, "spec", "conversion", "webhook", "clientConfig"),
	}
	webhooks, _ := object["webhooks"].([]any)
	for _, webhook := range webhooks {
		configs = append(configs, ObjectAt(webhook, "clientConfig"))
	}
	for _, config := range configs {
		if service := ObjectAt(config, "service"); service != nil {
			config["caBundle"], _ = certificate()
			hosts = append(hosts, fmt.Sprintf("%v.%v.svc", service["name"], service["namespace"]))
		}
	}
	m.Content, _ = json.Marshal(object) // it has come from JSON
	return m, hosts
}
