package scaffold

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"gyre/internal/cli"
	"gyre/internal/gosim/server"
	"gyre/internal/redact"
)

// This file starts a service in its scenario as its Dockerfile and its compose file start it in a container.

var (
	postgresImage = regexp.MustCompile(`^(postgres(ql)?|postgis|pgvector|timescaledb)$`)
	redisImage    = regexp.MustCompile(`^(redis|valkey)(-stack(-server)?)?$`)
)

// readContainer reads how the module is deployed.
func (s *serviceProject) readContainer() {
	var err error
	if s.compose, err = readCompose(s.module.dir); err != nil {
		s.note("Gyre cannot read %s, so the scenario does not follow it: %v.", s.compose.name, err)
		s.isComposeUnread = true
	}
	s.composeName = s.compose.ownService(s.module.path)
	s.postgresName = s.compose.serviceWith(postgresImage, s.composeName)
	s.redisName = s.compose.serviceWith(redisImage, s.composeName)
	s.container = s.containerOf(s.compose.services[s.composeName])
}

// containerOf returns the container of a service that runs the module. If that is nil, it is the Dockerfile's.
func (s *serviceProject) containerOf(service *composeService) *container {
	build := &usualBuild
	if service != nil {
		build = cmp.Or(service.build, build)
	}
	c := s.readImage(s.module.dir, *build)
	if service != nil {
		s.compose.apply(s.module.files, service, c)
	}
	c.followShell()
	c.followScript(s.module.dir)
	return c
}

// commandLine returns the words with which the container starts its last program.
func (c *container) commandLine() []string { return slices.Concat(c.entrypoint, c.command) }

var notTheProgram = regexp.MustCompile(`(\.sh|entrypoint|^air|^make|^tini|^dumb-init|^CompileDaemon)$`)

// findProgram returns which of the commands the container runs, or nil if that is not known, and its arguments. ok
// reports whether those are known.
func (s *serviceProject) findProgram(commands []*command) (found *command, args []string, ok bool) {
	words := s.container.commandLine()
	found, args = s.matchProgram(words, commands)
	if args != nil {
		return found, args, true
	}
	if len(s.container.builds) == 1 {
		found = commandIn(commands, s.container.builds[0].dir)
	}
	if len(words) == 0 || isWrapper(words[0]) {
		return found, nil, len(words) == 0
	}
	// The words of a compose file may be only the arguments, for an image that is built elsewhere.
	if s.container.entrypoint == nil && (strings.HasPrefix(words[0], "-") || servingSubcommand.MatchString(words[0])) {
		return found, words, true
	}
	return found, words[1:], true
}

// matchProgram returns which of the commands some words name, and its arguments, which are nil only if the words name
// no program of the module. The program may follow a wrapper, such as tini or a script that waits for a database.
func (s *serviceProject) matchProgram(words []string, commands []*command) (found *command, args []string) {
	for i, word := range words {
		name := path.Base(word)
		if word == "go" && i+2 < len(words) && words[i+1] == "run" {
			return commandIn(commands, packageDir(words[i+2])), words[i+3:]
		}
		if isSubcommand := i > 0 && !strings.Contains(word, "/") && !isWrapper(words[0]); isSubcommand {
			break
		}
		if k := slices.IndexFunc(s.container.builds, func(b goBuild) bool { return b.program == name }); k >= 0 {
			return commandIn(commands, s.container.builds[k].dir), words[i+1:]
		}
		k := slices.IndexFunc(commands, func(c *command) bool { return path.Base(path.Join(s.module.path, c.dir)) == name })
		if k >= 0 {
			return commands[k], words[i+1:]
		}
		if !isWrapper(words[0]) { // The image has given the program another name.
			break
		}
	}
	return nil, nil
}

// commandIn returns the command in a directory, or nil.
func commandIn(commands []*command, dir string) *command {
	if i := slices.IndexFunc(commands, func(c *command) bool { return c.dir == dir }); i >= 0 {
		return commands[i]
	}
	return nil
}

func isWrapper(word string) bool {
	return isShell(word) || notTheProgram.MatchString(path.Base(word)) || word == "exec" || strings.Contains(word, "wait")
}

