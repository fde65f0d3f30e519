package mutation

import (
	"fmt"
	"go/ast"
	"strings"
)

// SwitchBodies returns the edits that turn a file into another version while their mutant is on. Each function that
// differs then begins with its other body, which runs instead of the original. Such edits never overlap. It returns nil
// if the versions differ outside the bodies of their functions, as in a constant.
func SwitchBodies(before, after *File) (edits []Edit) {
	if len(before.Decls) != len(after.Decls) {
		return nil
	}
	for i, decl := range before.Decls {
		if before.Text(decl) == after.Text(after.Decls[i]) {
			continue
		}
		original, _ := decl.(*ast.FuncDecl)
		mutated, _ := after.Decls[i].(*ast.FuncDecl)
		if original == nil || mutated == nil || before.header(original) != after.header(mutated) {
			return nil
		}
		begin := original.Body.Lbrace + 1
		edits = append(edits, Edit{before, begin, begin, func(on string) string {
			// The line directives keep the source lines that Gyre prints right.
			return fmt.Sprintf("\nif %s {\n/*line :%d:1*/%s\n}\n/*line :%[2]d:1*/", on, before.Line(begin),
				after.callAndReturn(mutated))
		}})
	}
	return edits
}

func (f *File) header(fn *ast.FuncDecl) string { return f.span(fn.Pos(), fn.Body.Pos()) }

// callAndReturn returns statements that run the body of fn, in a function with the same header, and then return. The
// body becomes a function literal with its own parameters and results, because in a plain block its labels would
// collide and := would declare new variables where the original assigns to these.
func (f *File) callAndReturn(fn *ast.FuncDecl) string {
	var params, args []string
	for _, field := range fn.Type.Params.List {
		for _, name := range field.Names {
			if name.Name == "_" {
				continue
			}
			params, args = append(params, name.Name+" "+f.Text(field.Type)), append(args, name.Name)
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
