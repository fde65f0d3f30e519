package scaffold

import (
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"text/template"

	"gyre/internal/cli"
)

const (
	serviceScenario = "service.txt"
	clientDir       = "gyreclient"
	clientFile      = clientDir + "/main.go"
	serviceHost     = "svc"
)

// A serviceProject is a module with a command that listens on a port or uses a database.
type serviceProject struct {
	Proposal
	module  *module
	command *command
	invocation
	ownFiles []string // that the command names by a relative path
	lines    []string // of the scenario
}

var (
	listens    = regexp.MustCompile(`^(ListenAndServe(TLS)?|Listen(TCP|UDP|Packet)?)$`)
	speaksHTTP = regexp.MustCompile(`^ListenAndServe$`)
	// These frameworks listen in a method with a common name, such as Run or Start.
	httpFramework = regexp.MustCompile(`gin-gonic/gin$|labstack/echo|gofiber/fiber|beego|kataras/iris|go-fuego`)
)

func (c *command) isServer() bool { return c.calls(listens) || c.importsAny(httpFramework) }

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
	m := readModule(os.DirFS(dir))
	if m == nil {
		return nil, nil
	}
	commands := slices.DeleteFunc(m.commands(), func(c *command) bool { return c.rank() == 0 })
	slices.SortStableFunc(commands, func(a, b *command) int { return b.rank() - a.rank() })
	switch {
	case len(commands) > 0:
		s := &serviceProject{module: m, command: commands[0]}
		return s.propose(commands[1:]), nil
	case m.hasTests:
		const note = "No command of this module listens on a port or uses Postgres or Redis, so it needs no scenario. " +
			"gyre test runs its tests under many schedules."
		return &Proposal{Notes: []string{note}, Commands: []string{"gyre test ./..."}}, nil
	}
	return nil, fmt.Errorf("the module %s has no tests, and no command that listens on a port or uses Postgres or "+
		"Redis: write a test for gyre test, or a scenario as gyre build --help shows", cli.Printable(m.path))
}

// propose writes the scenario for the service. others are further commands that may belong into it.
func (s *serviceProject) propose(others []*command) *Proposal {
	s.unset, s.ownFiles = s.command.settings(), s.findOwnFiles()
	s.comment("The service recovers from crashes and from faults of the network.")
	s.lines = append(s.lines, "")
	s.addPostgres()
	s.addRedis()
	s.noteOtherServers()
	routes := s.command.routes()
	isHTTP := s.command.isServer() &&
		(len(routes) > 0 || s.command.calls(speaksHTTP) || s.command.importsAny(httpFramework))
	address := s.chooseAddress()
	s.addService()
	for _, c := range others {
		s.comment("To run ./%s too, build it with %q, and add its settings to this line:", c.dir, s.buildCommand(c.dir))
		s.lines = append(s.lines, "# host "+hostName(c.dir)+" every 2s runs "+s.program(c.dir))
	}
	if len(others) > 0 {
		s.note("The scenario runs %s. Its comments say how to add the other commands.", packagePath(s.command.dir))
	}
	s.Commands = []string{s.buildCommand(s.command.dir)}
	var files []File
	if isHTTP {
		s.addClient(address)
		files = append(files, clientFor(routes))
	} else {
		s.addPlaceForClient()
	}
	files = append(files, File{
		Path: programDir + "/.gitignore", Text: "*\n!.gitignore\n", Summary: "keeps the programs out of git",
	})
	s.Files = append([]File{{Path: serviceScenario, Text: strings.Join(s.lines, "\n") + "\n"}}, files...)
	s.Commands = append(s.Commands, "gyre run "+serviceScenario, "gyre fuzz "+serviceScenario+" --for 1m")
	return &s.Proposal
}

func (s *serviceProject) add(format string, args ...any) {
	s.lines = append(s.lines, fmt.Sprintf(format, args...))
}

func (s *serviceProject) comment(format string, args ...any) {
	const width = 74 // gyre init prints the scenario with an indentation
	for _, line := range cli.Wrap(fmt.Sprintf(format, args...), width) {
		s.add("# %s", line)
	}
}

func (s *serviceProject) note(format string, args ...any) {
	s.Notes = append(s.Notes, fmt.Sprintf(format, args...))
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
	return "gyre build -o " + s.program(dir) + " " + packagePath(dir)
}

