package pod

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"gyre/internal/gosim/kube"
)

// A downward selects something about the pod itself, for a variable or a file.
type downward struct {
	FieldRef         *struct{ FieldPath string }
	ResourceFieldRef *struct{ ContainerName, Resource, Divisor string }
}

// downwardValue returns what the downward API shows. The API server has validated the selector.
func (r *Replica) downwardValue(d downward) (string, error) {
	if d.FieldRef != nil {
		path := d.FieldRef.FieldPath
		value := r.field(path)
		if value == "" && slices.Contains([]string{"spec.nodeName", "status.hostIP", "status.hostIPs"}, path) {
			return "", &MissingError{"a node to run its pod"}
		}
		return value, nil
	}
	c, ref := r.container(), d.ResourceFieldRef
	if i := r.pod.containerNamed(ref.ContainerName); i >= 0 {
		c = &r.pod.Spec.Containers[i]
	}
	bound, resource, _ := strings.Cut(ref.Resource, ".")
	var quantities map[string]string
	_ = json.Unmarshal(c.Resources[bound], &quantities) // it may be absent
	quantity := quantities[resource]
	if quantity == "" && bound == "limits" { // It is then that of the node, here the simulated machine.
		quantity = map[string]string{"cpu": "1", "memory": "8Gi", "ephemeral-storage": "100Gi"}[resource]
	}
	amount, divisor := kube.ParseQuantity(cmp.Or(quantity, "0")), kube.ParseQuantity(cmp.Or(ref.Divisor, "1"))
	if amount == nil || divisor == nil {
		return "", fmt.Errorf("%s: cannot divide %q by %q", ref.Resource, quantity, ref.Divisor)
	}
	if divisor.Sign() != 0 { // the API server stores an absent divisor as 0
		amount.Quo(amount, divisor)
	}
	roundedUp := new(big.Int).Div(amount.Neg(amount).Num(), amount.Denom())
	return roundedUp.Neg(roundedUp).String(), nil
}

func (r *Replica) field(path string) string {
	meta := &r.pod.Metadata
	path, key, hasKey := strings.Cut(strings.TrimSuffix(path, "']"), "['")
	switch path {
	case "metadata.name":
		return meta.Name
	case "metadata.namespace":
		return meta.Namespace
	case "metadata.uid":
		return meta.UID
	case "metadata.labels", "metadata.annotations":
		entries := meta.Labels
		if path == "metadata.annotations" {
			entries = meta.Annotations
		}
		if hasKey {
			return entries[key]
		}
		var lines []string
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			lines = append(lines, fmt.Sprintf("%s=%q", key, entries[key]))
		}
		return strings.Join(lines, "\n")
	case "spec.serviceAccountName":
		return cmp.Or(r.pod.Spec.ServiceAccountName, "default")
	case "spec.nodeName":
		return r.pod.Spec.NodeName
	case "status.hostIP", "status.hostIPs":
		return r.pod.Status.HostIP
	}
	return r.address // status.podIP and status.podIPs remain. A program can listen only on the address of its host.
}
