package kube

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// fields is an object as a flat map from paths, such as .status.conditions[Ready].reason, to values that are not empty.
type fields map[string]string

// emptyObject is the value of an object without fields. It often means something else than an absent one: an empty
// selector selects everything, and an absent one nothing. The API server does not tell an empty list from none.
const emptyObject = "{}"

// has reports whether there is a field at a path, or below it.
func (f fields) has(path string) bool {
	for other := range f {
		if isAtOrBelow(other, path) {
			return true
		}
	}
	return false
}

func isAtOrBelow(path, parent string) bool {
	below, hasPrefix := strings.CutPrefix(path, parent)
	return hasPrefix && (below == "" || below[0] == '.' || below[0] == '[')
}

// header has the parts of an object that the checks interpret.
type header struct {
	APIVersion string
	Metadata   struct {
		UID, GenerateName, DeletionTimestamp string
		Generation                           int64
		Finalizers                           []string
		OwnerReferences                      []struct{ Kind, Name, UID string }
		ManagedFields                        []struct {
			Manager, Subresource, Time string
			FieldsV1                   json.RawMessage
		}
	}
}

// ownerUID returns the UID of the object's first owner. It is empty if there is none, or if o is nil.
func (o *object) ownerUID() string {
	if o == nil || len(o.Metadata.OwnerReferences) == 0 {
		return ""
	}
	return o.Metadata.OwnerReferences[0].UID
}

// ownership returns who manages which fields of an object, and since when. That changes with most writes, so it is
// shown only if nothing else does.
func (h *header) ownership() fields {
	f := fields{}
	for _, entry := range h.Metadata.ManagedFields {
		path := ownershipPath + "[" + strings.TrimSuffix(entry.Manager+"/"+entry.Subresource, "/") + "]"
		f[path+".time"], f[path+".fields"] = entry.Time, string(entry.FieldsV1)
	}
	return f
}

// Paths that the checks treat specially.
const (
	deletionPath  = ".metadata.deletionTimestamp"
	ownershipPath = ".metadata.managedFields"
	// orderSuffix ends the path of a field that has the keys of a list's elements, in order.
	orderSuffix = "[order]"
	// foregroundFinalizer keeps an object until the garbage collector has deleted its children.
	foregroundFinalizer = "foregroundDeletion"
	// leaderPath is where old versions of client-go keep the leader's lease, in a ConfigMap or in Endpoints.
	leaderPath = ".metadata.annotations.control-plane.alpha.kubernetes.io/leader"
)

// DecodeTree decodes a JSON object, or returns nil. Numbers keep their text, since no float64 holds every integer.
func DecodeTree(content []byte) (tree map[string]any) {
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.UseNumber()
	_ = decoder.Decode(&tree)
	return tree
}

// ObjectAt returns the JSON object at a path of keys below value, or nil.
func ObjectAt(value any, keys ...string) map[string]any {
	object, _ := value.(map[string]any)
	for _, key := range keys {
		object, _ = object[key].(map[string]any)
	}
	return object
}

// parseObject parses the JSON of a Kubernetes object into its header and a flat map of its fields. The map omits the
// object's identity, and what the server changes with every write.
func parseObject(content []byte) (h header, f fields, err error) {
	tree := DecodeTree(content)
	delete(tree, "apiVersion")
	delete(tree, "kind")
	metadata := ObjectAt(tree, "metadata")
	for _, key := range []string{
		"name", "namespace", "uid", "creationTimestamp", "resourceVersion", "generation", "managedFields", "finalizers",
		"deletionGracePeriodSeconds",
	} {
		delete(metadata, key)
	}
	f = fields{}
	f.add("", tree)
	for _, path := range []string{"", ".metadata", ".metadata.labels", ".metadata.annotations", ".status"} {
		if f[path] == emptyObject { // These mean nothing by themselves.
			delete(f, path)
		}
	}
	err = json.Unmarshal(content, &h)
	// Finalizers are a set. Their order depends on which controller came first.
	for _, name := range h.Metadata.Finalizers {
		f[".metadata.finalizers["+name+"]"] = "set"
	}
	return h, f, err
}