// hostName returns a name for the host that runs the command in dir.
func hostName(dir string) string {
	name := regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(strings.ToLower(strings.TrimPrefix(dir, "cmd/")), "-")
	return cmp.Or(strings.Trim(name, "-"), "main")
}

func (s *serviceProject) addService() {
	s.comment(`"every 2s" restarts the service when it exits, as a supervisor would.`)
	if names := s.variablesWithoutValue(); len(names) > 0 {
		s.comment("It also reads %s. Put what it needs before the program, as NAME=VALUE.",
			strings.Join(names[:min(len(names), 12)], ", "))
	}
	program := strings.Fields(s.program(s.command.dir) + " " + s.command.subcommand())
	words := slices.Concat(s.variables, program, s.flags)
	s.add("host %s every 2s runs %s", serviceHost, strings.Join(words, " "))
	if len(s.ownFiles) > 0 {
		s.add("files %s on %s", strings.Join(s.ownFiles, ","), serviceHost)
	}
}

// findOwnFiles returns the files and directories of the module, other than source, that the command's literals name.
// A host starts in an empty directory, and would lack them.
func (s *serviceProject) findOwnFiles() (paths []string) {
	const maxSize = 8 << 20 // Each run copies them.
	names := s.command.literals(regexp.MustCompile(`^(file://)?[\w.][\w./*-]*$`))
	if s.command.importsAny(regexp.MustCompile(`joho/godotenv`)) {
		names = append(names, ".env")
	}
	for _, name := range names {
		name = path.Clean(strings.TrimPrefix(name, "file://"))
		for strings.Contains(name, "*") {
			name = path.Dir(name)
		}
		if !fs.ValidPath(name) || name != ".env" && (name[0] == '.' || name == "bin" || name == serviceScenario) {
			continue
		}
		size, hasSource := int64(0), false
		s.module.walk(name, func(file string) {
			if info, err := fs.Stat(s.module.files, file); err == nil {
				size, hasSource = size+info.Size(), hasSource || path.Ext(file) == ".go"
			}
		})
		if size > 0 && size <= maxSize && !hasSource {
			paths = append(paths, name)
		}
	}
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(slices.Clone(paths)), func(name string) bool {
		return slices.ContainsFunc(paths, func(dir string) bool { return strings.HasPrefix(name, dir+"/") })
	})
}

var (
	listenAddress = regexp.MustCompile(`^(localhost|127\.0\.0\.1|0\.0\.0\.0|\[::\])?:(\d{2,5})$`)
	portNumber    = regexp.MustCompile(`^\d{2,5}$`)
	// otherPort matches the usual ports of servers that a service dials, and of pprof.
	otherPort = regexp.MustCompile(`:(5432|6379|3306|27017|5672|9092|4222|4317|4318|11211|6060|25|587)$`)
)

// chooseAddress returns the address at which clients reach the service, and sets it if a setting allows that.
func (s *serviceProject) chooseAddress() string {
	const owner = `^((APP|API|HTTP|WEB|SERVER|SERVICE|LISTEN|BIND)_?)*`
	if !s.command.isServer() {
		return ""
	}
	ports := s.take(owner + `PORT$|_(HTTP|SERVER|LISTEN)_PORT$`)
	addresses := s.take(owner + `(ADDR|ADDRESS|LISTEN|BIND|HTTP)$|_(HTTP|LISTEN)_ADDR(ESS)?$`)
	var known []string
	for _, one := range slices.Concat(addresses, ports) {
		known = append(known, one.byDefault, ":"+one.byDefault)
	}
	// An address without a host is more likely one to listen on.
	known = slices.Concat(known, s.command.literals(regexp.MustCompile(`^(0\.0\.0\.0)?:\d+$`)),
		s.command.literals(listenAddress))
	for _, name := range slices.Sorted(maps.Keys(s.command.constants)) {
		if strings.HasSuffix(strings.ToLower(name), "port") && portNumber.MatchString(s.command.constants[name]) {
			known = append(known, ":"+s.command.constants[name])
		}
	}
	port := "8080"
	i := slices.IndexFunc(known, func(a string) bool { return listenAddress.MatchString(a) && !otherPort.MatchString(a) })
	if i >= 0 {
		port = listenAddress.FindStringSubmatch(known[i])[2]
	} else if len(ports)+len(addresses) == 0 {
		s.note("The source does not show on which port the service listens. The scenario assumes %s.", port)
	}
	for _, one := range slices.Concat(addresses, ports) {
		// The default tells a port from an address better than the name does. An address may also be a host alone.
		isAddress := listenAddress.MatchString(one.byDefault)
		switch {
		case one.byDefault == port || one.byDefault == ":"+port:
		case !isAddress && slices.Contains(ports, one):
			s.set([]setting{one}, port)
		case isAddress || one.byDefault == "":
			s.set([]setting{one}, ":"+port)
		}
	}
	// Another host reaches a server on the loopback interface as localhost, and in no other way.
	if i >= 0 && len(addresses) == 0 && (strings.HasPrefix(known[i], "localhost") || strings.HasPrefix(known[i], "127.")) {
		return "localhost:" + port
	}
	return serviceHost + ":" + port
}