// followContainer gives the service the arguments, variables and files of its container.
func (s *serviceProject) followContainer(args []string) {
	if len(s.container.sources) == 0 {
		return
	}
	s.note("The scenario starts the service as in %s.", cli.Printable(strings.Join(s.container.sources, " and ")))
	s.addMounts()
	s.adoptVariables()
	s.adoptArguments(args)
	s.findSteps()
	if len(s.withheld) > 0 {
		s.note("The scenario has no value, or only a placeholder, for what may be secret or is not known: %s.",
			strings.Join(slices.Compact(slices.Sorted(slices.Values(s.withheld))), ", "))
	}
}

func (s *serviceProject) adoptVariables() {
	for _, v := range s.container.variables {
		if !syntax.ValidName(v.name) || ofToolchain.MatchString(v.name) {
			continue
		}
		if word, ok := s.adopt(setting{name: v.name}, v.value, v.isPrivate); ok {
			s.variables = append(s.variables, v.name+"="+word)
		}
	}
}

func (s *serviceProject) adoptArguments(args []string) {
	for i, arg := range args {
		prefix, name := "", ""
		flag, value, hasValue := strings.Cut(arg, "=")
		if hasValue && arg[0] == '-' && flagName.MatchString(strings.TrimLeft(flag, "-")) {
			prefix, name, arg = flag+"=", flag, value
		} else if i > 0 && !strings.HasPrefix(arg, "-") && strings.HasPrefix(args[i-1], "-") {
			name = args[i-1]
		}
		if strings.Contains(name, "=") {
			name = ""
		}
		word, _ := s.adopt(setting{name: strings.TrimLeft(name, "-"), isFlag: true}, arg, false)
		s.arguments = append(s.arguments, prefix+cmp.Or(word, `""`))
	}
}

var (
	ofToolchain = regexp.MustCompile(
		`^(PATH|HOME|GO(PATH|OS|ARCH|PROXY|FLAGS|MAXPROCS|DEBUG|111MODULE|EXPERIMENT)|CGO_\w+)$`)
	databaseURL = regexp.MustCompile(`^(postgres(ql)?|rediss?)://|\bdbname=`)
	locatorName = regexp.MustCompile(`(^|_)(HOST|PORT|ADDR|ADDRESS|DIR|PATH|ENV|MODE|LEVEL|DB|DRIVER|SSLMODE)$|` +
		`^(DB|DATABASE|POSTGRES|PG)_?(USER|USERNAME|NAME|DATABASE)$`)
)

// adopt returns the value that a setting of the container gets in the scenario, as a word of a command. The search in
// the source then leaves that setting alone. It reports false for a value that must be left out.
func (s *serviceProject) adopt(one setting, value string, isPrivate bool) (word string, ok bool) {
	key := one.key()
	isPrivate = isPrivate || s.hasPrivate(s.container, redact.WithoutPasswords(value))
	isSecret := redact.IsSecretSetting(key, value)
	if local := s.localPath(value); local != value || value != "" && value != "." && s.module.has(path.Clean(value)) {
		value, isSecret, isPrivate = local, false, false
	}
	switch isOfDatabase := databaseURL.MatchString(value); {
	case isSecret && strings.Contains(key, "REDIS") && !isOfDatabase: // Redis refuses a password if it has none.
		value = ""
	case isSecret:
		value, s.withheld = s.renameHosts(one, placeholderFor(value)), append(s.withheld, cmp.Or(one.name, "an argument"))
	case value == "", !canQuote(value),
		isPrivate && !isOfDatabase && !redact.IsHarmless(value) && !locatorName.MatchString(key):
		s.withheld = append(s.withheld, cmp.Or(one.name, "an argument"))
		return "", false
	default:
		value = s.renameHosts(one, redact.WithoutPasswords(value))
	}
	s.unset = slices.DeleteFunc(s.unset, func(other setting) bool { return other.key() == key })
	one.byDefault = value
	s.given = append(s.given, one)
	return quote(value), true
}

var absolutePath = regexp.MustCompile(`^((?:file|sqlite3?):(?://)?)?(/[^?]*)(.*)$`)

