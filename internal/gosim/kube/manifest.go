package kube

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// Limits of what one path may hold.
const (
	maxFileSize  = 32 << 20
	maxManifests = 1000
	maxDepth     = 20 // of directories and kustomizations
)

// A Manifest is one object of a YAML file.
type Manifest struct {
	File                  string // as errors name it
	Line                  int
	Kind, Name, Namespace string

	content json.RawMessage
	node    *yaml.Node
}

// LoadManifests reads the objects at a path, which is relative to dir. A file may have several documents, and lists. A
// directory stands for the resources of its kustomization if it has one, and otherwise for all YAML and JSON files
// below it.
func LoadManifests(dir, path string) ([]Manifest, error) {
	l := loader{dir: dir}
	if err := l.loadPath(path, 0); err != nil {
		return nil, err
	}
	if len(l.manifests) == 0 {
		return nil, fmt.Errorf("%s has no Kubernetes objects", path)
	}
	return l.manifests, nil
}

type loader struct {
	dir       string
	manifests []Manifest
	outermost string // the directory of the outermost kustomization that is being loaded, or ""
}

func (l *loader) locate(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(l.dir, path)
}

var kustomizationNames = []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}

// loadPath loads the Kubernetes objects in a file or a directory. A directory with a kustomization stands for the
// resources that this lists, and any other for all YAML and JSON files below it that are not hidden. depth counts the
// directories and kustomizations that have led here.
func (l *loader) loadPath(path string, depth int) error {
	info, err := os.Stat(l.locate(path))
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", path, safefile.Bare(err))
	case depth > maxDepth:
		return fmt.Errorf("%s: directories and kustomizations are nested more than %d deep", path, maxDepth)
	case !info.IsDir():
		return l.eachDocument(path, func(node *yaml.Node) error { return l.addObject(path, node) })
	}
	entries, err := os.ReadDir(l.locate(path))
	if err != nil {
		return fmt.Errorf("%s: %w", path, safefile.Bare(err))
	}
	for _, e := range entries {
		if slices.Contains(kustomizationNames, e.Name()) {
			return l.loadKustomization(filepath.Join(path, e.Name()), depth)
		}
	}
	for _, e := range entries {
		isManifest := slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(e.Name())))
		if (isManifest || e.IsDir()) && !strings.HasPrefix(e.Name(), ".") {
			if err := l.loadPath(filepath.Join(path, e.Name()), depth+1); err != nil {
				return err
			}
		}
	}
	return nil
}

// loadKustomization loads the resources that a kustomization lists. It refuses one that transforms them, because the
// objects would not be those that the user deploys.
func (l *loader) loadKustomization(file string, depth int) error {
	if l.outermost == "" {
		l.outermost = filepath.Dir(file)
		defer func() { l.outermost = "" }()
	}
	return l.eachDocument(file, func(root *yaml.Node) error {
		if root.Kind != yaml.MappingNode {
			return fmt.Errorf("%s:%d: this is no kustomization", file, root.Line)
		}
		// The content of a mapping alternates between keys and values.
		for i := 0; i < len(root.Content); i += 2 {
			key, value := root.Content[i], root.Content[i+1]
			switch {
			case key.Value == "resources" || key.Value == "bases":
				for _, item := range value.Content {
					if err := l.loadPath(filepath.Join(filepath.Dir(file), item.Value), depth+1); err != nil {
						return fmt.Errorf("%s:%d: %w", file, item.Line, err)
					}
				}
			case value.Value == "" && len(value.Content) == 0: // kubebuilder leaves "patches:" empty
			case !slices.Contains([]string{"apiVersion", "kind", "metadata", "configurations"}, key.Value):
				return fmt.Errorf("%s:%d: Gyre does not run kustomize, and so cannot apply %s (run: kubectl kustomize %s "+
					"> %s, and write %[5]s in place of %[4]s)", file, key.Line, key.Value, l.outermost, renderedName(l.outermost))
			}
		}
		return nil
	})
}

// renderedName suggests a file for the output of kustomize, such as config-default.yaml for config/default.
func renderedName(dir string) string {
	return cmp.Or(strings.Trim(strings.ReplaceAll(filepath.ToSlash(dir), "/", "-"), ".-"), "manifests") + ".yaml"
}

// eachDocument calls visit for each document of a file that is not empty.
func (l *loader) eachDocument(file string, visit func(*yaml.Node) error) error {
	if info, err := os.Stat(l.locate(file)); err == nil && (!info.Mode().IsRegular() || info.Size() > maxFileSize) {
		return fmt.Errorf("%s is no regular file of at most %d MB", file, maxFileSize>>20)
	}
	data, err := os.ReadFile(l.locate(file))
	if err != nil {
		return fmt.Errorf("%s: %w", file, safefile.Bare(err))
	}
	for decoder := yaml.NewDecoder(strings.NewReader(textfile.Decode(data))); ; {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return yamlError(file, 1, err)
		}
		if root := document.Content[0]; root.ShortTag() != "!!null" {
			if err := visit(root); err != nil {
				return err
			}
		}
	}
}

// yamlMessage matches an error of package yaml, which has its line only in its text.
var yamlMessage = regexp.MustCompile(`^(?:yaml: )?(?:unmarshal errors:\s+)?(?:line (\d+): )?(.*)`)

