package program

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/gosim/overlay"
)

// Build builds the commands that name the folder of a Go package instead of a program, as in "host n1 runs . serve".
// The programs go to Bin. flags are those of go build.
//
// It looks at all files on which the run depends. So go test, which repeats the result of a test if no file has changed
// that the test has looked at, knows them.
func (p *Plan) Build(flags ...string) error {
	for _, name := range p.programs() {
		dir := filepath.Join(p.Dir, name)
		if i, err := os.Stat(dir); filepath.IsAbs(name) || err != nil || !i.IsDir() {
			continue
		}
		if err := Go(dir, slices.Concat([]string{"build", "-o", p.program(name)}, flags, []string{"."})...); err != nil {
			return err
		}
		const files = `{{if not .Standard}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
		c := exec.Command("go", slices.Concat([]string{"list", "-deps", "-f", files}, flags)...)
		c.Dir = dir
		out, err := c.Output()
		if err != nil {
			return fmt.Errorf("go list in %s: %w", dir, err)
		}
		for file := range strings.FieldsSeq(string(out)) {
			_, _ = os.Stat(file)
		}
	}
	return nil
}

// Go runs a go command that builds something to be played. The first argument is the command.
func Go(dir string, args ...string) error {
	list, err := overlay.Cached()
	if err != nil {
		return err
	}
	c := exec.Command("go", slices.Concat(args[:1], []string{"-overlay", list}, args[1:])...)
	var out bytes.Buffer
	c.Dir, c.Stdout, c.Stderr = dir, &out, &out
	if err := overlay.Go(c); err != nil {
		return fmt.Errorf("go %s in %s: %w\n%s", args[0], dir, err, strings.TrimSpace(out.String()))
	}
	return nil
}

// programs returns the programs of all commands, each once.
func (p *Plan) programs() []string {
	var names []string
	add := func(command string) {
		_, args, _ := split(command) // checked when it was read
		if !slices.Contains(names, args[0]) {
			names = append(names, args[0])
		}
	}
	for _, g := range p.Groups {
		add(g.Command)
	}
	for _, e := range p.Expect {
		if e.Kind == succeeds {
			add(e.Text)
		}
	}
	for _, d := range p.Steps {
		if d.Verb == "upgrade" {
			add(d.Word)
		}
	}
	return names
}

// check checks that all programs were built to be played.
func (p *Plan) check() error {
	if p.checked {
		return nil
	}
	var wrong []error
	for _, name := range p.programs() {
		wrong = append(wrong, overlay.Built(p.program(name)))
		yes, off := carries(p.program(name))
		p.sdk = p.sdk || yes
		if off {
			p.muted = name
		}
	}
	err := errors.Join(wrong...)
	p.checked = err == nil
	return err
}

// program returns the file of a program.
func (p *Plan) program(name string) string {
	path := p.path(name)
	if i, err := os.Stat(path); p.Bin != "" && err == nil && i.IsDir() {
		return filepath.Join(p.Bin, "bin"+strings.ReplaceAll(path, string(filepath.Separator), "_"))
	}
	return path
}
