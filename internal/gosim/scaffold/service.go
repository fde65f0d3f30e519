package scaffold

import (
	"cmp"
	"fmt"
	"go/ast"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"gyre/internal/cli"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/wrap"
)

const (
	serviceScenario = "service.txt"
	requestsFile    = "requests.hurl"
	serviceHost     = "svc"
)

// A serviceProject is a module with a command that listens on a port or uses a database.
type serviceProject struct {
	Proposal
	module  *module
	command *command
	invocation
	ownFiles []string // that the command names by a relative path

	container               *container
	compose                 *composeFile
	composeName             string   // of the service
	postgresName, redisName string   // of the databases there, or ""
	withheld                []string // the settings of the container whose values the scenario lacks

	isComposeUnread bool

	nodes      []*node
	named      namedHosts
	servers    []string // the hosts that run a database
	steps      []step
	migrations []string // the directories of SQL that jobs apply
	skipped    []string // what runs before the service, but not in the scenario
}

// These frameworks listen in a method with a common name, such as Run or Start.
var httpFramework = regexp.MustCompile(`gin-gonic/gin$|labstack/echo|gofiber/fiber|beego|kataras/iris|go-fuego`)

func (c *command) isServer() bool {
	return c.calls("ListenAndServe", "ListenAndServeTLS", "Listen", "ListenTCP", "ListenUDP", "ListenPacket") ||
		c.importsAny(httpFramework)
}

// rank says how likely a command is the module's service. It is 0 for one that a scenario has no use for.
func (c *command) rank() (rank int) {
	isTool := regexp.MustCompile(`migrat|seed|cli$|ctl$|gen$`).MatchString(path.Base(c.dir))
	if c.isServer() {
		rank += 4
	}
	if (c.importsAny(postgresDriver) || c.importsAny(redisClient)) && !isTool {
		rank += 2
	}
	if rank > 0 && regexp.MustCompile(`^(\.|cmd|api|app|web|serv.*)$`).MatchString(path.Base(c.dir)) {
		rank++
	}
	return rank
}

// proposeForModule proposes a scenario for the service of a Go module. If it has none, it proposes only gyre test.
func proposeForModule(dir string, _ io.Writer) (*Proposal, error) {
	goMod, _ := fs.ReadFile(os.DirFS(dir), "go.mod")
	modulePath := modfile.ModulePath(goMod)
	if modulePath == "" {
		return nil, nil
	}
	m := readModule(dir, modulePath)
	commands := slices.DeleteFunc(m.commands(), func(c *command) bool { return c.rank() == 0 })
	slices.SortStableFunc(commands, func(a, b *command) int { return b.rank() - a.rank() })
	switch {
	case len(commands) > 0:
		return (&serviceProject{module: m, named: namedHosts{lacking: map[string]string{}}}).propose(commands), nil
	case m.hasTests:
		const note = "No command of this module listens on a port or uses Postgres or Redis, so it needs no scenario. " +
			"gyre test runs its tests under many schedules."
		return &Proposal{Notes: []string{note}, Commands: []string{"gyre test ./..."}}, nil
	}
	return nil, fmt.Errorf("the module %s has no tests, and no command that listens on a port or uses Postgres or "+
		"Redis: write a test for gyre test, or a scenario as gyre build --help shows", cli.Printable(m.path))
}

