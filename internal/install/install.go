// Package install says how to get a program that Gyre needs and a machine lacks.
package install

import (
	"errors"
	"os/exec"
	"strings"
)

// A Package says how to get one program on each system. An empty field leaves that system out.
type Package struct {
	Debian, Fedora string // the names of packages
	Conda          string // the name of a package in conda-forge, which needs no privileges
	MacOS          string // a command
	Container      string // a clause
}

// GoImage is the container image that has the Go with which Gyre works.
const GoImage = "golang:1.27"

// The programs that several parts of Gyre need. The Go of Debian and Ubuntu is usually too old.
var (
	Go = Package{Fedora: "golang", MacOS: "brew install go", Container: "start from the image " + GoImage}

	Git = Package{Debian: "git", Fedora: "git", MacOS: "xcode-select --install",
		Container: "the image golang has it, but not golang:alpine"}

	CCompiler = Package{Debian: "gcc libc6-dev", Fedora: "gcc", MacOS: "xcode-select --install",
		Container: "the image golang has one, but not golang:alpine"}
)

// Advice returns a line for each system. Each begins with a line break, so that the result can follow an error.
func (p Package) Advice() string {
	var text strings.Builder
	for _, way := range []struct{ prefix, rest string }{
		{"on Debian or Ubuntu: sudo apt-get install ", p.Debian},
		{"on Fedora: sudo dnf install ", p.Fedora},
		{"on macOS: ", p.MacOS},
		{"without root: conda install -c conda-forge ", p.Conda},
		{"in a container: ", p.Container},
	} {
		if way.rest != "" {
			text.WriteString("\n" + way.prefix + way.rest)
		}
	}
	return text.String()
}

// Explain returns err, or, if err says that the PATH has no go or no git, an error that says how to install it.
func Explain(err error) error {
	missing, ok := errors.AsType[*exec.Error](err)
	switch {
	case !ok || !errors.Is(missing, exec.ErrNotFound):
	case missing.Name == "go":
		return errors.New("this command needs Go, and there is no go in the PATH. To install it:\n" +
			"on Debian, Ubuntu or any other system: follow https://go.dev/doc/install" + Go.Advice())
	case missing.Name == "git":
		return errors.New("this command needs git, and there is none in the PATH. To install it:" + Git.Advice())
	}
	return err
}
