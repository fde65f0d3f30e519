package server

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestReadSchemaKeepsWhatMigratesUpInOrder(t *testing.T) {
	dir, files := t.TempDir(), fstest.MapFS{}
	for name, text := range map[string]string{
		"migrate/10_c.up.sql": "c", "migrate/9_b.up.sql": "b", "migrate/9_b.down.sql": "undo", "migrate/README": "",
		"flyway/V1__a.sql": "a", "flyway/V1.1__b.sql": "b", "flyway/R__view.sql": "c", "flyway/U1__a.sql": "undo",
		"diesel/01_a/up.sql": "a", "diesel/01_a/down.sql": "undo",
		"marks/1.sql": "-- +goose Up\na\n-- +goose Down\nundo", "marks/2.sql": "b\n-- migrate:down\nundo",
		"marks/3.sql": "c\n---- create above / drop below ----\nundo", "marks/4.sql": "d\n-- +migrate Down\nundo",
		"dump.sql": "\\restrict key\ncreate index concurrently i", "empty/README": "",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{
		"migrate":  `["b" "c"] <nil>`,
		"flyway":   `["a" "b" "c"] <nil>`,
		"diesel":   `["a"] <nil>`,
		"marks":    `["-- +goose Up\na\n" "b\n" "c\n" "d\n"] <nil>`,
		"dump.sql": `["\ncreate index i"] <nil>`,
		"empty":    `[] empty has no .sql file`,
	} {
		scripts, err := ReadSchema(dir, path)
		var texts []string
		for _, s := range scripts {
			texts = append(texts, s.SQL)
		}
		if got := fmt.Sprintf("%q %v", texts, err); got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
}

func TestSchemaMayBeSavedAsWindowsDoes(t *testing.T) {
	for name, text := range map[string]string{"bom.sql": "\ufeffSET;", "utf16.sql": "\xff\xfeS\x00E\x00T\x00;\x00"} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		if scripts, err := ReadSchema(dir, name); err != nil || scripts[0].SQL != "SET;" {
			t.Errorf("%s: got %q, %v", name, scripts, err)
		}
	}
}
