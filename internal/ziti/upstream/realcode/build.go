package realcode

import (
	"context"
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

	"gyre/internal/gocmd"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/sandbox"
)

// A Program is a ziti binary that was built for simulation.
type Program struct {
	File     string
	Version  string // such as v1.1.8
	operator string // the binary that sends the operator's requests

	// Others holds the binaries for single hosts or releases, by name: rtr1, ziti-2.1.0.
	Others map[string]Program
}

// BuildAll builds the ziti binaries of several OpenZiti checkouts for simulation. Exactly one argument is a plain path
// and gives the default program. The rest have the form NAME=CHECKOUT, where NAME is a host or a release, and go into
// the result's Others.
func BuildAll(checkouts []string) (Program, error) {
	base, others := Program{}, map[string]Program{}
	for _, path := range checkouts {
		name, checkout, named := strings.Cut(path, "=")
		if !named {
			checkout = path
		}
		built, err := Build(checkout)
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

// Build builds the ziti binary from the OpenZiti checkout at path, and the operator (a helper that sends API
// requests). path may instead name a binary that gyre build produced. Repeated calls are cheap thanks to go
// build's cache.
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
	if err := overlay.CheckBinary(file); err != nil {
		return Program{}, err
	}
	version, err := versionOf(file)
	if err != nil {
		return Program{}, err
	}
	operator, err := buildOperator()
	return Program{File: file, Version: version, operator: operator}, err
}

// cacheDir creates and returns a directory in the user's cache.
func cacheDir(names ...string) (string, error) {
	root, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(append([]string{root, "gyre", "code"}, names...)...)
	return dir, os.MkdirAll(dir, 0o777)
}

// buildCheckout builds the ziti binary of a checkout into the cache, stamped with the checkout's newest git tag,
// and returns its path.
func buildCheckout(path string) (string, error) {
	if _, err := os.Stat(filepath.Join(path, "ziti", "main.go")); err != nil {
		return "", fmt.Errorf("%s is not a checkout of OpenZiti: it has no ziti/main.go", path)
	}
	// Each checkout has its own directory, named after a hash of its path.
	dir, err := cacheDir("bin", fmt.Sprintf("%x", sha256.Sum256([]byte(path)))[:16])
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, "ziti")
	if sandbox.Inside() { // it was built before the command re-executed itself in the sandbox
		return file, nil
	}

	// Ask for the import path of the package that holds the version, in order to set that with -X.
	versionPackage, err := gocmd.New(context.Background(), path, "list", "./common/version").Output()
	if err != nil {
		return "", fmt.Errorf("%s: go list ./common/version: %w", path, err)
	}
	ldflags := fmt.Sprintf("-X %s.Version=%s", strings.TrimSpace(string(versionPackage)), latestTag(path))
	return file, scenario.Go(path, "build", "-ldflags", ldflags, "-o", file, "./ziti")
}

// unknownVersion is the version of a binary that has no version stamp.
const unknownVersion = "v0.0.0"

// HasVersion reports whether the program's version is known.
func (p *Program) HasVersion() bool { return p.Version != unknownVersion }

// latestTag returns the newest git tag in a checkout's history, without a pre-release suffix.
func latestTag(path string) string {
	out, err := exec.Command("git", "-C", path, "describe", "--tags", "--abbrev=0").Output()
	if err != nil {
		return unknownVersion
	}
	version, _, _ := strings.Cut(strings.TrimSpace(string(out)), "-") // v2.1.0-pre2 and what follows will be v2.1.0
	return version
}

var versionFlag = regexp.MustCompile(`\.Version=([^\s"']+)`)

// versionOf returns the version that the binary's -ldflags stamped into it, or unknownVersion.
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
	return unknownVersion, nil
}

//go:embed operator/main.go
var operatorSource []byte

// buildOperator builds the operator, an embedded helper program that sends a scenario's requests to the
// controllers' API, and returns its path. Inside the sandbox it only returns the path, since the program was built
// before the sandbox was entered.
func buildOperator() (string, error) {
	// The overlay's cache directory is specific to this version of Gyre, so the operator goes there too.
	overlayFile, err := overlay.Cached()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(filepath.Dir(overlayFile), "operator")
	file, source := filepath.Join(dir, "operator"), filepath.Join(dir, "main.go")
	if sandbox.Inside() {
		return file, nil
	}
	return file, errors.Join(os.MkdirAll(dir, 0o777), os.WriteFile(source, operatorSource, 0o666),
		scenario.Go(dir, "build", "-o", file, "main.go"))
}
