package realcode

import (
	"crypto/sha256"
	"debug/buildinfo"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/sandbox"
)

// Program is a ziti program that can be played.
type Program struct {
	File     string
	Version  string // such as v1.1.8
	operator string // the program that takes the operator's orders

	// Others are for some hosts, and for directives that name a release of the model: rtr1, ziti-2.1.0.
	Others map[string]Program
}

// BuildAll returns the program of the first checkout. Others are written NAME=CHECKOUT.
func BuildAll(checkouts []string) (Program, error) {
	base, others := Program{}, map[string]Program{}
	for _, path := range checkouts {
		name, other, named := strings.Cut(path, "=")
		if !named {
			other = path
		}
		built, err := Build(other)
		switch {
		case err != nil:
			return base, err
		case named:
			others[name] = built
		case base.File != "":
			return base, fmt.Errorf("%[1]s is the second checkout for all hosts (write rtr1=%[1]s, or ziti-2.1.0=%[1]s)", path)
		default:
			base = built
		}
	}
	if base.File == "" {
		return base, errors.New("no checkout for all other hosts (add --code CHECKOUT)")
	}
	base.Others = others
	return base, nil
}

// Build returns the program of a checkout of OpenZiti. It builds it unless it is up to date, which go build knows.
// Instead of a checkout, path may be a program that gyre build has built.
func Build(path string) (Program, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return Program{}, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return Program{}, err
	}
	file := path
	if info.IsDir() {
		if file, err = buildCheckout(path); err != nil {
			return Program{}, err
		}
	}
	if err := overlay.Built(file); err != nil {
		return Program{}, err
	}
	version, err := versionOf(file)
	if err != nil {
		return Program{}, err
	}
	operator, err := buildOperator()
	return Program{File: file, Version: version, operator: operator}, err
}

// cache returns a folder of the user's cache.
func cache(names ...string) (string, error) {
	root, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(append([]string{root, "gyre", "code"}, names...)...)
	return dir, os.MkdirAll(dir, 0o777)
}

func buildCheckout(path string) (string, error) {
	if _, err := os.Stat(filepath.Join(path, "ziti", "main.go")); err != nil {
		return "", fmt.Errorf("%s is no checkout of OpenZiti: it has no ziti/main.go", path)
	}
	dir, err := cache("bin", fmt.Sprintf("%x", sha256.Sum256([]byte(path)))[:16])
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "ziti")
	if sandbox.Inside() { // it was built before the command began again in there
		return file, nil
	}
	c := exec.Command("go", "list", "./common/version")
	c.Dir = path
	name, err := c.Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) { // such as: go.mod requires go >= 1.28
		err = errors.New(strings.TrimSpace(string(exit.Stderr)))
	}
	if err != nil {
		return "", fmt.Errorf("%s: go list ./common/version: %w", path, err)
	}
	version := fmt.Sprintf("-X %s.Version=%s", strings.TrimSpace(string(name)), described(path))
	return file, program.Go(path, "build", "-ldflags", version, "-o", file, "./ziti")
}

// unknown is the version of a program that does not say it.
const unknown = "v0.0.0"

// Dated reports whether the program says its version.
func (p *Program) Dated() bool { return p.Version != unknown }

// described returns the newest tag in the history of a checkout.
func described(path string) string {
	out, err := exec.Command("git", "-C", path, "describe", "--tags", "--abbrev=0").Output()
	if err != nil {
		return unknown
	}
	version, _, _ := strings.Cut(strings.TrimSpace(string(out)), "-") // v2.1.0-pre2 and what follows will be v2.1.0
	return version
}

var versionFlag = regexp.MustCompile(`\.Version=([^\s"']+)`)

// versionOf returns the version that a program was built with.
func versionOf(file string) (string, error) {
	info, err := buildinfo.ReadFile(file)
	if err != nil {
		return "", err
	}
	for _, s := range info.Settings {
		if found := versionFlag.FindStringSubmatch(s.Value); s.Key == "-ldflags" && found != nil {
			return found[1], nil
		}
	}
	return unknown, nil
}

//go:embed operator/main.go
var operatorSource []byte

// buildOperator returns the program that takes the operator's orders. Each version of Gyre has its own.
func buildOperator() (string, error) {
	list, err := overlay.Cached()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(filepath.Dir(list), "operator")
	file, source := filepath.Join(dir, "operator"), filepath.Join(dir, "main.go")
	if sandbox.Inside() {
		return file, nil
	}
	return file, errors.Join(os.MkdirAll(dir, 0o777), os.WriteFile(source, operatorSource, 0o666),
		program.Go(dir, "build", "-o", file, "main.go"))
}
