package gitbase

import (
	"context"
	"fmt"
	"go/build"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/cli"
)

// BorrowEmbedded gives the copy those ignored files of the working tree that Go code embeds and that it still lacks,
// such as a compiled web page. It reports whether there were any. Call it once the base has had its chance to generate
// them.
//
// If the change has put a bug into such a file, the base would have that bug too. So nothing is borrowed if the change
// touches what may be their source, and the error says so. Borrowed discloses the risk that remains.
func (b *Base) BorrowEmbedded(ctx context.Context) (bool, error) {
	b.borrowing.Lock()
	defer b.borrowing.Unlock()
	isInCopy := func(rel string) bool { return exists(filepath.Join(b.tree(), rel)) }
	missing := slices.DeleteFunc(b.ignoredEmbeds(ctx), isInCopy)
	if len(missing) == 0 {
		return false, nil
	}
	source, err := b.changedSource(ctx)
	if source != "" {
		err = fmt.Errorf("it must generate its own %s, which may be made from %s", cli.Few(missing), source)
	}
	for i := 0; i < len(missing) && err == nil; i++ {
		err = b.copyFromWorkingTree(missing[i])
		b.borrowed = append(b.borrowed, missing[i])
	}
	return err == nil, err
}

// Borrowed returns a clause about the files that BorrowEmbedded has copied, or "".
func (b *Base) Borrowed() string {
	b.borrowing.Lock()
	defer b.borrowing.Unlock()
	if len(b.borrowed) == 0 {
		return ""
	}
	return "the base was built with " + cli.Few(b.borrowed) + " of the working tree, which git ignores"
}

// ignoredEmbeds returns the ignored files that match a directive go:embed, under any build tags.
func (b *Base) ignoredEmbeds(ctx context.Context) (files []string) {
	// After an error, the base is built as it is.
	out, _ := rawGit(ctx, b.root, nil, nil, "grep", "-lz", "--no-color", "--recurse-submodules",
		"//go:embed", "--", "*.go")
	seen := map[string]bool{}
	for _, name := range paths(out) {
		rel := filepath.Dir(name)
		if seen[rel] {
			continue
		}
		seen[rel] = true
		p, _ := (&build.Context{UseAllFiles: true, Compiler: "gc"}).ImportDir(filepath.Join(b.root, rel), 0)
		for _, pattern := range slices.Concat(p.EmbedPatterns, p.TestEmbedPatterns, p.XTestEmbedPatterns) {
			pattern = ":(glob)" + strings.TrimPrefix(pattern, "all:")
			out, _ := rawGit(ctx, p.Dir, nil, nil, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--",
				pattern, pattern+"/**")
			for _, file := range paths(out) {
				files = append(files, filepath.Join(rel, file))
			}
		}
	}
	slices.Sort(files)
	// Code is never borrowed, although a wide pattern may match it.
	return slices.DeleteFunc(slices.Compact(files), func(file string) bool { return filepath.Ext(file) == ".go" })
}

// changedSource returns a tracked file of the change that is not Go code, a module file, test data or Markdown, or "".
func (b *Base) changedSource(ctx context.Context) (string, error) {
	change, err := b.Change(ctx)
	if err != nil {
		return "", err
	}
	for _, f := range change.Files {
		name := f.Path()
		if !slices.Contains([]string{".go", ".mod", ".sum", ".md"}, path.Ext(name)) &&
			!strings.Contains("/"+name, "/testdata/") && !IsUntracked(ctx, change.Abs(name)) {
			return name, nil
		}
	}
	return "", nil
}
