package gitbase

import (
	"bytes"
	"cmp"
	"context"
	"path"
	"slices"

	"gyre/internal/gitbase/godecl"
)

// This file reverts the edits of Go files declaration by declaration, wherever each of these is today.

// A goFile is one version of a Go file.
type goFile struct {
	*godecl.File
	path string

	// These say what reverting does to a file of the working tree.
	replaced map[*godecl.Decl][]byte
	appended []byte
	imports  []godecl.Import // that the texts may need
	isAbsent bool            // the working tree lacks it
}

// A goDecl is a declaration with its file. The zero value stands for none.
type goDecl struct {
	*godecl.Decl
	file *goFile
}

// A goTree has some Go files of one version.
type goTree []*goFile

func (t *goTree) add(name string, text []byte) {
	if f := godecl.SplitFile(name, text); f != nil {
		*t = append(*t, &goFile{File: f, path: name, replaced: map[*godecl.Decl][]byte{}})
	}
}

func (t goTree) file(name string) *goFile {
	if i := slices.IndexFunc(t, func(f *goFile) bool { return f.path == name }); i >= 0 {
		return t[i]
	}
	return nil
}

func (t goTree) decls() (all []goDecl) {
	for _, f := range t {
		for _, d := range f.Decls {
			all = append(all, goDecl{d, f})
		}
	}
	return all
}

// successors maps declarations to those of a later version that have the same names. It prefers the same file, then the
// same directory, and only then looks in other packages.
func successors(old, now []goDecl) map[*godecl.Decl]goDecl {
	pairs, isTaken := map[*godecl.Decl]goDecl{}, map[*godecl.Decl]bool{}
	for _, scope := range []func(string) string{path.Clean, path.Dir, path.Ext} {
		free := map[[2]string][]goDecl{}
		for _, d := range now {
			if key := [2]string{scope(d.file.path), d.Name}; !isTaken[d.Decl] {
				free[key] = append(free[key], d)
			}
		}
		for _, d := range old {
			if key := [2]string{scope(d.file.path), d.Name}; pairs[d.Decl].Decl == nil && len(free[key]) > 0 {
				pairs[d.Decl], isTaken[free[key][0].Decl], free[key] = free[key][0], true, free[key][1:]
			}
		}
	}
	return pairs
}

// hasOnlyDeclarations reports whether package godecl can split each version of a file that the commit has changed.
func (r *reversion) hasOnlyDeclarations(f *File) bool {
	splits := func(name string, text []byte) bool { return name == "" || godecl.SplitFile(name, text) != nil }
	return splits(f.OldPath, f.Old) && splits(f.NewPath, f.New) &&
		(f.NewPath == "" || splits(r.today(f).NewPath, r.today(f).New))
}

// laterRenames returns the identifiers that were renamed in a directory since the commit.
func (r *reversion) laterRenames(dir string) godecl.Renames {
	var old, now []byte
	for _, f := range r.later.Files {
		if path.Ext(f.Path()) == ".go" && (path.Dir(f.OldPath) == dir || path.Dir(f.NewPath) == dir) {
			old, now = append(old, f.Old...), append(now, f.New...)
		}
	}
	return godecl.FindRenames(old, now)
}

// versions returns the edited files before and after the commit, with today's identifiers. now has the files of the
// working tree that may have their declarations, and others the remaining ones of these as the commit had them.
func (r *reversion) versions(edited []*File) (before, after, others, now goTree) {
	renames := map[string]godecl.Renames{}
	for _, f := range edited {
		dir := path.Dir(f.Path())
		if renames[dir] == nil {
			renames[dir] = r.laterRenames(dir)
		}
		before.add(f.OldPath, renames[dir].Apply(f.Old))
		after.add(f.NewPath, renames[dir].Apply(f.New))
		if f.NewPath != "" && r.today(f) == f {
			now.add(f.NewPath, f.New)
		}
	}
	for _, f := range r.later.Files {
		now.add(f.NewPath, f.New)
		if after.file(f.OldPath) == nil {
			others.add(f.OldPath, f.Old)
		}
	}
	return before, after, others, now
}

// revertDeclarations is revertAll for Go files.
func (r *reversion) revertDeclarations(ctx context.Context, edited []*File) ([]*File, error) {
	before, after, others, now := r.versions(edited)
	inCommit, today := successors(before.decls(), after.decls()), successors(append(after, others...).decls(), now.decls())
	isOlder := map[*godecl.Decl]bool{}
	for _, old := range before.decls() {
		then := inCommit[old.Decl]
		isOlder[then.Decl] = true
		switch present := today[then.Decl]; {
		case then.Decl == nil:
			r.restore(old, &now)
		case present.Decl != nil && !godecl.SameCode(old.Text, then.Text):
			locals := godecl.FindRenames(then.Text, present.Text)
			text, isExact, err := undo(ctx, r.temp, locals.Apply(old.Text), locals.Apply(then.Text), present.Text)
			if err != nil {
				return nil, err
			}
			r.hasLaterEdits = r.hasLaterEdits || !isExact
			present.file.replaced[present.Decl] = text
			present.file.imports = append(present.file.imports, old.file.ImportsOf(old.Decl)...)
		}
	}
	for _, added := range after.decls() {
		if present := today[added.Decl]; present.Decl != nil && !isOlder[added.Decl] {
			r.hasLaterEdits = r.hasLaterEdits || !godecl.SameCode(added.Text, present.Text)
			present.file.replaced[present.Decl] = nil
		}
	}
	var files []*File
	for _, f := range now {
		switch text := f.reverted(); {
		case f.isAbsent:
			files = append(files, &File{OldPath: f.path, Old: text})
		case !bytes.Equal(text, f.Text):
			files = append(files, &File{OldPath: f.path, NewPath: f.path, Old: text, New: f.Text})
		}
	}
	return files, nil
}

// restore puts a declaration that the commit has deleted at the end of its file, unless its package has it again.
func (r *reversion) restore(old goDecl, now *goTree) {
	isBack := func(d goDecl) bool { return d.Name == old.Name && path.Dir(d.file.path) == path.Dir(old.file.path) }
	if old.Name != "init" && old.Name != "_" && slices.ContainsFunc(now.decls(), isBack) {
		return
	}
	name := cmp.Or(r.today(&File{NewPath: old.file.path}).NewPath, old.file.path)
	f := now.file(name)
	if f == nil {
		now.add(name, []byte("package "+old.file.Package+"\n"))
		f = now.file(name)
		f.isAbsent = true
	}
	f.appended = slices.Concat(f.appended, []byte("\n"), old.Text)
	f.imports = append(f.imports, old.file.ImportsOf(old.Decl)...)
}

// reverted returns the text of a file of the working tree without the commit.
func (f *goFile) reverted() []byte {
	text := slices.Concat(f.Text, f.appended)
	for _, d := range slices.Backward(f.Decls) {
		if replacement, ok := f.replaced[d]; ok {
			text = slices.Concat(text[:d.Start], replacement, text[d.End:])
		}
	}
	if edited := godecl.Split(text); edited != nil {
		return edited.FixImports(f.File, f.imports)
	}
	return text
}
