// Package kubectl parses and prints the kubectl commands that a scenario can have. A shell would run them unchanged.
package kubectl

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube/protocol"
)

// The verbs of commands.
const (
	Apply    = "apply"
	Patch    = "patch"
	Delete   = "delete"
	Label    = "label"
	Annotate = "annotate"
)

// A Command is one call of kubectl.
type Command struct {
	Verb string
	// Resource, Name and Namespace name the object, except for Apply. The resource may have a version and a group.
	Resource, Name, Namespace string

	JSON       string // the object of Apply, or the merge patch of Patch
	Key, Value string // of Label and Annotate
	Foreground bool   // of Delete
}

// maxPatchSize is the size of the longest patch, which must fit into a pipe when it is quoted.
const maxPatchSize = 20_000

var usages = map[string]string{
	Apply:    "apply -f - <<< 'JSON'",
	Patch:    "patch RESOURCE/NAME [-n NAMESPACE] --type=merge -p 'JSON'",
	Delete:   "delete RESOURCE/NAME [-n NAMESPACE] [--cascade=foreground]",
	Label:    "label RESOURCE/NAME [-n NAMESPACE] KEY=VALUE",
	Annotate: "annotate RESOURCE/NAME [-n NAMESPACE] KEY=VALUE",
}

// String returns the arguments of the command, quoted for a shell.
func (c Command) String() string {
	if c.Verb == Apply {
		return "apply -f - <<< " + cli.Quote(c.JSON)
	}
	text := c.Verb + " " + cli.Quote(c.Resource+"/"+c.Name)
	if c.Namespace != "" && c.Namespace != "default" {
		text += " -n " + cli.Quote(c.Namespace)
	}
	switch {
	case c.Verb == Patch:
		text += " --type=merge -p " + cli.Quote(c.JSON)
	case c.Foreground:
		text += " --cascade=foreground"
	case c.Verb != Delete:
		text += " " + cli.Quote(c.Key+"="+c.Value)
	}
	return text
}

// Parse parses the arguments of a command.
func Parse(text string) (Command, error) {
	words, err := split(text)
	if err != nil {
		return Command{}, err
	}
	if len(words) == 0 || usages[words[0]] == "" {
		return Command{}, errors.New("the commands are apply, patch, delete, label and annotate")
	}
	c := Command{Verb: words[0]}
	operands, flags := readFlags(words[1:])
	if !c.read(operands, flags) {
		return c, errors.New("write kubectl " + usages[c.Verb])
	}
	return c, c.checkJSON()
}

// readFlags separates the operands from the flags, which it returns by their short names.
func readFlags(words []string) (operands []string, flags map[string]string) {
	flags = map[string]string{}
	short := map[string]string{"--namespace": "-n", "--patch": "-p", "--filename": "-f"}
	for i := 0; i < len(words); i++ {
		name, value, hasValue := strings.Cut(words[i], "=")
		switch {
		case words[i] == "--overwrite": // That is always so.
		case !strings.HasPrefix(name, "-") && name != "<<<":
			operands = append(operands, words[i])
		case hasValue || i+1 == len(words):
			flags[cmp.Or(short[name], name)] = value
		default:
			i++
			flags[cmp.Or(short[name], name)] = words[i]
		}
	}
	return operands, flags
}

var objectName = regexp.MustCompile(`^([a-z][a-z0-9.-]*)/([^/\s]+)$`)