// propose writes the scenario for the command that the module's container runs, or else for the first.
func (s *serviceProject) propose(commands []*command) *Proposal {
	s.readContainer()
	deployed, args, hasArgs := s.findProgram(commands)
	if !hasArgs {
		s.note("The container starts the service through a script. Add the arguments that this gives it to the scenario.")
	}
	s.command = cmp.Or(deployed, commands[0])
	s.unset, s.ownFiles = s.command.settings(), s.findOwnFiles()
	examples := readDotEnv(s.module.dir)
	for i, one := range s.unset {
		s.unset[i].example = cmp.Or(one.example, examples[one.name])
	}
	s.findNodes(commands, args)
	otherNodes := s.followNodes()
	s.followContainer(args)
	s.comment("The service recovers from crashes and from faults of the network.")
	s.lines = append(s.lines, "")
	s.addPostgres()
	s.addRedis()
	s.addSQLite()
	s.addNamedHosts()
	if s.isComposeUnread {
		s.assume("nothing in %s matters, which Gyre could not read", s.compose.name)
	}
	s.noteOtherServers()
	s.noteOtherContainers()
	routes := s.module.routesOf(s.command)
	isHTTP := s.command.isServer() &&
		(len(routes) > 0 || s.command.calls("ListenAndServe") || s.command.importsAny(httpFramework))
	s.Commands = []string{s.buildCommand(s.command.dir)}
	urls, emptyDotEnv := s.addNodes(otherNodes)
	if len(s.skipped) > 0 {
		s.assume("the service works without what runs before it: %s", strings.Join(slices.Compact(s.skipped), ", "))
	}
	others := slices.DeleteFunc(commands, func(c *command) bool {
		return c == s.command || slices.ContainsFunc(s.steps, func(one step) bool { return one.dir == c.dir })
	})
	for _, c := range others {
		s.comment("To run ./%s too, build it with %q, and add its settings to this line:", c.dir, s.buildCommand(c.dir))
		s.lines = append(s.lines, "# host "+hostName(c.dir)+" every 2s runs "+s.program(c.dir))
	}
	if len(others) > 0 {
		s.note("The scenario runs %s. Its comments say how to add the other commands.", packagePath(s.command.dir))
	}
	var files []File
	if isHTTP {
		s.addClients(urls)
		files = append(files, draftRequests(s.command, routes))
	} else {
		s.addPlaceForClient()
	}
	files = append(append(files, emptyDotEnv...), File{
		Path: programDir + "/.gitignore", Text: "*\n!.gitignore\n", Summary: "keeps the programs out of git",
	})
	s.Files = append([]File{s.scenarioFile(serviceScenario)}, files...)
	s.Commands = append(s.Commands, "gyre run "+serviceScenario, "gyre fuzz "+serviceScenario+" --for 1m")
	return &s.Proposal
}

func (s *serviceProject) comment(format string, args ...any) {
	const width = 74 // gyre init prints the scenario with an indentation
	for _, line := range wrap.Words(fmt.Sprintf(format, args...), width) {
		s.add("# %s", line)
	}
}

func packagePath(dir string) string { return strings.TrimSuffix("./"+dir, "/.") }

// program returns where the executable of the command in dir goes.
func (s *serviceProject) program(dir string) string {
	if dir == s.command.dir {
		return programDir + "/service"
	}
	return programDir + "/" + hostName(dir)
}

func (s *serviceProject) buildCommand(dir string) string {
	line := "gyre build -o " + s.program(dir)
	hasTags := func(b goBuild) bool { return b.dir == dir && buildTags.MatchString(b.tags) }
	if i := slices.IndexFunc(s.container.builds, hasTags); i >= 0 {
		line += " -tags " + s.container.builds[i].tags
	}
	if s.module.command(dir).importsAny(needsCgo) {
		line = "CGO_ENABLED=1 " + line
	}
	if s.container.experiments != "" {
		line = "GOEXPERIMENT=" + s.container.experiments + " " + line
	}
	return line + " " + packagePath(dir)
}

var (
	needsCgo  = regexp.MustCompile(`^C$|mattn/go-sqlite3|gorm.io/driver/sqlite`)
	buildTags = regexp.MustCompile(`^[\w.,]+$`)
)

// hostName returns a name for the host that runs the command in dir.
func hostName(dir string) string {
	name := notAlphanumeric.ReplaceAllString(strings.ToLower(strings.TrimPrefix(dir, "cmd/")), "-")
	return cmp.Or(strings.Trim(name, "-"), "main")
}

func (s *serviceProject) describeService() {
	s.comment(`"every 2s" restarts the service when it exits, as a supervisor would.`)
	if names := s.variablesWithoutValue(); len(names) > 0 {
		s.comment("It also reads %s. Put what it needs before the program, as NAME=VALUE.",
			strings.Join(names[:min(len(names), 12)], ", "))
	}
}

func (s *serviceProject) addService(hosts string) {
	if len(s.arguments) == 0 {
		s.arguments = strings.Fields(s.command.subcommand())
	}
	words := slices.Concat(s.variables, []string{s.program(s.command.dir)}, s.arguments, s.flags)
	s.add("host %s every 2s runs %s", hosts, strings.Join(words, " "))
	if len(s.ownFiles) > 0 {
		s.add("files %s on %s", strings.Join(s.ownFiles, ","), hosts)
	}
	s.addSteps(hosts)
}

