package source

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"regexp"
	"strconv"
	"strings"
)

// A sourceText is the text of a Go file and the extent of its functions. It is empty if the file cannot be read.
type sourceText struct {
	lines     []string // without indentation and trailing comments; lines[0] is line 1
	functions []sourceFunction
	syntax    *ast.File // nil if the file cannot be parsed
	positions *token.FileSet
}

// A sourceFunction is a top-level function or method, including the function literals in it.
type sourceFunction struct {
	name        string // as in tracebacks, such as (*Cache).Get
	first, last int    // line numbers
}

// readSource returns the lines of a Go file without their comments, its syntax tree, and the lines that each function
// spans. A file that cannot be read gives an empty result, and one that cannot be parsed only its lines.
func readSource(file string) *sourceText {
	s := &sourceText{}
	text, err := os.ReadFile(file)
	if err != nil {
		return s
	}
	for line := range strings.Lines(string(text)) {
		code, _, _ := strings.Cut(strings.TrimSpace(line), " // ")
		s.lines = append(s.lines, strings.TrimSpace(code))
	}
	positions := token.NewFileSet()
	syntax, err := parser.ParseFile(positions, file, text, parser.SkipObjectResolution)
	if err != nil {
		return s
	}
	s.syntax, s.positions = syntax, positions
	lineOf := func(pos token.Pos) int { return positions.PositionFor(pos, false).Line }
	for _, decl := range syntax.Decls {
		if f, ok := decl.(*ast.FuncDecl); ok {
			s.functions = append(s.functions, sourceFunction{tracebackName(f), lineOf(f.Pos()), lineOf(f.End())})
		}
	}
	return s
}

// tracebackName returns the name of a function, or that of a method with its receiver's type.
func tracebackName(f *ast.FuncDecl) string {
	if f.Recv == nil || len(f.Recv.List) == 0 {
		return f.Name.Name
	}
	receiver, _, _ := strings.Cut(types.ExprString(f.Recv.List[0].Type), "[")
	if strings.HasPrefix(receiver, "*") {
		receiver = "(" + receiver + ")"
	}
	return receiver + "." + f.Name.Name
}

// code returns the text of a line, or "" if there is no such line.
func (s *sourceText) code(line int) string {
	if line < 1 || line > len(s.lines) {
		return ""
	}
	return s.lines[line-1]
}

// SplitPosition splits file:line. The line is 0 if it is missing.
func SplitPosition(at string) (file string, line int) {
	colon := strings.LastIndexByte(at, ':')
	if colon < 0 {
		return at, 0
	}
	line, _ = strconv.Atoi(at[colon+1:])
	return at[:colon], line
}

// noLandmark matches the lines that people add or remove without changing what the code does: blank lines, comments and
// log statements.
var noLandmark = regexp.MustCompile(`^$|^//|^[\w.]*\.(Log|Print|Debug|Info)\w*\(|^print(ln)?\(`)

// distinguish returns the code on a line, with enough context to tell it from the other lines from first to last. If
// the code is repeated, it names the nearest unique line above (the landmark), and says which copy below the landmark
// is meant, as in "t.Fatal(err) #2 after err := db.Open()".
func (s *sourceText) distinguish(line, first, last int) string {
	count := map[string]int{}
	for n := first; n <= last; n++ {
		count[s.code(n)]++
	}
	code := s.code(line)
	if count[code] == 1 {
		return code
	}

	// Go up to the landmark, and count the copies on the way.
	isLandmark := func(code string) bool { return count[code] <= 1 && !noLandmark.MatchString(code) }
	above, ordinal := line-1, 1
	for above > first && !isLandmark(s.code(above)) {
		if s.code(above) == code {
			ordinal++
		}
		above--
	}
	if ordinal > 1 {
		code += fmt.Sprintf(" #%d", ordinal)
	}
	if foundLandmark := above > first; foundLandmark {
		code += " after " + s.code(above)
	}
	return code
}
