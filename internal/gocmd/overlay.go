package gocmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"gyre/internal/safefile"
)

// WriteOverlay writes a file for the flag -overlay to dir, and returns its path. With it, the go command sees the texts
// in files under their absolute paths, and sees no other file at the hidden paths. The entries of the overlay file base
// apply too, unless that is "".
func WriteOverlay(dir, base string, files map[string]string, hidden ...string) (string, error) {
	list := struct{ Replace map[string]string }{map[string]string{}}
	if base != "" {
		text, err := os.ReadFile(base)
		if err != nil {
			return "", err
		}
		if err := json.Unmarshal(text, &list); err != nil {
			return "", fmt.Errorf("%s: %w", base, err)
		}
	}
	for _, path := range hidden {
		list.Replace[path] = ""
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	for n, path := range slices.Sorted(maps.Keys(files)) {
		list.Replace[path] = filepath.Join(dir, fmt.Sprint(n, "_", filepath.Base(path)))
		if err := os.WriteFile(list.Replace[path], []byte(files[path]), 0o666); err != nil {
			return "", err
		}
	}
	text, _ := json.Marshal(list) // It has only strings.
	path := filepath.Join(dir, "overlay.json")
	return path, safefile.Replace(path, string(text))
}
