package source

import (
	"go/ast"
	"go/printer"
	"math"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/gosim/overlay"
)

// A Site is a place in the program, described without line numbers so that it survives edits around it.
type Site struct {
	Op       string // what the code does or calls there, such as "send" or "Mutex.Lock"
	Function string // the declaration that contains it, such as "cache.Cache.Get"; closures have no names of their own
	Code     string // the text of the line; empty in the standard library
}

// siteExit is where a goroutine exits.
var siteExit = Site{Op: "exit"}

// Distance says how unlike two sites (places in the source) are: 0 if they are equal, and about 10 if they have nothing
// in common. It adds a penalty for each of the operation, the function and the line of code that differs.
func (s Site) Distance(other Site) float64 {
	const (
		perName      = 3   // for another operation, and for another function
		perCode      = 4   // for a line with no word in common; a similar line costs less
		leastForCode = 0.1 // for a line that differs, but has the same words
	)
	d := 0.0
	if s.Op != other.Op {
		d += perName
	}
	if s.Function != other.Function {
		d += perName
	}
	if s.Code != other.Code {
		d += max(leastForCode, perCode*(1-similarity(s.Code, other.Code)))
	}
	return d
}

// OccurrenceDistance says how unlike two occurrences are, on the scale of site.distance. It grows slowly, because one
// edit in a loop changes a count by much.
func OccurrenceDistance(a, b int) float64 { return math.Log2(1 + math.Abs(float64(a-b))) }

// CouldBecome reports whether an edit may have turned s into other: it is in the same function, or it is much the same
// line in a function of another name.
func (s Site) CouldBecome(other Site) bool {
	if s.Function == other.Function {
		return s.Function != "" || s.Op == other.Op
	}
	return s.Op == other.Op && similarity(s.Code, other.Code) >= 0.5
}

var codeWord = regexp.MustCompile(`[\pL\pN_]+`)

// similarity returns the share of their words that two pieces of code have in common (the Dice coefficient).
func similarity(a, b string) float64 {
	wordsA, wordsB := codeWord.FindAllString(a, -1), codeWord.FindAllString(b, -1)
	total, common := len(wordsA)+len(wordsB), 0
	if total == 0 {
		return 1
	}
	for _, word := range wordsA {
		if i := slices.Index(wordsB, word); i >= 0 {
			wordsB = slices.Delete(wordsB, i, i+1)
			common++
		}
	}
	return float64(2*common) / float64(total)
}

// SiteOf describes where in the source a goroutine with the given stack is, without line numbers, so that the
// description (site) survives edits. It uses the innermost frame outside the standard library, and so does not depend
// on how a version of Go implements the operation.
//
// With wholeCall, the site has the code of the whole call or go statement instead of its first line. That tells apart
// the goroutines that begin with "go func() {".
func (p *Tree) SiteOf(frames []overlay.Frame, wholeCall bool) Site {
	if len(frames) == 0 {
		return siteExit
	}
	owner, isStandard := p.OwnerFrame(frames)
	c := call{Frame: frames[owner], isStandard: isStandard, whole: wholeCall}
	if owner > 0 {
		c.callee = frames[owner-1].Function
	}
	cached, ok := p.sites.Load(c)
	if !ok {
		// The strings are parts of the log of a run, which the cache must not keep alive.
		c.Function, c.At, c.callee = strings.Clone(c.Function), strings.Clone(c.At), strings.Clone(c.callee)
		cached, _ = p.sites.LoadOrStore(c, p.siteOfCall(c))
	}
	return cached.(Site)
}

// A call is the part of a stack that determines its site.
type call struct {
	overlay.Frame
	callee     string // empty if the goroutine is at its start
	isStandard bool   // the frame is in the standard library
	whole      bool   // see SiteOf
}

func (p *Tree) siteOfCall(c call) Site {
	s := Site{Op: "start", Function: shortFunctionName(c.Function)}
	if c.callee != "" {
		s.Op = operationName(c.callee)
	}
	if c.isStandard {
		return s
	}
	file, line := SplitPosition(p.AbsPath(c.At))
	source := p.source(file)
	for _, f := range source.functions {
		// The compiler's name for a closure depends on inlining and on the closures before it.
		if f.first <= line && line <= f.last {
			s.Function = shortFunctionName(source.syntax.Name.Name + "." + f.name)
		}
	}
	s.Code = source.code(line)
	if c.whole {
		s.Code = source.callAt(line)
	}
	s.Code = Abbreviate(s.Code)
	return s
}

