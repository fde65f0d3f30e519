package kube

import (
	"cmp"
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/internal/gosim/kube/protocol"
)

// An Account is the identity under which the operator runs.
type Account struct {
	Namespace string
	// User is the name that RBAC knows the operator by. It is empty if RBAC is off.
	User string
}

// AccountOf returns the first service account among the manifests that a scenario installs. Without one, the operator
// runs in the default namespace and may do anything.
func AccountOf(install []Manifest) Account {
	i := slices.IndexFunc(install, func(m Manifest) bool { return m.Kind == "ServiceAccount" })
	if i < 0 {
		return Account{Namespace: "default"}
	}
	namespace := cmp.Or(install[i].Namespace, "default")
	return Account{namespace, fmt.Sprintf("system:serviceaccount:%s:%s", namespace, install[i].Name)}
}

// addOnGroups are the API groups of cert-manager and of the Prometheus operator, whose objects kubebuilder deploys
// beside an operator. The simulated cluster has neither, and needs neither: Gyre issues the certificates of webhooks
// itself.
var addOnGroups = []string{"cert-manager.io", "monitoring.coreos.com"}

// WithoutAddOns returns the manifests that a scenario installs, less the objects of addOnGroups. It keeps those of a
// group that the manifests themselves define.
func WithoutAddOns(install []Manifest) []Manifest {
	return slices.DeleteFunc(slices.Clone(install), func(m Manifest) bool {
		group, _, _ := strings.Cut(m.text("apiVersion"), "/")
		definesGroup := func(d Manifest) bool { return d.Kind == "CustomResourceDefinition" && d.text("spec.group") == group }
		return slices.Contains(addOnGroups, group) && !slices.ContainsFunc(install, definesGroup)
	})
}

// Encode returns manifests in the form and the order in which the control plane applies them. Definitions come first,
// and webhooks last, because their server does not run yet.
func Encode(manifests []Manifest, defaultNamespace string) (list []protocol.Manifest) {
	rank := map[string]int{
		"Namespace": -2, "CustomResourceDefinition": -1, "MutatingWebhookConfiguration": 1,
		"ValidatingWebhookConfiguration": 1,
	}
	byRank := func(a, b Manifest) int { return cmp.Compare(rank[a.Kind], rank[b.Kind]) }
	for _, m := range slices.SortedStableFunc(slices.Values(manifests), byRank) {
		list = append(list, protocol.Manifest{
			File: m.File, Line: m.Line, DefaultNamespace: defaultNamespace, Object: m.content,
		})
	}
	return list
}

// Padding returns manifests that only use up resource versions, which then differ from those of a run with other
// padding. Operators copy such versions into annotations, for example to restart pods when a ConfigMap changes.
func Padding(count int) (list []protocol.Manifest) {
	const lease = `{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "gyre-padding-%d"}}`
	for i := range count {
		list = append(list, protocol.Manifest{DefaultNamespace: "kube-node-lease", Object: fmt.Appendf(nil, lease, i)})
	}
	return list
}

// certificate returns the self-signed certificate of every server in the simulated cluster, and its key. Both are the
// same in all runs, and protect nothing.
var certificate = sync.OnceValues(func() (cert, key []byte) {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "Gyre's simulated cluster"},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC),
		DNSNames: []string{Host, "localhost"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
	}
	certDER, err := x509.CreateCertificate(nil, template, template, private.Public(), private)
	keyDER, keyErr := x509.MarshalPKCS8PrivateKey(private)
	if err := cmp.Or(err, keyErr); err != nil {
		panic(err) // the inputs are constant
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certDER}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER})
})

// ServerFiles returns the files that the control plane needs in its directory, besides protocol.SetupFile.
func ServerFiles() map[string][]byte {
	cert, key := certificate()
	return map[string][]byte{protocol.CertFile: cert, protocol.KeyFile: key}
}

const kubeconfigFile = ".kube/config"

const kubeconfig = `apiVersion: v1
kind: Config
current-context: gyre
contexts: [{name: gyre, context: {cluster: gyre, user: gyre, namespace: %q}}]
clusters: [{name: gyre, cluster: {server: "https://%s:%s", certificate-authority-data: %s}}]
users: [{name: gyre, user: {token: gyre}}]
`

// HomeFiles returns the files that a client needs in its home directory: a kubeconfig, and the certificate of a webhook
// server where controller-runtime looks for it.
func (a Account) HomeFiles() map[string][]byte {
	cert, key := certificate()
	authority := base64.StdEncoding.EncodeToString(cert)
	return map[string][]byte{
		kubeconfigFile: fmt.Appendf(nil, kubeconfig, a.Namespace, Host, protocol.APIPort, authority),

		"k8s-webhook-server/serving-certs/tls.crt": cert,
		"k8s-webhook-server/serving-certs/tls.key": key,
	}
}

// PodFiles returns the files that Kubernetes gives a pod, by their absolute paths.
func (a Account) PodFiles() map[string][]byte {
	const dir = "/var/run/secrets/kubernetes.io/serviceaccount/"
	cert, _ := certificate()
	return map[string][]byte{dir + "token": []byte("gyre"), dir + "ca.crt": cert, dir + "namespace": []byte(a.Namespace)}
}

// Environment returns the variables with which the program on a host finds the cluster.
func (a Account) Environment(host, home string) []string {
	return []string{
		"KUBECONFIG=" + home + "/" + kubeconfigFile, "KUBERNETES_SERVICE_HOST=" + Host,
		"KUBERNETES_SERVICE_PORT=" + protocol.APIPort, "POD_NAME=" + host, "POD_NAMESPACE=" + a.Namespace,
	}
}
