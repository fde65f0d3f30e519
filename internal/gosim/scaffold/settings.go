package scaffold

import (
	"cmp"
	"go/ast"
	"go/types"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// A setting is an environment variable or a flag that a command appears to read.
type setting struct {
	name      string
	isFlag    bool
	byDefault string // "" if it has no default, or that is unknown
	isCertain bool   // the source shows that it is read, and not only its name
	isExact   bool   // package os reads it, so it is a variable even in lower case
	example   string // a value of the right shape that is no default
}

// sample returns a value that the setting can have, or "".
func (s setting) sample() string { return cmp.Or(s.byDefault, s.example) }

// spelling returns the name that decides whether the setting looks like a variable.
func (s setting) spelling() string {
	if s.isExact {
		return strings.ToUpper(s.name)
	}
	return s.name
}

// key returns the setting's name in the form of a variable, so that -db-url and DB_URL match the same patterns.
func (s setting) key() string {
	return strings.ToUpper(strings.NewReplacer("-", "_", ".", "_").Replace(s.name))
}

var (
	variableName   = regexp.MustCompile(`^[A-Z][A-Z0-9_]*[A-Z0-9]$`)
	variablePrefix = regexp.MustCompile(`^[A-Z]+_$`)
	flagName       = regexp.MustCompile(`^[a-zA-Z][\w.-]*$`)
	definesFlag    = regexp.MustCompile(`^(String|Int|Int64|Uint|Uint16|Bool)(Var)?(P)?$`)
)

// settings returns the variables and the flags of a command. Each name occurs once.
func (c *command) settings() (all []setting) {
	add := func(s setting) {
		if i := slices.IndexFunc(all, func(old setting) bool { return old.name == s.name }); i >= 0 {
			all[i].byDefault, all[i].example = cmp.Or(all[i].byDefault, s.byDefault), cmp.Or(all[i].example, s.example)
		} else if s.isFlag && flagName.MatchString(s.name) || variableName.MatchString(s.spelling()) {
			all = append(all, s)
		}
	}
	for call := range nodes[*ast.CallExpr](c) {
		add(c.settingOfCall(call))
	}
	// Libraries that fill in a struct are given the prefix of its variables elsewhere.
	prefix := ""
	if prefixes := c.literals(variablePrefix); len(prefixes) == 1 {
		prefix = prefixes[0]
	}
	for field := range nodes[*ast.Field](c) {
		if field.Tag != nil {
			tag := reflect.StructTag(c.text(field.Tag))
			name, _, _ := strings.Cut(cmp.Or(tag.Get("env"), tag.Get("envconfig"), tag.Get("mapstructure")), ",")
			byDefault := cmp.Or(tag.Get("envDefault"), tag.Get("default"), tag.Get("env-default"))
			if name != "" {
				add(setting{name: prefix + name, byDefault: byDefault, isCertain: true})
			}
		}
	}
	// A table of options has the variables as its keys, and usually their defaults as the first literal of a value.
	for entry := range nodes[*ast.KeyValueExpr](c) {
		if key, isLiteral := entry.Key.(*ast.BasicLit); isLiteral {
			add(setting{name: c.text(key), byDefault: c.firstLiteral(entry.Value)})
		}
	}
	for _, name := range c.literals(variableName) {
		add(setting{name: name})
	}
	return all
}

// ofOtherServer matches the keys of settings that are about a server other than Postgres and the service.
var ofOtherServer = regexp.MustCompile(`REDIS|VALKEY|CACHE|MYSQL|MONGO|AMQP|RABBIT|KAFKA|NATS|SMTP|MAIL|LDAP|S3|AZURE`)

// ownPrefix returns the word with which most variables of a service begin, as in SHOP_PORT, or "".
func ownPrefix(settings []setting) string {
	const fewest = 3
	counts, total := map[string]int{}, 0
	for _, s := range settings {
		if s.isCertain && !s.isFlag {
			word, _, _ := strings.Cut(s.name, "_")
			counts[word]++
			total++
		}
	}
	for word, n := range counts { // At most one has the majority.
		isOfDatabase := slices.Contains([]string{"DB", "DATABASE", "POSTGRES", "POSTGRESQL", "PG", "SQL"}, word)
		if n >= fewest && 2*n > total && !isOfDatabase && !ofOtherServer.MatchString(word) {
			return word + "_"
		}
	}
	return ""
}

// settingOfCall returns the setting that a call such as flag.String or os.Getenv reads, or the zero setting.
func (c *command) settingOfCall(call *ast.CallExpr) setting {
	function, args := lastName(call.Fun), call.Args
	if form := definesFlag.FindStringSubmatch(function); form != nil {
		// The arguments are the pointer of a Var, the name, the shorthand of a P, the default and the usage.
		name := min(len(form[2]), 1)
		if byDefault := name + 1 + len(form[3]); len(args) == byDefault+2 {
			s := setting{name: c.text(args[name]), isFlag: true, byDefault: c.text(args[byDefault]), isCertain: true}
			if inner, isCall := args[byDefault].(*ast.CallExpr); isCall {
				s.byDefault = c.settingOfCall(inner).byDefault
			}
			return s
		}
	}
	switch {
	case function == "Or" && len(args) == 2: // cmp.Or(os.Getenv(name), byDefault)
		if inner, isCall := args[0].(*ast.CallExpr); isCall {
			s := c.settingOfCall(inner)
			s.byDefault = c.text(args[1])
			return s
		}
	case strings.Contains(strings.ToLower(function), "env") && function != "Setenv" && len(args) > 0:
		s := setting{name: c.text(args[0]), isCertain: true, isExact: function == "Getenv" || function == "LookupEnv"}
		if len(args) > 1 {
			s.byDefault = c.text(args[1])
		}
		return s
	case function == "Open" && len(args) == 2 && isCall(args[0]): // as in sql.Open(os.Getenv(name), source)
		s := c.settingOfCall(args[0].(*ast.CallExpr))
		s.example = "postgres"
		return s
	case len(args) == 2 && variableName.MatchString(c.text(args[0])): // A helper of the module may take a default.
		return setting{name: c.text(args[0]), example: c.text(args[1])}
	}
	return setting{}
}

func isCall(e ast.Expr) bool {
	_, ok := e.(*ast.CallExpr)
	return ok
}

func (c *command) firstLiteral(in ast.Node) string {
	for n := range ast.Preorder(in) {
		if literal, ok := n.(*ast.BasicLit); ok {
			return c.text(literal)
		}
	}
	return ""
}

// An invocation is the command line of a program in the making.
type invocation struct {
	unset     []setting
	given     []setting // by the container, with its values as their defaults
	variables []string
	arguments []string
	flags     []string
}

// isUnrelated matches the settings of tests, of systemd and of tools that watch the service.
var isUnrelated = regexp.MustCompile(
	`TEST|SENTRY|METRIC|PPROF|DEBUG|OTEL|_FILE$|^(NOTIFY_SOCKET|LISTEN_(PID|FDS)|WATCHDOG_USEC)$`).MatchString

// take removes and returns the settings that are not set yet and whose keys match a pattern.
func (in *invocation) take(pattern string) []setting {
	matches := regexp.MustCompile(pattern).MatchString
	return in.takeFunc(func(s setting) bool { return matches(s.key()) })
}

func (in *invocation) takeFunc(matches func(setting) bool) (taken []setting) {
	in.unset = slices.DeleteFunc(in.unset, func(s setting) bool {
		isTaken := matches(s) && !isUnrelated(s.key())
		if isTaken {
			taken = append(taken, s)
		}
		return isTaken
	})
	return taken
}

// set gives each of some settings the value that has the shape of its sample, or the first if it has none. It leaves
// alone a setting that no value fits, and reports whether it has set any.
func (in *invocation) set(settings []setting, values ...string) (isSet bool) {
	for _, s := range settings {
		i := slices.IndexFunc(values, func(value string) bool { return s.sample() == "" || haveSameShape(s.sample(), value) })
		if i < 0 {
			in.unset = append(in.unset, s)
			continue
		}
		isSet = true
		switch value := quote(withOptionsOf(s.sample(), values[i])); {
		case !s.isFlag:
			in.variables = append(in.variables, s.name+"="+value)
		case len(s.name) == 1:
			in.flags = append(in.flags, "-"+s.name+"="+value)
		default: // Package flag accepts two dashes, and pflag demands them.
			in.flags = append(in.flags, "--"+s.name+"="+value)
		}
	}
	return isSet
}

// variablesWithoutValue returns the variables that the program reads, and that have neither a value nor a known
// default.
func (in *invocation) variablesWithoutValue() (names []string) {
	for _, s := range in.unset {
		if s.isCertain && !s.isFlag && s.byDefault == "" && !isUnrelated(s.name) {
			names = append(names, s.name)
		}
	}
	return names
}

var servingSubcommand = regexp.MustCompile(`^(serve|server|start|run)\b`)

// subcommand returns the subcommand that starts the server, or "".
func (c *command) subcommand() string {
	if !c.importsAny(regexp.MustCompile(`spf13/cobra|urfave/cli`)) {
		return c.plainSubcommand()
	}
	var names []string
	for literal := range nodes[*ast.CompositeLit](c) {
		for _, element := range literal.Elts {
			entry, isEntry := element.(*ast.KeyValueExpr)
			if isEntry && (lastName(entry.Key) == "Use" || lastName(entry.Key) == "Name") &&
				(literal.Type == nil || lastName(literal.Type) == "Command") {
				names = append(names, c.text(entry.Value))
			}
		}
	}
	if i := slices.IndexFunc(names, servingSubcommand.MatchString); i >= 0 && len(names) > 1 {
		return servingSubcommand.FindString(names[i])
	}
	return ""
}

// plainSubcommand is subcommand for a program that has a switch on its first argument.
func (c *command) plainSubcommand() string {
	for choice := range nodes[*ast.SwitchStmt](c) {
		if choice.Tag == nil || !slices.Contains([]string{"os.Args[1]", "flag.Arg(0)"}, types.ExprString(choice.Tag)) {
			continue
		}
		for n := range ast.Preorder(choice.Body) {
			if clause, ok := n.(*ast.CaseClause); ok && len(clause.List) > 0 {
				if name := servingSubcommand.FindString(c.text(clause.List[0])); name != "" {
					return name
				}
			}
		}
	}
	return ""
}

var exitsProgram = regexp.MustCompile(`^(Fatal|[pP]anic|Exit)`)

// needsDotEnv reports whether the command exits if godotenv finds no .env.
func (c *command) needsDotEnv() bool {
	for function := range nodes[*ast.FuncDecl](c) {
		var check *ast.IfStmt // the first that ends after load
		var load ast.Node
		for n := range ast.Preorder(function) {
			if statement, ok := n.(*ast.IfStmt); ok && (load == nil || check == nil || check.End() < load.Pos()) {
				check = statement
			}
			switch call, ok := n.(*ast.CallExpr); {
			case !ok:
			case types.ExprString(call) == "godotenv.Load()":
				load = call
			case load != nil && check != nil && call.Pos() < check.End() && exitsProgram.MatchString(lastName(call.Fun)):
				return true
			}
		}
	}
	return false
}
