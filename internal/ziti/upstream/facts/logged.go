package facts

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/message"
)

//go:embed logged.table
var loggedTable string

// Logged is a text that a function of OpenZiti logs, or gives as the reason of an error.
type Logged struct {
	Function string // as TYPE.METHOD
	Text     string // with the verbs of its format
}

// A loggingScope names the functions of one file whose texts gyre check must explain.
type loggingScope struct {
	repository, file string
	functions        *regexp.Regexp
}

// parseLoggedTable returns the scopes of logged.table, and the beginnings of the texts that need no explanation.
func parseLoggedTable(text string) (scopes []loggingScope, exempt []string, err error) {
	for i, line := range strings.Split(text, "\n") {
		switch columns := strings.Split(strings.TrimSpace(line), " | "); {
		case columns[0] == "" || columns[0][0] == '#':
		case len(columns) == 2:
			exempt = append(exempt, columns[0])
		case len(columns) == 3:
			functions, err := regexp.Compile(columns[2])
			if err != nil {
				return nil, nil, fmt.Errorf("logged.table, line %d: %w", i+1, err)
			}
			scopes = append(scopes, loggingScope{columns[0], columns[1], functions})
		default:
			return nil, nil, fmt.Errorf("logged.table, line %d: %s, want 2 or 3", i+1, cli.Plural(len(columns), "column"))
		}
	}
	return scopes, exempt, nil
}

// findLogged returns the texts in the scopes that belong to this clone, at any of the tags. Moved code would go
// unnoticed, so it fails if only some of the scopes have texts at the first tag.
func (c Clone) findLogged(scopes []loggingScope, tags []string) ([]Logged, error) {
	var all []Logged
	var empty []string
	for _, scope := range scopes {
		if scope.repository != c.Name {
			continue
		}
		sources, err := c.fileAtTags(tags, scope.file)
		if err != nil {
			return nil, err
		}
		for i, source := range sources {
			find := textsIn
			if strings.HasSuffix(scope.file, ".c") {
				find = textsInC
			}
			found, err := find(source, scope.functions)
			if err != nil {
				return nil, fmt.Errorf("%s: %s at %s: %w", c.Name, scope.file, tags[i], err)
			}
			if i == 0 && found == nil {
				empty = append(empty, scope.file)
			}
			all = append(all, found...)
		}
	}
	if all != nil && empty != nil {
		return nil, fmt.Errorf("%s: %s has no texts in %s: correct logged.table", c.Name, tags[0], strings.Join(empty, ", "))
	}
	slices.SortFunc(all, func(a, b Logged) int { return strings.Compare(a.String(), b.String()) })
	return slices.Compact(all), nil
}

func (l Logged) String() string { return l.Function + " " + l.Text }

// routineCall matches the methods of a logger whose texts are no sign of a failure.
var routineCall = regexp.MustCompile(`^(Trace|Debug|Info)f?$`)

// textsIn returns the string literals of several words in the matching functions of a Go file, which may be empty.
func textsIn(source string, functions *regexp.Regexp) (found []Logged, err error) {
	if source == "" {
		return nil, nil
	}
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, decl := range file.Decls {
		function, ok := decl.(*ast.FuncDecl)
		if !ok || !functions.MatchString(qualifiedName(function)) {
			continue
		}
		ast.Inspect(function, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.CallExpr:
				method, ok := n.Fun.(*ast.SelectorExpr)
				return !ok || !routineCall.MatchString(method.Sel.Name)
			case *ast.BasicLit:
				text, _ := strconv.Unquote(n.Value)
				if words := strings.Fields(text); len(words) > 1 {
					found = append(found, Logged{qualifiedName(function), strings.Join(words, " ")})
				}
			}
			return true
		})
	}
	return found, nil
}

var (
	// cFunctionOrLog matches the head of a function in C, or a call of a logging macro with a warning or an error. The
	// format of the call may consist of several literals, with macros such as PRIu64 between them.
	cFunctionOrLog = regexp.MustCompile(`(?m)^\w[\w *]*[ *](\w+)\([^;{]*\)\s*\{|` +
		`_LOG\(\s*(?:WARN|ERROR),\s*((?:"(?:[^"\\]|\\.)*"\s*|PRI\w+\s*)+)`)
	cFormatPart = regexp.MustCompile(`"((?:[^"\\]|\\.)*)"|PRI(\w)\w*`)
)

// textsInC returns the formats of the warnings and errors that the matching functions of a C file log, if they have
// several words besides their verbs.
func textsInC(source string, functions *regexp.Regexp) (found []Logged, _ error) {
	function := ""
	for _, m := range cFunctionOrLog.FindAllStringSubmatch(source, -1) {
		function = cmp.Or(m[1], function)
		format := ""
		for _, part := range cFormatPart.FindAllStringSubmatch(m[2], -1) {
			format += part[1] + part[2]
		}
		if len(strings.Fields(formatVerb.ReplaceAllString(format, ""))) > 1 && functions.MatchString(function) {
			found = append(found, Logged{function, strings.Join(strings.Fields(format), " ")})
		}
	}
	return found, nil
}

// qualifiedName returns the name of a function, or TYPE.METHOD.
func qualifiedName(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	return strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*") + "." + f.Name.Name
}

var formatVerb = regexp.MustCompile(`%[+#.*\d]*z?[a-zA-Z]`)

// Message returns the text as a log has it, with the same word for every verb. It is the word for a session to host and
// for a policy that allows hosting, which some formats leave open.
func (l Logged) Message() string {
	if strings.Contains(l.Text, "session to service") {
		return formatVerb.ReplaceAllString(l.Text, "Bind")
	}
	return formatVerb.ReplaceAllString(l.Text, "bind")
}

// Required returns the texts that gyre check must explain: those that were found, less those that logged.table exempts.
func (u *Upstream) Required() (required []Logged, err error) {
	_, exempt, err := parseLoggedTable(loggedTable)
	for _, name := range Repositories() {
		if r := u.Repositories[name]; r != nil {
			required = append(required, r.Logged...)
		}
	}
	return slices.DeleteFunc(required, func(l Logged) bool {
		return slices.ContainsFunc(exempt, func(begin string) bool { return strings.HasPrefix(l.Text, begin) })
	}), err
}

// Unexplained returns an error for each required text that the table of gyre check lacks. Some texts count only in a
// line about a terminator, so the line that is tried has such a field, as well as the function that every format names.
func (u *Upstream) Unexplained() error {
	required, err := u.Required()
	all := []error{err}
	for _, l := range required {
		line := fmt.Sprintf("ziti/%s: {terminatorId=[x]} %s", l.Function, l.Message())
		if m, _ := message.Find([]byte(line), true); m == nil {
			all = append(all, fmt.Errorf("gyre check does not explain %q of %s: add a row to package message, or a reason to "+
				"logged.table", l.Text, l.Function))
		}
	}
	return errors.Join(all...)
}