// read fills in the command, and reports whether the operands and flags suit its verb.
func (c *Command) read(operands []string, flags map[string]string) bool {
	take := func(name string) string {
		defer delete(flags, name)
		return flags[name]
	}
	if c.Verb == Apply {
		c.JSON = take("<<<")
		return take("-f") == "-" && c.JSON != "" && len(flags)+len(operands) == 0
	}
	if len(operands) > 1 && !strings.Contains(operands[0], "/") { // as in: delete pods a
		operands = append([]string{operands[0] + "/" + operands[1]}, operands[2:]...)
	}
	if len(operands) == 0 || !objectName.MatchString(operands[0]) {
		return false
	}
	c.Resource, c.Name, _ = strings.Cut(operands[0], "/")
	c.Namespace, operands = cmp.Or(take("-n"), "default"), operands[1:]
	ok := false
	switch c.Verb {
	case Patch:
		c.JSON = take("-p")
		ok = take("--type") == "merge" && c.JSON != "" && len(operands) == 0
	case Delete:
		cascade := take("--cascade")
		c.Foreground = cascade == "foreground"
		ok = (c.Foreground || cascade == "" || cascade == "background") && len(operands) == 0
	default:
		c.Key, c.Value, ok = strings.Cut(strings.Join(operands, ""), "=")
		ok = ok && c.Key != "" && len(operands) == 1
	}
	return ok && len(flags) == 0
}

func (c *Command) checkJSON() error {
	if c.JSON == "" {
		return nil
	}
	var object struct {
		APIVersion, Kind string
		Metadata         struct{ Name string }
	}
	switch err := json.Unmarshal([]byte(c.JSON), &object); {
	case err != nil:
		return fmt.Errorf("invalid JSON: %w", err)
	case c.Verb == Apply && (object.APIVersion == "" || object.Kind == "" || object.Metadata.Name == ""):
		return errors.New("the object needs apiVersion, kind and metadata.name")
	case c.Verb == Patch && len(c.JSON) > maxPatchSize:
		return fmt.Errorf("the patch has %d bytes, and the limit is %d (apply a file instead)", len(c.JSON), maxPatchSize)
	}
	return nil
}

// IsValid reports whether Parse would accept the command.
func (c Command) IsValid() bool {
	_, err := Parse(c.String())
	return err == nil
}

// split splits a text into words as a shell does, up to a comment.
func split(text string) (words []string, err error) {
	var word strings.Builder
	quote, inWord, isEscaped := rune(0), false, false
	for _, r := range text + " " {
		switch {
		case isEscaped:
			word.WriteRune(r)
			isEscaped = false
		case r == '\\' && quote != '\'':
			isEscaped, inWord = true, true
		case r == quote:
			quote = 0
		case quote != 0:
			word.WriteRune(r)
		case r == '\'' || r == '"':
			quote, inWord = r, true
		case r == '#' && !inWord:
			return words, nil
		case r != ' ' && r != '\t':
			word.WriteRune(r)
			inWord = true
		case inWord:
			words, inWord = append(words, word.String()), false
			word.Reset()
		}
	}
	if quote != 0 || inWord {
		return nil, errors.New("a quote or a backslash is not terminated")
	}
	return words, nil
}

// Call returns the request for a command other than Apply.
func (c Command) Call() *protocol.Call {
	call := &protocol.Call{
		Resource: c.Resource, Namespace: c.Namespace, Name: c.Name, Patch: c.JSON, Foreground: c.Foreground,
	}
	if field := map[string]string{Label: "labels", Annotate: "annotations"}[c.Verb]; field != "" {
		patch, _ := json.Marshal(map[string]any{"metadata": map[string]any{field: map[string]string{c.Key: c.Value}}})
		call.Patch = string(patch)
	}
	return call
}

// Names reports whether the command is about an object. kind may be empty.
func (c Command) Names(o protocol.Object, kind string) bool {
	resource, _, _ := strings.Cut(c.Resource, ".")
	isResource := resource == o.Resource || Plural(resource) == o.Resource || resource == strings.ToLower(kind)
	return isResource && c.Name == o.Name && (o.Namespace == "" || o.Namespace == cmp.Or(c.Namespace, "default"))
}

// Plural returns the resource of a kind, as Kubernetes derives it for its own kinds.
func Plural(kind string) string {
	kind = strings.ToLower(kind)
	switch {
	case kind == "endpoints":
		return kind
	case strings.HasSuffix(kind, "s"):
		return kind + "es"
	case strings.HasSuffix(kind, "y"):
		return kind[:len(kind)-1] + "ies"
	}
	return kind + "s"
}
