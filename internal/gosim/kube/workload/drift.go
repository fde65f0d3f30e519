package workload

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/kubectl"
)

// This file has the variations in which a user deletes or edits a child, which the operator should then restore.

// drifts returns the deletion of each child, and a change of each field that the operator has set. The children take
// turns, and deletions alternate with edits.
func (c *cluster) drifts() []Variation {
	var deletions []Variation
	var edits [][]Variation
	for _, child := range c.someChildren(func(child kube.Child) bool { return child.IsMaintained }) {
		if child.MustReturn {
			deletions = append(deletions, phases(typed(childCommand(kubectl.Delete, child))))
		}
		edits = append(edits, c.editsOfChild(child))
	}
	return Interleave([][]Variation{deletions, Interleave(edits)})
}

// editsOfChild returns a variation for each field of a child that can drift. Labels and annotations come last.
func (c *cluster) editsOfChild(child kube.Child) []Variation {
	tree := kube.DecodeTree(child.Content)
	if tree["immutable"] == true {
		return nil
	}
	var ofContent, ofMetadata []Variation
	for _, field := range child.Fields() {
		// A label or an annotation is removed, since an operator may only give it a default, which users can change.
		value, isMetadata := any(nil), isLabelOrAnnotation(field)
		if !isMetadata {
			value = driftOf(child, field)
		}
		if value == nil && !isMetadata || isFixed(child, tree, field) || c.mayBeDefault(child, tree, field) {
			continue
		}
		edit := childCommand(kubectl.Patch, child)
		edit.JSON = encode(mergePatch(tree, replaced(tree, field.Keys, value)))
		switch {
		case !edit.IsValid():
		case isMetadata:
			ofMetadata = append(ofMetadata, phases(typed(edit)))
		default:
			ofContent = append(ofContent, phases(typed(edit)))
		}
	}
	return append(ofContent, ofMetadata...)
}

func isLabelOrAnnotation(field kube.Field) bool {
	path := pathOf(field)
	return strings.Contains(path, ".metadata.labels.") || strings.Contains(path, ".metadata.annotations.")
}

// replaced returns a copy of a tree with another value at some keys. nil removes the field of an object.
func replaced(tree any, keys []any, value any) any {
	if len(keys) == 0 {
		return value
	}
	if object, ok := tree.(map[string]any); ok {
		key, _ := keys[0].(string)
		return with(object, key, replaced(object[key], keys[1:], value))
	}
	list, _ := tree.([]any)
	i, _ := keys[0].(int)
	list = slices.Clone(list)
	list[i] = replaced(list[i], keys[1:], value)
	return list
}

// pathOf returns the keys of a field without the indexes of lists, as in .spec.ports.port.
func pathOf(field kube.Field) (path string) {
	for _, key := range field.Keys {
		if name, ok := key.(string); ok {
			path += "." + name
		}
	}
	return path
}

// enumValue matches the constants of Kubernetes, which are in CamelCase.
var enumValue = regexp.MustCompile(`^[A-Z][A-Za-z]*$`)

// driftOf returns another value for a field, or nil if the API server would refuse any that can be guessed.
func driftOf(child kube.Child, field kube.Field) any {
	const edited = "edited"
	switch value := field.Value.(type) {
	case bool:
		return !value
	case json.Number:
		if n, err := value.Int64(); err == nil {
			return json.Number(fmt.Sprint(n + 1))
		}
	case string:
		isData := field.Keys[0] == "data"
		isFree := isData || strings.HasSuffix(pathOf(field), ".env.value")
		switch next := nextTexts(value); {
		case isData && child.Resource == "secrets":
			return base64.StdEncoding.EncodeToString([]byte(edited))
		case next != nil && !isData:
			return next[0]
		case isFree || !enumValue.MatchString(value):
			return edited
		}
	}
	return nil
}

// immutablePaths are the fields of Kubernetes' own kinds that an update cannot change.
var immutablePaths = []string{
	".spec.selector.matchLabels", ".spec.selector.matchExpressions", ".spec.volumeClaimTemplates", ".spec.serviceName",
	".spec.clusterIP", ".roleRef", ".type",
}

