package scaffold

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"gyre/internal/cli"
	"gyre/internal/redact"
)

// This file runs Postgres and Redis with the options that the compose file gives them. Whatever it cannot follow
// becomes an assume line, which every verdict repeats.

// assume says in the scenario, and in the notes, how the scenario differs from the deployment.
func (s *serviceProject) assume(format string, args ...any) {
	text := strings.Join(strings.Fields(cli.Printable(fmt.Sprintf(format, args...))), " ")
	s.add("assume %s", text)
	s.note("The scenario assumes that %s.", text)
}

// A deployedServer is the command of a database, as far as a host can run it.
type deployedServer struct {
	args    []string
	files   []string
	leftOut []string
}

// An option is one setting on the command line of a database.
type option struct {
	name  string   // without dashes
	words []string // as it is written
}

// label returns the option without its value.
func (o option) label() string {
	if strings.HasPrefix(o.words[0], "-c") {
		return o.name
	}
	return o.words[0][:len(o.words[0])-len(strings.TrimLeft(o.words[0], "-"))] + o.name
}

var (
	serverProgram = regexp.MustCompile(`^(exec|docker-entrypoint\.sh|postgres|(redis|valkey)-server)$`)
	// ofMachine matches the options about addresses, passwords, files and other servers, which a host does not have.
	ofMachine = regexp.MustCompile(`^(p|h|k|D|l|port|bind|listen_addresses|unix_?socket.*|daemonize|supervised|dir|` +
		`logfile|pidfile|requirepass|master(auth|user)|user|aclfile|include|loadmodule|replicaof|slaveof|tls-.*|` +
		`cluster-.*|ssl.*|.*_file|.*_directory)$`)
	// serverVariable matches the variables by which images take options, and clientVariable those that say who connects.
	serverVariable = regexp.MustCompile(`^(POSTGRES(QL)?|REDIS|VALKEY)_`)
	clientVariable = regexp.MustCompile(`_(USER(NAME)?|DB|DATABASE|PASSWORD(_FILE)?|HOST|PORT|ADDR|URL|AUTH_METHOD)$`)
	officialImage  = regexp.MustCompile(`^(docker\.io/)?(library/)?(postgres|redis)($|[:@])`)
)

// followServer returns the options of a service of the compose file that runs Postgres or Redis.
func (s *serviceProject) followServer(service *composeService) (d deployedServer) {
	c := &container{workDir: "/"}
	s.compose.apply(s.module.files, service, c)
	c.followShell()
	words := c.commandLine()
	for len(words) > 0 && serverProgram.MatchString(path.Base(words[0])) {
		words = words[1:]
	}
	if len(c.earlier) > 0 || c.hasLogic {
		d.leftOut = append(d.leftOut, "the commands before it")
	}
	var overrides []string
	if len(words) > 0 && !strings.HasPrefix(words[0], "-") {
		file := c.projectPath(within(c.workDir, words[0]))
		if path.Ext(words[0]) == ".conf" && s.isData(file) && isWord(file) {
			d.args, d.files, words = []string{file}, []string{file}, words[1:]
			overrides = d.overrideConfig(s.module.files, file)
		} else {
			d.leftOut, words = append(d.leftOut, "its command "+path.Base(words[0])), nil
		}
	}
	for _, o := range splitOptions(words) {
		text := strings.Join(o.words, " ")
		if ofMachine.MatchString(o.name) || s.hasPrivate(c, text) || redact.WithoutPasswords(text) != text ||
			!canQuote(text) {
			d.leftOut = append(d.leftOut, o.label())
			continue
		}
		for _, word := range o.words {
			d.args = append(d.args, quote(word))
		}
	}
	d.args = append(d.args, overrides...)
	for _, v := range service.variables {
		if serverVariable.MatchString(v.name) && !clientVariable.MatchString(v.name) {
			d.leftOut = append(d.leftOut, v.name)
		}
	}
	for _, dir := range service.tmpfs {
		if dir, _, _ := strings.Cut(dir, ":"); !strings.HasPrefix(dir, "/tmp") && !strings.HasPrefix(dir, "/dev") {
			d.leftOut = append(d.leftOut, "the tmpfs "+dir+", which a restart would empty")
		}
	}
	if service.build != nil || !officialImage.MatchString(service.image) {
		d.leftOut = append(d.leftOut, "what its image "+cmp.Or(service.image, "or its build")+" adds")
	}
	return d
}

// splitOptions groups the arguments of Redis, as in --save 60 1, or of Postgres, as in -c fsync=off or -N 20.
func splitOptions(words []string) (options []option) {
	for _, word := range words {
		if isName := len(word) > 1 && word[0] == '-' && !unicode.IsDigit(rune(word[1])); isName || options == nil {
			options = append(options, option{})
		}
		last := &options[len(options)-1]
		last.words = append(last.words, word)
	}
	for i, o := range options {
		text := strings.TrimLeft(strings.TrimPrefix(strings.Join(o.words, " "), "-c"), "- ")
		options[i].name = text[:strings.IndexAny(text+" ", "= ")]
	}
	return options
}

// overrideConfig returns the arguments that undo what a host cannot follow in a configuration file of Redis. Package
// server sets its port.
func (d *deployedServer) overrideConfig(project fs.FS, file string) (args []string) {
	text, _ := fs.ReadFile(project, file) // isData has limited its size
	for _, o := range [][2]string{{"dir", "."}, {"logfile", `""`}, {"requirepass", `""`}} {
		if regexp.MustCompile(`(?mi)^\s*` + o[0] + `\s`).Match(text) {
			args, d.leftOut = append(args, "--"+o[0], o[1]), append(d.leftOut, o[0])
		}
	}
	return args
}

// addServer adds a host with a command, and with the options of a service of the compose file, which may be nil.
func (s *serviceProject) addServer(host, command string, service *composeService, leftOut ...string) {
	var d deployedServer
	debianPackage := "postgresql"
	if strings.HasPrefix(command, "redis-server") {
		debianPackage = "redis-server"
	}
	s.servers, s.packages = append(s.servers, host), append(s.packages, debianPackage)
	if name := s.compose.serviceCalled(host); service == nil && name != s.composeName { // Its image may be the user's own.
		service = s.compose.services[name]
	}
	if service != nil {
		d = s.followServer(service)
	}
	s.add("host %s runs %s", host, strings.Join(append([]string{command}, d.args...), " "))
	if len(d.files) > 0 {
		s.add("files %s on %s", strings.Join(d.files, ","), host)
	}
	leftOut = slices.Concat(d.leftOut, leftOut)
	if len(leftOut) > 0 {
		s.assume("%s behaves as in %s without: %s", host, s.compose.name, strings.Join(leftOut, ", "))
	}
}

// canQuote reports whether a text is known, and can be a word of a command in a scenario.
func canQuote(text string) bool {
	return !strings.ContainsAny(text, "\r\n"+unknown) && (!strings.Contains(text, `"`) || !strings.Contains(text, "'"))
}

// quote returns such a text as one word.
func quote(text string) string {
	switch {
	case strings.Contains(text, `"`):
		return "'" + text + "'"
	case text == "" || strings.ContainsAny(text, " \t'"):
		return `"` + text + `"`
	}
	return text
}