// findOwnFiles returns the files and directories of the module, other than source, that the command's literals name.
// A host starts in an empty directory, and would lack them.
func (s *serviceProject) findOwnFiles() (paths []string) {
	names := s.command.literals(regexp.MustCompile(`^(file://)?[\w.][\w./*-]*$`))
	if s.command.importsAny(regexp.MustCompile(`joho/godotenv`)) {
		names = append(names, ".env")
	}
	for _, name := range names { // A checkout often has only an example of a file of settings, which may be required.
		if example := withExample(s.module.files, path.Clean(name)); example != path.Clean(name) && isWord(example) {
			paths = append(paths, example+"="+path.Clean(name))
		}
	}
	for _, name := range names {
		name = path.Clean(strings.TrimPrefix(name, "file://"))
		for strings.Contains(name, "*") {
			name = path.Dir(name)
		}
		if s.isData(name) {
			paths = append(paths, name)
		}
	}
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(slices.Clone(paths)), func(name string) bool {
		return slices.ContainsFunc(paths, func(dir string) bool { return strings.HasPrefix(name, dir+"/") })
	})
}

// addEmptyDotEnv returns a file to stand in for .env, if the service does not start without one and has none.
func (s *serviceProject) addEmptyDotEnv() []File {
	const name = "service.env"
	isDotEnv := func(path string) bool { return strings.HasSuffix(path, ".env") }
	if slices.ContainsFunc(s.ownFiles, isDotEnv) || !s.command.needsDotEnv() {
		return nil
	}
	s.ownFiles = append(s.ownFiles, name+"=.env")
	return []File{{Path: name, Text: "# The service gets this file as .env.\n", Summary: "takes the place of .env"}}
}

// isData reports whether a file or a directory of the module has no source, and may be given to a host.
func (s *serviceProject) isData(name string) bool {
	const maxSize = 8 << 20 // Each run copies it.
	if !fs.ValidPath(name) || name != ".env" && (name[0] == '.' || name == "bin" || name == serviceScenario) {
		return false
	}
	size, hasSource := int64(0), false
	s.module.walk(name, func(file string) {
		if info, err := fs.Stat(s.module.files, file); err == nil {
			size, hasSource = size+info.Size(), hasSource || path.Ext(file) == ".go"
		}
	})
	return size > 0 && size <= maxSize && !hasSource
}

var (
	listenAddress = regexp.MustCompile(`^(localhost|127\.0\.0\.1|0\.0\.0\.0|\[::\])?:(\d{2,5})$`)
	portNumber    = regexp.MustCompile(`^\d{2,5}$`)
	// otherPort matches the usual ports of servers that a service dials, and of pprof.
	otherPort = regexp.MustCompile(`:(5432|6379|3306|27017|5672|9092|4222|4317|4318|11211|6060|25|587)$`)
)