// addClient adds the client of an HTTP service, the faults and the expectations.
func (s *serviceProject) addClient(address string) {
	client := programDir + "/client -service http://" + address
	s.Commands = append(s.Commands, "gyre build -o "+programDir+"/client ./"+clientDir)
	s.add("client c1,c2 at 1s runs %s", client)
	s.addFaults()
	s.comment("The service must not panic, and must answer again after the faults.")
	s.add("expect never http: panic serving|(?i)panic recovered")
	s.add("expect succeeds %s -check", client)
	s.add("")
	s.comment("Nothing checks your data yet. Let %s print a history of its operations, and name what must hold for "+
		"them: set, counter, queue, linearizable or serializable.", clientFile)
	s.add("# expect set")
}

// addPlaceForClient ends the scenario of a service for which Gyre cannot write a client. Without a history, its
// expectation has no verdict, so that the scenario does not pass while nothing is checked.
func (s *serviceProject) addPlaceForClient() {
	s.comment("Write a client that gives the service work, and build it with gyre build. It prints %q before it "+
		"submits a job and %q once that is accepted. Now and then it prints %q, and then %q with the finished jobs.",
		"call add jobs 17", "return", "call members jobs", "return 15 16 17")
	s.add("# client c1 at 1s runs %s/client", programDir)
	s.addFaults()
	s.comment("Each accepted job must be finished. Until a client prints its operations, the verdict is unknown.")
	s.add("expect set within=20s")
	s.note("Gyre has found no HTTP server, and cannot write a client for this service. The scenario reports a panic, " +
		"but has no verdict (exit code 3) until you add a client, as its comments say.")
}

func (s *serviceProject) addFaults() {
	s.add("")
	s.comment("gyre fuzz injects faults in this period. The service then gets time to recover.")
	s.add("faults default until 15s")
	s.add("settle 30s")
	s.add("")
}

var healthCheck = regexp.MustCompile(`/(health|read[iy]|ping$)`)

//go:embed client.go.tmpl
var clientTemplate string

// clientFor returns the source of a client that requests the simple routes, and lists the others as comments.
func clientFor(routes []route) File {
	const maxSimple, maxOthers = 8, 12 // Each request costs CPU time in every second of every run.
	var simple []string
	var others [][3]string
	// Health checks and short paths are the most likely to need no login.
	rank := func(r route) int {
		if healthCheck.MatchString(r.path) {
			return 0
		}
		return strings.Count(r.path, "/")
	}
	slices.SortStableFunc(routes, func(a, b route) int { return rank(a) - rank(b) })
	for _, r := range routes {
		if r.isSimple() && len(simple) < maxSimple {
			simple = append(simple, r.path)
		} else if len(others) < maxOthers {
			body := "{}"
			if r.method == "GET" || r.method == "DELETE" {
				body = ""
			}
			others = append(others, [3]string{r.method, r.path, body})
		}
	}
	if len(simple) == 0 {
		simple = []string{"/"}
	}
	var text strings.Builder
	data := map[string]any{"Scenario": serviceScenario, "File": clientFile, "Simple": simple, "Others": others}
	_ = template.Must(template.New("").Parse(clientTemplate)).Execute(&text, data) // a Builder does not fail
	summary := "requests " + strings.Join(simple, ", ")
	return File{Path: clientFile, Text: text.String(), Summary: summary}
}
