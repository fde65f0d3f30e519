package kube

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"gyre/internal/gosim/kube/protocol"
)

// An Account is the identity under which the operator runs.
type Account struct {
	Namespace string
	// User is the name that RBAC knows the operator by. It is empty if RBAC is off.
	User string
}

// accountOf returns the first service account among the manifests that a scenario installs. Without one, the operator
// runs in the default namespace and may do anything.
func accountOf(install []Manifest) Account {
	i := slices.IndexFunc(install, func(m Manifest) bool { return m.Kind == "ServiceAccount" })
	if i < 0 {
		return Account{Namespace: "default"}
	}
	return ServiceAccount(cmp.Or(install[i].Namespace, "default"), install[i].Name)
}

// ServiceAccount returns the account of a service account.
func ServiceAccount(namespace, name string) Account {
	return Account{namespace, fmt.Sprintf("system:serviceaccount:%s:%s", namespace, name)}
}

// An Installation is what a cluster starts with.
type Installation struct {
	Manifests []Manifest
	// Account is that of the programs that name no Deployment. Objects without a namespace go into its namespace.
	Account Account

	trustAll  bool
	hasIssued bool     // some Certificate has got its Secret from Gyre
	services  []string // the host names of the webhooks that trust Gyre's certificates
}

// addOnGroups are the API groups of cert-manager and of the Prometheus operator, whose objects kubebuilder deploys
// beside an operator. The simulated cluster has neither.
var addOnGroups = []string{"cert-manager.io", "monitoring.coreos.com"}

// NewInstallation returns the installation of a scenario's manifests. It leaves out the objects of addOnGroups, unless
// the manifests define their group, and does the work of cert-manager: it issues Certificates, and has the webhooks
// that ask for it trust them.
//
// A program that names no Deployment mounts no Secret, and gets a certificate from Gyre. If there is one, trustAll must
// be set, so that all webhooks trust that certificate until the program replaces their caBundle.
func NewInstallation(manifests []Manifest, trustAll bool) (*Installation, error) {
	secrets, err := issueSecrets(manifests)
	if err != nil {
		return nil, err
	}
	in := &Installation{Account: accountOf(manifests), trustAll: trustAll, hasIssued: len(secrets) > 0}
	for _, m := range slices.Concat(manifests, secrets) {
		definesGroup := func(d Manifest) bool {
			group, _ := d.Defines()
			return group == m.Group
		}
		if !slices.Contains(addOnGroups, m.Group) || slices.ContainsFunc(manifests, definesGroup) {
			in.Manifests = append(in.Manifests, m)
		}
	}
	in.Manifests = in.InjectAuthority(in.Manifests)
	return in, nil
}

// InjectAuthority returns the manifests with Gyre's authority as the caBundle of the webhooks that should trust it.
func (in *Installation) InjectAuthority(manifests []Manifest) (injected []Manifest) {
	for _, m := range manifests {
		if in.trustAll || in.hasIssued && m.asksForAuthority() {
			var services []string
			m, services = trustAuthority(m)
			in.services = append(in.services, services...)
		}
		injected = append(injected, m)
	}
	return injected
}

// WebhookFiles returns a certificate for all webhooks that InjectAuthority has seen, and its key, at the paths below
// the home directory at which controller-runtime looks for them.
func (in *Installation) WebhookFiles() (map[string][]byte, error) {
	const dir = "k8s-webhook-server/serving-certs/"
	cert, err := issue(append(authority().DNSNames, in.services...))
	if err != nil {
		return nil, fmt.Errorf("issuing a certificate for the Services of the webhooks: %w", err)
	}
	_, key := certificate()
	return map[string][]byte{dir + "tls.crt": cert, dir + "tls.key": key}, nil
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
		object := withoutNulls(m.Content)
		list = append(list, protocol.Manifest{ID: m.id(), DefaultNamespace: defaultNamespace, Object: object})
	}
	return list
}

// withoutNulls returns an object without the fields that are null, such as a key in YAML that has only a comment below
// it. To a plain kubectl apply they are absent, but server-side apply refuses them in custom objects.
func withoutNulls(object json.RawMessage) json.RawMessage {
	if !bytes.Contains(object, []byte("null")) {
		return object
	}
	tree := DecodeTree(object)
	deleteNulls(tree)
	pruned, _ := json.Marshal(tree) // what was decoded can be encoded
	return pruned
}

func deleteNulls(value any) {
	switch value := value.(type) {
	case map[string]any:
		maps.DeleteFunc(value, func(_ string, field any) bool { return field == nil })
		for _, field := range value {
			deleteNulls(field)
		}
	case []any:
		for _, element := range value {
			deleteNulls(element)
		}
	}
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

// HomeFiles returns the kubeconfig of a client, by its path in the home directory.
func (a Account) HomeFiles() map[string][]byte {
	cert, _ := certificate()
	authority := base64.StdEncoding.EncodeToString(cert)
	return map[string][]byte{kubeconfigFile: fmt.Appendf(nil, kubeconfig, a.Namespace, Host, protocol.APIPort, authority)}
}

// PodFiles returns the files that Kubernetes gives a pod, by their absolute paths.
func (a Account) PodFiles() map[string][]byte {
	const dir = "/var/run/secrets/kubernetes.io/serviceaccount/"
	cert, _ := certificate()
	return map[string][]byte{dir + "token": []byte("gyre"), dir + "ca.crt": cert, dir + "namespace": []byte(a.Namespace)}
}

// Environment returns the variables with which a program finds the cluster, given its home directory.
func Environment(home string) []string {
	return []string{
		"KUBECONFIG=" + home + "/" + kubeconfigFile, "KUBERNETES_SERVICE_HOST=" + Host,
		"KUBERNETES_SERVICE_PORT=" + protocol.APIPort,
	}
}
