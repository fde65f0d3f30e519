package server

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/safefile"
	"gyre/internal/textfile"
)

// A Script is SQL that Postgres runs when it creates its database.
type Script struct {
	Name string // for errors
	SQL  string
}

var (
	// undoFile matches the files that undo a migration, as golang-migrate, Diesel and Flyway name them.
	undoFile = regexp.MustCompile(`(^|[._])down\.sql$|^U\d[\d._]*__`)
	// undoSection matches the part of a file that undoes a migration, as goose, sql-migrate, dbmate and tern mark it.
	undoSection = regexp.MustCompile(`(?msi)^-- *(\+(goose|migrate) down|migrate:down|-- create above / drop below).*`)
	// dumpGuard matches the commands for psql with which pg_dump encloses its output.
	dumpGuard = regexp.MustCompile(`(?m)^\\(un)?restrict .*`)
	// concurrently matches what cannot run in a transaction, and makes no difference while there are no clients.
	concurrently = regexp.MustCompile(`(?i)\b(INDEX)\s+CONCURRENTLY\b`)
	number       = regexp.MustCompile(`\d+`)
)

// maxScriptSize leaves room for a dump with test data.
const maxScriptSize = 256 << 20

// ReadSchema returns the scripts at a path relative to dir: a file, or the .sql files below a directory in the order of
// their names and numbers. It leaves out what undoes a migration.
func ReadSchema(dir, path string) ([]Script, error) {
	root := path
	if !filepath.IsAbs(path) {
		root = filepath.Join(dir, path)
	}
	info, err := os.Stat(root)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, safefile.Bare(err))
	}
	names := []string{"."}
	if info.IsDir() {
		if names, err = migrationsIn(os.DirFS(root)); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("%s has no .sql file", path)
	}
	var scripts []Script
	for _, name := range names {
		text, err := textfile.Read(filepath.Join(root, name), maxScriptSize)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", filepath.Join(path, name), safefile.Bare(err))
		}
		sql := dumpGuard.ReplaceAllString(undoSection.ReplaceAllString(text, ""), "")
		scripts = append(scripts, Script{filepath.Join(path, name), concurrently.ReplaceAllString(sql, "$1")})
	}
	return scripts, nil
}

// migrationsIn returns the names of the migrations in a directory, in the order in which they apply.
func migrationsIn(dir fs.FS) (names []string, err error) {
	err = fs.WalkDir(dir, ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && strings.HasSuffix(name, ".sql") && !undoFile.MatchString(e.Name()) {
			names = append(names, name)
		}
		return err
	})
	// With numbers of equal width, 10 comes after 9. Flyway's repeatable migrations come after its versioned ones.
	key := func(name string) string {
		if strings.HasPrefix(name, "R__") {
			return "~" + name
		}
		return number.ReplaceAllStringFunc(strings.ReplaceAll(name, "__", " "), func(n string) string {
			return fmt.Sprintf("%020s", n)
		})
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(key(a), key(b)) })
	return names, err
}