// add flattens a decoded JSON value into f, with one entry for each scalar below path. Elements of lists are keyed as
// listKeys says, and the order of those keys is an entry of its own.
func (f fields) add(path string, value any) {
	switch value := value.(type) {
	case nil: // null is the same as absent
	case map[string]any:
		before := len(f)
		for key, element := range value {
			f.add(path+"."+key, element)
		}
		if len(f) == before {
			f[path] = emptyObject
		}
	case []any:
		keys := listKeys(value)
		for i, key := range keys {
			f.add(path+"["+key+"]", value[i])
		}
		if len(keys) > 1 {
			f[path+orderSuffix] = strings.Join(keys, ",")
		}
	case string:
		if value == "" {
			value = `""` // the empty value would mean that the field is absent
		}
		f[path] = value
	default:
		f[path] = fmt.Sprint(value)
	}
}

// listKeys returns what identifies the elements of a list: their names or types if these are unique, as with containers
// and conditions, and otherwise their indexes.
func listKeys(list []any) []string {
	keys := make([]string, len(list))
	for _, field := range []string{"name", "type"} {
		distinct := map[string]bool{}
		for i, element := range list {
			object, _ := element.(map[string]any)
			keys[i], _ = object[field].(string)
			distinct[keys[i]] = true
		}
		if len(distinct) == len(list) && !distinct[""] {
			return keys
		}
	}
	for i := range keys {
		keys[i] = strconv.Itoa(i)
	}
	return keys
}

// A Change is a new value of a field. An absent field has the empty value.
type Change struct{ Path, From, To string }

func (c Change) String() string {
	from, to := showDifference(c.From, c.To)
	return c.Path + " " + from + " -> " + to
}

// changes returns the differences between two versions of an object, ordered by path.
func changes(before, after fields) (list []Change) {
	for _, path := range unionOfKeys(before, after) {
		c := Change{path, before[path], after[path]}
		if c.From == emptyObject && c.To == "" && after.has(path) || c.To == emptyObject && c.From == "" && before.has(path) {
			continue // The changes of its fields say that the object was filled or emptied.
		}
		if c.From != c.To && (!strings.HasSuffix(path, orderSuffix) || c.isPermutation()) {
			list = append(list, c)
		}
	}
	return list
}

// isPermutation reports whether the order of a list has changed, and not its elements.
func (c Change) isPermutation() bool {
	return slices.Equal(slices.Sorted(strings.SplitSeq(c.From, ",")), slices.Sorted(strings.SplitSeq(c.To, ",")))
}

// isIncidental reports whether a field can keep a loop going, but is no part of the state that runs must agree on.
func isIncidental(path string) bool {
	return strings.HasSuffix(path, orderSuffix) || strings.HasPrefix(path, ownershipPath)
}

// unionOfKeys returns the keys of two maps, sorted.
func unionOfKeys[V any](a, b map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}

// maxRunes is how much of a value a report shows.
const maxRunes = 48

// showDifference formats two values of a field. If they are long, it leaves out most of their common beginning.
func showDifference(a, b string) (string, string) {
	const context = 12
	first, second, common := []rune(a), []rune(b), 0
	for common < min(len(first), len(second)) && first[common] == second[common] {
		common++
	}
	if common > 2*context && max(len(first), len(second)) > maxRunes {
		a, b = "..."+string(first[common-context:]), "..."+string(second[common-context:])
	}
	return showValue(a), showValue(b)
}

// showValue formats the value of a field for one line of a report.
func showValue(value string) string {
	if value == "" {
		return "(none)"
	}
	if runes := []rune(value); len(runes) > maxRunes {
		value = string(runes[:maxRunes]) + "..."
	}
	if strings.ContainsAny(value, " \t\r\n") {
		return strconv.Quote(value)
	}
	return value
}

var (
	timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)?`)
	// assigned matches what the cluster assigns at random: UIDs, and the addresses of services and pods.
	assigned = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\b10\.(96|244)\.\d+\.\d+`)
	// nameLike matches a word that may be the name of an object.
	nameLike = regexp.MustCompile(`[a-z0-9][a-z0-9-]{5,}`)
)

const maskedTime = "<time>"

// maskTimes replaces the timestamps in a text.
func maskTimes(text string) string { return timestamp.ReplaceAllString(text, maskedTime) }

// generatedNames maps each name that the server has generated to its prefix followed by an asterisk.
type generatedNames map[string]string

// mask replaces the identifiers in a text that differ between runs for no fault of the operator.
func (g generatedNames) mask(text string) string {
	text = assigned.ReplaceAllString(text, "<id>")
	if len(g) == 0 {
		return text
	}
	return nameLike.ReplaceAllStringFunc(text, func(word string) string {
		if masked, ok := g[word]; ok {
			return masked
		}
		return word
	})
}