// choosePort returns the port at which clients reach the service, and sets it if a setting allows that.
func (s *serviceProject) choosePort() (port string, isLoopback bool) {
	if !s.command.isServer() {
		return "", false
	}
	owner := `^(` + ownPrefix(s.command.settings()) + `)?((APP|API|HTTP|WEB|SERVER|SERVICE|LISTEN|BIND)_?)*`
	portKey := owner + `PORT$|_(HTTP|SERVER|LISTEN)_PORT$`
	addressKey := owner + `(ADDR|ADDRESS|LISTEN|BIND|HTTP)$|_(HTTP|LISTEN)_ADDR(ESS)?$`
	ports, addresses := s.take(portKey), s.take(addressKey)
	known := s.containerPorts(regexp.MustCompile(portKey + "|" + addressKey).MatchString)
	for _, one := range slices.Concat(addresses, ports) {
		known = append(known, one.byDefault, ":"+one.byDefault)
	}
	firstGuess := len(known)
	for call := range nodes[*ast.CallExpr](s.command) {
		if lastName(call.Fun) == "ListenAndServe" && len(call.Args) > 0 {
			known = append(known, s.command.text(call.Args[0]))
		}
	}
	// An address without a host is more likely one to listen on.
	known = slices.Concat(known, s.command.literals(regexp.MustCompile(`^(0\.0\.0\.0)?:\d+$`)),
		s.command.literals(listenAddress))
	for name := range nodes[*ast.Ident](s.command) {
		if strings.HasSuffix(strings.ToLower(name.Name), "port") && portNumber.MatchString(s.command.text(name)) {
			known = append(known, ":"+s.command.text(name))
		}
	}
	port = "8080"
	isOwn := func(a string) bool { return listenAddress.MatchString(a) && !otherPort.MatchString(a) }
	i := slices.IndexFunc(known, isOwn)
	if i >= 0 {
		port = listenAddress.FindStringSubmatch(known[i])[2]
	}
	isRival := func(a string) bool { return isOwn(a) && !strings.HasSuffix(a, ":"+port) }
	if len(ports)+len(addresses) == 0 && (i < 0 || i >= firstGuess && slices.ContainsFunc(known, isRival)) {
		s.todo("the source does not show on which port the service listens. The scenario assumes %s.", port)
	}
	for _, one := range slices.Concat(addresses, ports) {
		// The default tells a port from an address better than the name does. An address may also be a host alone.
		isAddress := listenAddress.MatchString(one.sample())
		switch {
		case one.byDefault == port || one.byDefault == ":"+port:
		case !isAddress && slices.Contains(ports, one):
			s.set([]setting{one}, port)
		case isAddress || one.byDefault == "":
			s.set([]setting{one}, ":"+port)
		}
	}
	return port, i >= 0 && len(addresses) == 0 &&
		(strings.HasPrefix(known[i], "localhost") || strings.HasPrefix(known[i], "127."))
}

// addClients adds the clients of an HTTP service. Their requests bring the checks with them.
func (s *serviceProject) addClients(urls []string) {
	s.add("client c1,c2 sends %s to %s", requestsFile, strings.Join(urls, ","))
	if len(urls) > 1 {
		s.add("")
		s.comment("These nodes must agree in the end. If they are shards, write %q. If no read may ever be stale, add %q.",
			"replicas none", "expect linearizable")
		s.add("replicas %s", strings.Join(urls, ","))
	}
	s.addProgress()
	s.add("")
	s.comment("The service must keep accepting writes. Delete this line if it may run out of something, such as seats.")
	s.add("quota none")
	s.add("")
	s.comment("After the faults, the clients wait for the service to recover, and read their writes back.")
	s.add("settle 5s")
	s.add("")
	s.comment("A handler must not crash, even if the server recovers from the panic.")
	s.add("expect never runtime error:")
}

// addProgress promises that a cluster takes writes while a minority of its nodes is down. The span leaves a client time
// for several timeouts, and is shorter than the long outages of a search.
func (s *serviceProject) addProgress() {
	var hosts []string
	for _, n := range s.nodes {
		if n.isAsked {
			hosts = append(hosts, n.hosts...)
		}
	}
	if majority := len(hosts)/2 + 1; majority < len(hosts) && len(hosts) <= scenario.MaxQuorumHosts {
		s.add("")
		s.comment("Writes must go on while a minority is down. If the service does not fail over, require all %d nodes.",
			len(hosts))
		s.add("expect progress within 45s while %d of %s", majority, strings.Join(hosts, ","))
	}
}

// addPlaceForClient ends the scenario of a service for which Gyre cannot write a client. Without a history, its
// expectation has no verdict, so that the scenario does not pass while nothing is checked.
func (s *serviceProject) addPlaceForClient() {
	s.comment("Write a client that gives the service work, and build it with gyre build. It prints %q before it "+
		"submits a job and %q once that is accepted. Now and then it prints %q, and then %q with the finished jobs.",
		"call add jobs 17", "return", "call members jobs", "return 15 16 17")
	s.add("# client c1 at 1s runs %s/client", programDir)
	s.add("")
	s.comment("After the faults, the service gets time to recover.")
	s.add("settle 2m")
	s.add("")
	s.comment("Each accepted job must be finished. Until a client prints its operations, the verdict is unknown.")
	s.add("expect set within=20s")
	s.note("Gyre has found no HTTP server, and cannot write a client for this service. The scenario reports a panic, " +
		"but has no verdict (exit code 3) until you add a client, as its comments say.")
}
