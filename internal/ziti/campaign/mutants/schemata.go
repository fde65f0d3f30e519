package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strings"
)

// switchVariable is the environment variable with the number of the mutant that is on.
const switchVariable = "GYRE_MUTANT"

// switchSource is added to each package with a switched mutant.
const switchSource = `package %s

import ("os"; "strconv")

var activeMutant, _ = strconv.Atoi(os.Getenv("` + switchVariable + `"))
`

// A schema is source code that contains many mutants, each behind a switch (mutant schemata; Untch, Offutt and Harrold,
// 1993). One build then serves all of them. Each function that a mutant changes begins with the mutant's version of its
// body, which runs instead of the original if the mutant is on.
type schema struct {
	files map[string]*schemaFile
	count int // of mutants, whose numbers begin with 1
}

type schemaFile struct {
	pkg, original string
	insertions    map[int]string // by byte offset in original
}

// add puts a mutant into the schema and returns its number. It returns 0 and adds nothing if the mutant changes more
// than the bodies of functions, such as a constant.
func (s *schema) add(changes map[string]change) (int, error) {
	number := s.count + 1
	added := map[string]*schemaFile{}
	for name, c := range changes {
		file, err := switchBodies(name, c, number)
		if file == nil {
			return 0, err
		}
		added[name] = file
	}
	if s.files == nil {
		s.files = map[string]*schemaFile{}
	}
	for name, file := range added {
		if earlier := s.files[name]; earlier != nil {
			for offset, text := range earlier.insertions {
				file.insertions[offset] += text
			}
		}
		s.files[name] = file
	}
	s.count = number
	return number, nil
}

// sources returns the files that the schema replaces or adds.
func (s *schema) sources() map[string]string {
	sources := map[string]string{}
	for name, file := range s.files {
		text := file.original
		// Inserting from the end keeps the earlier offsets valid.
		for _, offset := range slices.Backward(slices.Sorted(maps.Keys(file.insertions))) {
			text = text[:offset] + file.insertions[offset] + text[offset:]
		}
		sources[name] = text
		sources[path.Join(path.Dir(name), "active_mutant.go")] = fmt.Sprintf(switchSource, file.pkg)
	}
	return sources
}

// A parsedFile is a Go file with its text.
type parsedFile struct {
	*ast.File
	source string
}

func parseFile(name, source string) (parsedFile, error) {
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
	return parsedFile{file, source}, err
}

func (f parsedFile) offset(p token.Pos) int         { return int(p - f.FileStart) }
func (f parsedFile) span(from, to token.Pos) string { return f.source[f.offset(from):f.offset(to)] }
func (f parsedFile) text(n ast.Node) string         { return f.span(n.Pos(), n.End()) }

// switchBodies returns the insertions that turn a file into its changed version while the mutant with the given number
// is on. It returns nil if the versions differ outside the bodies of their functions.
func switchBodies(name string, c change, number int) (*schemaFile, error) {
	before, err := parseFile(name, c.before)
	if err != nil {
		return nil, err
	}
	after, err := parseFile(name, c.after)
	if err != nil || len(before.Decls) != len(after.Decls) {
		return nil, err
	}
	file := &schemaFile{pkg: before.Name.Name, original: c.before, insertions: map[int]string{}}
	for i, decl := range before.Decls {
		if before.text(decl) == after.text(after.Decls[i]) {
			continue
		}
		original, _ := decl.(*ast.FuncDecl)
		mutated, _ := after.Decls[i].(*ast.FuncDecl)
		if original == nil || mutated == nil || before.header(original) != after.header(mutated) {
			return nil, nil
		}
		// The line directives keep the source lines that Gyre prints right.
		begin := before.offset(original.Body.Lbrace) + 1
		line := 1 + strings.Count(c.before[:begin], "\n")
		file.insertions[begin] = fmt.Sprintf("\nif activeMutant == %d {\n/*line :%d:1*/%s\n}\n/*line :%[2]d:1*/",
			number, line, after.callAndReturn(mutated))
	}
	return file, nil
}

func (f parsedFile) header(fn *ast.FuncDecl) string { return f.span(fn.Pos(), fn.Body.Pos()) }

// callAndReturn returns statements that run the body of fn, in a function with the same header, and then return. The
// body becomes a function literal with its own parameters and results, because in a plain block its labels would
// collide and := would declare new variables where the original assigns to these.
func (f parsedFile) callAndReturn(fn *ast.FuncDecl) string {
	var params, args []string
	for _, field := range fn.Type.Params.List {
		for _, name := range field.Names {
			if name.Name == "_" {
				continue
			}
			params, args = append(params, name.Name+" "+f.text(field.Type)), append(args, name.Name)
			if _, variadic := field.Type.(*ast.Ellipsis); variadic {
				args[len(args)-1] += "..."
			}
		}
	}
	resultsAndBody := f.span(fn.Type.Params.End(), fn.End())
	call := fmt.Sprintf("func(%s)%s(%s)", strings.Join(params, ", "), resultsAndBody, strings.Join(args, ", "))
	if fn.Type.Results == nil {
		return call + "\nreturn"
	}
	return "return " + call
}