// localPath returns where a host has what the container has at an absolute path. Other values stay as they are.
func (s *serviceProject) localPath(value string) string {
	m, c := absolutePath.FindStringSubmatch(value), s.container
	if m == nil {
		return value
	}
	name := path.Clean(m[2])
	isMounted := slices.ContainsFunc(c.mounts, func(m mount) bool { return m.target == name })
	for _, volume := range c.volumes { // A host's own directory is there from the start, as a volume is.
		if rest, ok := below(name, volume); ok && !isMounted {
			return m[1] + packagePath(rest) + m[3]
		}
	}
	source := c.projectPath(name)
	if rest, ok := below(name, c.workDir); ok && (c.workDir != "/" || source != "." && s.module.has(source)) {
		return m[1] + packagePath(rest) + m[3]
	}
	if source != "." && s.module.has(source) {
		return m[1] + packagePath(source) + m[3]
	}
	return value
}

// addMounts gives the service the files of its container, at the same place relative to its working directory. It gets
// any others at their paths in the project, to which localPath refers.
func (s *serviceProject) addMounts() {
	c := s.container
	mounts := slices.Clone(c.mounts)
	// Of a project that is copied whole, the service needs what its settings name.
	words := c.commandLine()
	for _, v := range c.variables {
		words = append(words, v.value)
	}
	for _, word := range words {
		target := within(c.workDir, strings.TrimPrefix(word[strings.Index(word, "=")+1:], "file://"))
		mounts = append(mounts, mount{c.projectPath(target), target})
	}
	for _, m := range mounts {
		info, err := fs.Stat(s.module.files, m.source)
		isProgram := err == nil && !info.IsDir() && (info.Mode()&0o111 != 0 || path.Ext(m.source) == ".sh")
		if isProgram || !isWord(m.source) || !s.isData(m.source) || strings.HasPrefix(m.source, "go.") {
			continue
		}
		entry := m.source
		if rest, ok := below(m.target, c.workDir); ok && rest != m.source && isWord(rest) {
			entry += "=" + rest
		} else if !ok {
			s.note("The container has %s at %s. The host has it at %[1]s instead.", m.source, m.target)
		}
		isCovered := func(old string) bool { _, ok := below(entry, old); return ok }
		if !slices.ContainsFunc(s.ownFiles, isCovered) {
			s.ownFiles = append(s.ownFiles, entry)
		}
	}
}

// containerPorts returns the addresses on which the container may listen, the most likely first.
func (s *serviceProject) containerPorts(isAddress func(key string) bool) (addresses []string) {
	for _, one := range s.given {
		if isAddress(one.key()) {
			addresses = append(addresses, one.byDefault, ":"+one.byDefault)
		}
	}
	for _, port := range s.container.ports {
		addresses = append(addresses, ":"+strings.TrimSuffix(port, "/tcp"))
	}
	return addresses
}

// composeDatabase returns a Postgres of the compose file, the SQL with which it begins, and its other first scripts.
func (s *serviceProject) composeDatabase(name string) (d database, schema, scripts []string) {
	service := s.compose.services[name]
	values := (&container{variables: service.variables}).values()
	d = database{hostName(name), "postgres", values["POSTGRES_DB"]}
	if user := values["POSTGRES_USER"]; isPlainName(user) {
		d.user = user
	}
	if !isPlainName(d.name) {
		d.name = d.user
	}
	byTarget := func(a, b mount) int { return strings.Compare(a.target, b.target) }
	for _, m := range slices.SortedStableFunc(slices.Values(service.volumes), byTarget) {
		if _, ok := below(m.target, "/docker-entrypoint-initdb.d"); !ok || m.source == "" {
			continue
		}
		_, err := server.ReadSchema(s.module.dir, m.source)
		if err == nil && isWord(m.source) && path.Ext(m.source) != ".sh" {
			schema = append(schema, m.source)
		} else {
			scripts = append(scripts, m.source)
		}
		others, _ := fs.Glob(s.module.files, path.Join(m.source, "*.sh"))
		scripts = append(scripts, others...)
	}
	return d, schema, scripts
}

// noteOtherContainers names the services of the compose file that the scenario lacks.
func (s *serviceProject) noteOtherContainers() {
	simulated := slices.Concat([]string{s.composeName, s.postgresName, s.redisName}, s.named.databases,
		s.compose.jobsBefore(s.composeName))
	others := slices.DeleteFunc(s.compose.names(), func(name string) bool {
		return slices.Contains(simulated, name) || s.nodeCalled(name) != nil
	})
	if len(others) > 0 {
		s.note("The scenario leaves out these services of %s: %s.", s.compose.name,
			strings.Join(others[:min(len(others), 20)], ", "))
	}
}
