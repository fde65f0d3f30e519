package kube

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/textfile"
)

// A Manifest is one object of a YAML file, or of the output of kustomize.
type Manifest struct {
	File string // as errors name it
	Line int    // on which its document begins, or 0 if that is not known

	Group, Kind, Name, Namespace string
	Annotations                  map[string]any
	Content                      json.RawMessage

	dir string // to which File is relative
}

// NewManifest returns the manifest of an object in JSON. file is relative to dir.
func NewManifest(dir, file string, line int, content json.RawMessage) (Manifest, error) {
	var head struct {
		APIVersion, Kind string
		Metadata         struct {
			Name, Namespace string
			Annotations     map[string]any
		}
	}
	if err := json.Unmarshal(content, &head); err != nil {
		return Manifest{}, fmt.Errorf("%s:%d: bad metadata: %w", file, max(line, 1), err)
	}
	m := Manifest{
		File: file, Line: line, Kind: head.Kind, Name: head.Metadata.Name, Namespace: head.Metadata.Namespace,
		Annotations: head.Metadata.Annotations, Content: content, dir: dir,
	}
	if group, _, ok := strings.Cut(head.APIVersion, "/"); ok {
		m.Group = group
	}
	return m, nil
}

// IsCustom reports whether the kind of m needs a CustomResourceDefinition.
func (m *Manifest) IsCustom() bool { return isCustom(m.Group) }

// Defines returns the group and the kind that a CustomResourceDefinition defines. They are empty for other objects.
func (m *Manifest) Defines() (group, kind string) {
	var definition struct {
		Spec struct {
			Group string
			Names struct{ Kind string }
		}
	}
	if m.Kind == "CustomResourceDefinition" {
		_ = json.Unmarshal(m.Content, &definition) // the API server reports a malformed one
	}
	return definition.Spec.Group, definition.Spec.Names.Kind
}

// Place returns FILE:LINE for a field of the object, such as spec.ports[0].port. The line is that of the last part of
// the path that the file has, or else that of the object.
func (m *Manifest) Place(field string) string {
	node := m.source()
	if node == nil && m.Line == 0 { // kustomize has generated it
		return m.File
	}
	line := m.Line
	if node != nil {
		line = node.Line
	}
	for _, key := range strings.FieldsFunc(field, func(r rune) bool { return strings.ContainsRune(".[]", r) }) {
		var begin *yaml.Node
		begin, node = child(node, key)
		if node != nil {
			line = begin.Line
		}
	}
	return fmt.Sprintf("%s:%d", m.File, line)
}

// source returns the object as it is written in its file, or nil. The libraries of kubectl keep no lines, so the file
// is parsed once more for a message. Kustomize may have given the name a prefix and a suffix.
func (m *Manifest) source() (best *yaml.Node) {
	const maxFileSize = 32 << 20
	path := m.File
	if !filepath.IsAbs(path) {
		path = filepath.Join(m.dir, path)
	}
	text, _ := textfile.Read(path, maxFileSize) // without it, the message has no line of a field
	bestName := ""
	var visit func(*yaml.Node)
	visit = func(node *yaml.Node) {
		_, metadata := child(node, "metadata")
		name, kind := scalar(metadata, "name"), cmp.Or(scalar(node, "kind"), m.Kind) // an item of a list may lack it
		if kind == m.Kind && node.Line >= m.Line && strings.Contains(m.Name, name) && len(name) > len(bestName) {
			best, bestName = node, name
		}
		if _, items := child(node, "items"); items != nil {
			for _, item := range items.Content {
				visit(item)
			}
		}
	}
	for decoder := yaml.NewDecoder(strings.NewReader(text)); ; {
		var document yaml.Node
		if decoder.Decode(&document) != nil {
			return best
		}
		visit(document.Content[0])
	}
}

// child returns the node at which an entry of a mapping or an element of a sequence begins, and its value. Both are nil
// if there is none, or if node is nil. Of a repeated key the last counts, as in kubectl.
func child(node *yaml.Node, key string) (begin, value *yaml.Node) {
	if node == nil {
		return nil, nil
	}
	if i, err := strconv.Atoi(key); err == nil && node.Kind == yaml.SequenceNode && i >= 0 && i < len(node.Content) {
		return node.Content[i], node.Content[i]
	}
	for i := 0; node.Kind == yaml.MappingNode && i < len(node.Content); i += 2 {
		if node.Content[i].Value == key {
			begin, value = node.Content[i], cmp.Or(node.Content[i+1].Alias, node.Content[i+1])
		}
	}
	return begin, value
}

func scalar(mapping *yaml.Node, key string) string {
	if _, value := child(mapping, key); value != nil {
		return value.Value
	}
	return ""
}

// schemaPath matches the field in an error of server-side apply, which has it only in its text.
var schemaPath = regexp.MustCompile(`(?:: |errors:\s+)(\.[^\s:]+): `)

// Explain returns the error for a manifest that the API server has refused. It names the line of the offending field if
// that is known.
func Explain(f *protocol.Failure, manifests []Manifest) error {
	i := slices.IndexFunc(manifests, func(m Manifest) bool { return m.id() == f.Manifest })
	if i < 0 && f.Manifest == protocol.CallID {
		return errors.New("the API server refuses a kubectl command: " + f.Message)
	}
	if i < 0 {
		return errors.New("the API server refuses an object of Gyre's own: " + f.Message)
	}
	field := f.Field
	if match := schemaPath.FindStringSubmatch(f.Message); field == "" && match != nil {
		field = match[1]
	}
	m := &manifests[i]
	return fmt.Errorf("%s: the API server refuses %s %s: %s", m.Place(field), m.Kind, m.Name, f.Message)
}

// id tells the manifests of a scenario apart. The items of a list share a line, as does the output of kustomize.
func (m *Manifest) id() string {
	return fmt.Sprintf("%s:%d %s %s/%s", m.File, m.Line, m.Kind, m.Namespace, m.Name)
}