// yamlError rewrites an error of package yaml as FILE:LINE: TEXT. defaultLine applies if it names none.
func yamlError(file string, defaultLine int, err error) error {
	m := yamlMessage.FindStringSubmatch(err.Error())
	return fmt.Errorf("%s:%s: bad YAML: %s", file, cmp.Or(m[1], strconv.Itoa(defaultLine)), m[2])
}

// addObject validates a YAML document as a Kubernetes object, converts it to JSON and adds it to l.manifests. If the
// document is a list of objects, it adds each item.
func (l *loader) addObject(file string, node *yaml.Node) error {
	if node.Kind != yaml.MappingNode {
		return fmt.Errorf("%s:%d: this is no Kubernetes object (it needs apiVersion, kind and metadata)", file, node.Line)
	}
	m := Manifest{File: file, Line: node.Line, node: node}
	m.Kind, m.Name, m.Namespace = m.text("kind"), m.text("metadata.name"), m.text("metadata.namespace")
	if _, items := child(node, "items"); items != nil && strings.HasSuffix(m.Kind, "List") {
		for _, item := range items.Content {
			if err := l.addObject(file, item); err != nil {
				return err
			}
		}
		return nil
	}
	resolveAsKubectl(node)
	var tree map[string]any
	if err := node.Decode(&tree); err != nil {
		return yamlError(file, node.Line, err)
	}
	for _, required := range []string{"apiVersion", "kind", "metadata.name"} {
		if m.text(required) == "" {
			return fmt.Errorf("%s:%d: the object has no %s", file, node.Line, required)
		}
	}
	var err error
	if m.content, err = json.Marshal(tree); err != nil {
		return yamlError(file, node.Line, err)
	}
	if len(l.manifests) == maxManifests {
		return fmt.Errorf("%s:%d: more than %d objects", file, node.Line, maxManifests)
	}
	l.manifests = append(l.manifests, m)
	return nil
}

// oldBooleans are the words that YAML 1.1, which kubectl reads, takes for booleans.
var oldBooleans = map[string]string{
	"y": "true", "yes": "true", "on": "true", "n": "false", "no": "false", "off": "false",
}

// resolveAsKubectl gives the scalars below a node the types that they have when kubectl converts YAML to JSON: keys and
// dates are strings, and yes and no are booleans.
func resolveAsKubectl(node *yaml.Node) {
	for i, n := range node.Content {
		if n.Kind != yaml.ScalarNode {
			resolveAsKubectl(n)
			continue
		}
		isKey := node.Kind == yaml.MappingNode && i%2 == 0 // keys and values alternate
		isMergeKey := n.ShortTag() == "!!merge"            // the key << must keep its special meaning
		isDate, isUnquoted := n.ShortTag() == "!!timestamp", n.Style == 0
		boolean := oldBooleans[strings.ToLower(n.Value)]
		switch {
		case isKey && !isMergeKey, isDate:
			n.Tag = "!!str"
		case isUnquoted && boolean != "":
			n.Tag, n.Value = "!!bool", boolean
		}
	}
}

// child returns the node at which an entry of a mapping or an element of a sequence begins, and its value. Both are nil
// if there is none.
func child(node *yaml.Node, key string) (begin, value *yaml.Node) {
	if i, err := strconv.Atoi(key); err == nil && node.Kind == yaml.SequenceNode && i >= 0 && i < len(node.Content) {
		return node.Content[i], node.Content[i]
	}
	for i := 0; node.Kind == yaml.MappingNode && i < len(node.Content); i += 2 {
		if node.Content[i].Value == key {
			return node.Content[i], cmp.Or(node.Content[i+1].Alias, node.Content[i+1])
		}
	}
	return nil, nil
}

// find follows a path such as spec.ports[0].port. It returns the line of the last part that exists, and the value, or
// nil if there is none.
func (m *Manifest) find(path string) (line int, value *yaml.Node) {
	line, value = m.Line, m.node
	for _, key := range strings.FieldsFunc(path, func(r rune) bool { return strings.ContainsRune(".[]", r) }) {
		begin, next := child(value, key)
		if next == nil {
			return line, nil
		}
		line, value = begin.Line, next
	}
	return line, value
}

// text returns the scalar at a path, or "".
func (m *Manifest) text(path string) string {
	if _, value := m.find(path); value != nil && value.ShortTag() != "!!null" {
		return value.Value
	}
	return ""
}

// schemaPath matches the field in an error of server-side apply, which has it only in its text.
var schemaPath = regexp.MustCompile(`(?:: |errors:\s+)(\.[^\s:]+): `)

// Explain returns the error for a manifest that the API server has refused. It names the line of the offending field if
// that is known.
func Explain(f *protocol.Failure, manifests []Manifest) error {
	i := slices.IndexFunc(manifests, func(m Manifest) bool { return m.File == f.File && m.Line == f.Line })
	if i < 0 {
		return errors.New("the API server refuses an object of Gyre's own: " + f.Message)
	}
	field := f.Field
	if match := schemaPath.FindStringSubmatch(f.Message); field == "" && match != nil {
		field = match[1]
	}
	m := &manifests[i]
	line, _ := m.find(field)
	return fmt.Errorf("%s:%d: the API server refuses %s %s: %s", m.File, line, m.Kind, m.Name, f.Message)
}
