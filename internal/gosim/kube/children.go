package kube

import (
	"encoding/json"
	"slices"
	"strings"

	"gyre/internal/gosim/kube/protocol"
)

// A Child is an object that the operator has created for the workload.
type Child struct {
	protocol.Object
	Content json.RawMessage
	// IsMaintained is set if it has a fixed name, and is neither finished work nor a revision. A correct operator then
	// repairs it after an edit.
	IsMaintained bool
	// MustReturn is set if a correct operator also restores it after its deletion.
	MustReturn bool

	object *object
}

func (c *Checker) isChild(o *object) bool {
	return o.creation.Writer.Role == protocol.Operator && o.creation.At >= c.WorkloadStart
}

func (c *Checker) children() (children []Child) {
	graph := c.ownerGraph()
	for _, o := range c.sortedObjects() {
		if !c.isChild(o) {
			continue
		}
		isWork := o.id.Resource == "jobs" || o.fields.hasFinished() && !graph.runsPods(o)
		isRevision := o.id.Resource == "controllerrevisions" || o.id.Resource == "replicasets"
		isMaintained := !isWork && !isRevision && o.family == o.id.String()
		children = append(children, Child{o.id, o.content, isMaintained, isMaintained && !holdsData(o.id.Resource), o})
	}
	return children
}

// Children returns the children at the end of the run, ordered by name.
func (s *Summary) Children() []Child { return s.children }

// A Field is a value in an object that is neither a map nor a list.
type Field struct {
	Keys  []any // lead to it: strings for maps, and integers for lists
	Value any
}

// Fields returns the fields that the operator's writes have given the child, without its status, its identity and
// timestamps. They include the defaults that the API server has added to those writes.
func (c Child) Fields() (all []Field) {
	var walk func(path string, keys []any, value any)
	walk = func(path string, keys []any, value any) {
		switch value := value.(type) {
		case map[string]any:
			for _, key := range unionOfKeys(value, nil) {
				walk(path+"."+key, append(slices.Clip(keys), key), value[key])
			}
		case []any:
			for i, key := range listKeys(value) {
				walk(path+"["+key+"]", append(slices.Clip(keys), i), value[i])
			}
		default:
			text := c.object.fields[path]
			if text != "" && isSettable(path) && !timestamp.MatchString(text) &&
				c.object.writeOf(path).Writer.Role == protocol.Operator {
				all = append(all, Field{keys, value})
			}
		}
	}
	walk("", nil, DecodeTree(c.Content))
	return all
}

// isSettable reports whether a field is one that users edit.
func isSettable(path string) bool {
	if rest, ok := strings.CutPrefix(path, ".metadata"); ok {
		return isAtOrBelow(rest, ".labels") || isAtOrBelow(rest, ".annotations")
	}
	return !isAtOrBelow(path, ".status")
}