// isFixed reports whether a field cannot change, or only by making another object or entry of what it belongs to.
func isFixed(child kube.Child, tree map[string]any, field kube.Field) bool {
	path, name := pathOf(field), fmt.Sprint(field.Keys[len(field.Keys)-1])
	_, isInEntry := field.Keys[max(0, len(field.Keys)-2)].(int)
	switch {
	case child.Resource == "pods": // Other labels would release a pod from its controller.
		return !strings.HasSuffix(path, ".image") && !strings.HasPrefix(path, ".metadata.annotations.")
	case child.Resource == "persistentvolumeclaims" || child.Resource == "persistentvolumes":
		return field.Keys[0] != "metadata"
	case strings.HasPrefix(path, ".spec.template.metadata.labels."):
		return kube.ObjectAt(tree, "spec", "selector", "matchLabels")[name] != nil
	case isInEntry && (name == "name" || isKeyOfAppliedList(tree, name)):
		return true
	}
	return !strings.Contains(child.Group, ".") && slices.ContainsFunc(immutablePaths, func(fixed string) bool {
		return strings.HasPrefix(path, fixed)
	}) || strings.HasPrefix(path, ".roleRef")
}

// isKeyOfAppliedList reports whether server-side apply identifies the entries of a list by a field with this name. It
// takes an entry with another key for somebody else's, and keeps it.
func isKeyOfAppliedList(tree map[string]any, name string) (isKey bool) {
	managers, _ := kube.ObjectAt(tree, "metadata")["managedFields"].([]any)
	key := regexp.MustCompile(`"k:\{[^}]*\\"` + regexp.QuoteMeta(name) + `\\":`)
	return slices.ContainsFunc(managers, func(manager any) bool {
		entry, _ := manager.(map[string]any)
		return entry["operation"] == "Apply" && key.MatchString(encode(entry["fieldsV1"]))
	})
}

// serverDefaults has the values that the API server gives to absent fields of its own kinds, by the end of their paths.
// The empty value stands for any. Constants in CamelCase are not listed, since they do not drift.
var serverDefaults = map[string]string{
	".spec.replicas": "1", ".revisionHistoryLimit": "10", ".progressDeadlineSeconds": "600", ".partition": "0",
	".rollingUpdate.maxSurge": "", ".rollingUpdate.maxUnavailable": "", ".terminationGracePeriodSeconds": "30",
	".schedulerName": "default-scheduler", ".terminationMessagePath": "/dev/termination-log", ".spec.serviceAccount": "",
	".defaultMode": "420", ".expirationSeconds": "3600", ".fieldRef.apiVersion": "v1", ".divisor": "0",
	".timeoutSeconds": "", ".periodSeconds": "", ".successThreshold": "1", ".failureThreshold": "3", ".httpGet.path": "/",
	".grpc.service": "", ".hostPath.type": "", ".hostPort": "", ".targetPort": "", ".nodePort": "",
	".healthCheckNodePort": "", ".allocateLoadBalancerNodePorts": "true", ".ipFamilies": "", ".suspend": "false",
	".successfulJobsHistoryLimit": "3", ".failedJobsHistoryLimit": "1", ".minReplicas": "1", ".policies.value": "",
	".stabilizationWindowSeconds": "", ".averageUtilization": "80", ".subjects.apiGroup": "", ".rules.scope": "*",
	".service.port": "443", ".spec.finalizers": "", ".names.singular": "", ".labels.kubernetes.io/metadata.name": "",
	".annotations.deprecated.daemonset.template.generation": "",
}

// mayBeDefault reports whether the API server may have filled in a field. The operator then has no opinion about it,
// and need not restore it. A value that a sample has under the same name is the operator's.
func (c *cluster) mayBeDefault(child kube.Child, tree map[string]any, field kube.Field) bool {
	path, name, value := pathOf(field), field.Keys[len(field.Keys)-1], fmt.Sprint(field.Value)
	isAskedFor := false
	for _, o := range c.samples {
		walk(o.spec(), nil, func(keys []any, leaf any) {
			isAskedFor = isAskedFor || keys[len(keys)-1] == name && fmt.Sprint(leaf) == value
		})
	}
	if isAskedFor {
		return false
	}
	kind, _ := tree["kind"].(string)
	if s := c.specSchemaOf(&object{child.Object, kind, tree}); s != nil && field.Keys[0] == "spec" {
		for _, key := range field.Keys[1:] {
			if name, ok := key.(string); ok {
				s = s.property(name)
			} else {
				s = cmp.Or(s.Items, &schema{})
			}
		}
		return s.Default != nil && encode(s.Default) == encode(field.Value)
	}
	for end, standard := range serverDefaults {
		if strings.HasSuffix(path, end) && (standard == "" || standard == value) && field.Keys[0] != "data" {
			return true
		}
	}
	return false
}