// OwnerFrame returns the index of the innermost frame outside the standard library. If there is none, isStandard is
// true, and the index is that of the frame that says most about what the standard library is doing.
func (p *Tree) OwnerFrame(frames []overlay.Frame) (index int, isStandard bool) {
	goroot := standardSourceDir(frames) // the directory of the standard library
	isOutside := func(f overlay.Frame) bool {
		if goroot != "" {
			isGeneratedMain := !strings.Contains(f.At, "/") // _testmain.go has no directory
			return !strings.HasPrefix(f.At, goroot) && !isGeneratedMain
		}
		// That directory is unknown, as with -trimpath. A file name then begins with an import path, whose first element
		// has no dot in the standard library.
		firstElement, _, hasDir := strings.Cut(f.At, "/")
		return p.InModule(f.At) || hasDir && strings.Contains(firstElement, ".")
	}
	if i := slices.IndexFunc(frames, isOutside); i >= 0 {
		return i, false
	}
	return mostTellingStandardFrame(frames), true
}

// standardSourceDir returns the standard library's src directory, as a frame of the runtime shows it. It is empty if no
// frame does, as in a build with -trimpath.
func standardSourceDir(frames []overlay.Frame) string {
	for _, f := range frames {
		if i := strings.LastIndex(f.At, "/runtime/"); i >= 0 && strings.HasPrefix(f.Function, "runtime.") {
			return f.At[:i+1]
		}
	}
	return ""
}

// mostTellingStandardFrame returns the index of the innermost frame that is not in the runtime, an internal package or
// sync. Failing that, it is the outermost frame in sync, or else 0.
func mostTellingStandardFrame(frames []overlay.Frame) int {
	fallback := 0
	for i, f := range frames {
		switch {
		case strings.HasPrefix(f.Function, "runtime."), strings.HasPrefix(f.Function, "internal/"):
		case strings.HasPrefix(f.Function, "sync."), strings.HasPrefix(f.Function, "sync/"):
			fallback = i
		default:
			return i
		}
	}
	return fallback
}

// callAt returns the code of the outermost call or go statement that begins on a line, or else the line.
func (s *sourceText) callAt(line int) string {
	if s.syntax == nil {
		return s.code(line)
	}
	for node := range ast.Preorder(s.syntax) {
		switch node.(type) {
		case *ast.GoStmt, *ast.CallExpr:
			var code strings.Builder
			if s.positions.PositionFor(node.Pos(), false).Line == line && printer.Fprint(&code, s.positions, node) == nil {
				return code.String()
			}
		}
	}
	return s.code(line)
}

// Abbreviate puts code on one line and keeps its beginning.
func Abbreviate(code string) string {
	const maxRunes = 160
	return cli.Truncate(strings.Join(strings.Fields(code), " "), maxRunes, "")
}

// symbolDecoration matches what a symbol has beyond package.Type.Method: the import path, type arguments, the
// punctuation of a pointer receiver, and the names of closures and wrappers.
var symbolDecoration = regexp.MustCompile(`^[^\[]*/|\[.*\]|[(*)\s"]|(\.func|\.deferwrap|\.gowrap|-range)\d+.*$`)

// majorVersion matches the end of an import path such as math/rand/v2, which is not the name of the package.
var majorVersion = regexp.MustCompile(`/v\d+\.`)

func shortFunctionName(symbol string) string {
	return symbolDecoration.ReplaceAllString(majorVersion.ReplaceAllString(symbol, "."), "")
}

// runtimeOperations names the operations that the compiler turns into calls, by the prefix of the function called.
var runtimeOperations = [][2]string{
	{"runtime.chansend", "send"}, {"runtime.chanrecv", "receive"}, {"runtime.select", "select"},
	{"runtime.closechan", "close"}, {"runtime.chanlen", "len"}, {"runtime.newproc", "go"},
	{"runtime.msanread", "read"}, {"runtime.msanwrite", "write"}, {"runtime.msanmove", "copy"},
	{"runtime.raceread", "read"}, {"runtime.racewrite", "write"},
	{"runtime.mapIter", "range"}, {"runtime.map", "map"}, {"runtime.makemap", "map"}, {"runtime.rand", "map"},
	{"runtime.gyreAtomic", "atomic"},
}

// operationName returns the name of the operation that a call of the function performs.
func operationName(symbol string) string {
	for _, op := range runtimeOperations {
		if strings.HasPrefix(symbol, op[0]) {
			return op[1]
		}
	}
	return strings.TrimPrefix(shortFunctionName(symbol), "sync.")
}

// IsPlainAccess reports whether the operation is a read or write without synchronization.
func (s Site) IsPlainAccess() bool {
	return s.Op == "read" || s.Op == "write" || s.Op == "copy"
}
