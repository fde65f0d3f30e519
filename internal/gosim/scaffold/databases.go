package scaffold

import (
	"cmp"
	"go/ast"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/cli"
)

// This file adds the servers that a service depends on to its scenario.

var (
	postgresDriver = regexp.MustCompile(`lib/pq$|jackc/pgx|gorm.*/postgres|go-pg/pg|bun/driver/pgdriver`)
	sqliteDriver   = regexp.MustCompile(`sqlite`)
	redisClient    = regexp.MustCompile(`go-redis|redigo|rueidis|valkey-go|mediocregopher/radix|hibiken/asynq`)
	postgresDSN    = regexp.MustCompile(`postgres(?:ql)?://[^\s"']+|^[\w=. -]*\bdbname=[\w-]+[\w=. -]*$`)
	dsnKeyword     = regexp.MustCompile(`\b(host|user|dbname)=(\S+)`)
	isPlainName    = regexp.MustCompile(`^[a-zA-Z][\w-]*$`).MatchString
	isHostName     = regexp.MustCompile(`^[a-z][a-z0-9.-]*$`).MatchString
)

var namesConnection = regexp.MustCompile(`(^|_)CONN(ECTION)?_?(URL|URI|STR|STRING)$`)

// A database says how a service reaches Postgres.
type database struct{ host, user, name string }

func (d database) command() string {
	command := "postgres"
	if d.name != d.user {
		command = "POSTGRES_DB=" + d.name + " " + command
	}
	if d.user != "postgres" {
		command = "POSTGRES_USER=" + d.user + " " + command
	}
	return command
}

// usualDatabase returns the database of the first connection string in the service's source or files, with Gyre's
// defaults for what that lacks. The service then finds it even if Gyre misses the setting that names it.
func (s *serviceProject) usualDatabase() (d database, isNamed bool) {
	var texts []string
	for _, one := range s.given {
		texts = append(texts, one.byDefault)
	}
	texts = append(texts, s.command.literals(postgresDSN)...)
	for _, root := range s.ownFiles {
		root, _, _ = strings.Cut(root, "=")
		s.module.walk(root, func(name string) {
			if regexp.MustCompile(`\.(ya?ml|json|toml|ini|conf|env)$`).MatchString(name) {
				text, _ := fs.ReadFile(s.module.files, name)
				texts = append(texts, string(text))
			}
		})
	}
	parts := map[string]string{}
	for _, text := range texts {
		dsn := postgresDSN.FindString(text)
		if u, err := url.Parse(dsn); err == nil && u.Hostname() != "" {
			parts["host"], parts["dbname"] = u.Hostname(), strings.TrimPrefix(u.Path, "/")
			parts["user"] = cmp.Or(u.User.Username(), u.Query().Get("user"))
		} else {
			for _, pair := range dsnKeyword.FindAllStringSubmatch(dsn, -1) {
				parts[pair[1]] = pair[2]
			}
		}
		if len(parts) > 0 {
			break
		}
	}
	for _, one := range s.given { // The parts may be settings of their own.
		for part, key := range map[string]string{"user": `USER(NAME)?$`, "dbname": `(NAME|DB|DATABASE)$`} {
			if regexp.MustCompile(ofPostgres+key).MatchString(one.key()) && !ofOtherServer.MatchString(one.key()) {
				parts[part] = cmp.Or(parts[part], one.byDefault)
			}
		}
	}
	if s.named.postgres != "" {
		parts["host"] = s.named.postgres
	}
	d = database{"db", "postgres", "postgres"}
	// A connection to localhost reaches the only host that listens on the port.
	if host := parts["host"]; isHostName(host) && host != "localhost" && host != serviceHost {
		d.host = host
	}
	if isPlainName(parts["user"]) {
		d.user = parts["user"]
	}
	if isPlainName(parts["dbname"]) {
		d.name = parts["dbname"]
	}
	return d, len(parts) > 0
}

func (s *serviceProject) addPostgres() {
	if !s.command.importsAny(postgresDriver) && s.named.postgres == "" {
		return
	}
	var d database
	var schema, scripts []string
	isNamed := s.postgresName != ""
	if isNamed {
		d, schema, scripts = s.composeDatabase(s.postgresName)
	}
	if !isNamed && s.composeName != "" && s.named.postgres == "" && s.command.importsAny(sqliteDriver) {
		return // The service can use either, and its authors run it without Postgres.
	}
	if !isNamed {
		d, isNamed = s.usualDatabase()
	}
	s.connectToPostgres(d, isNamed)
	s.addServer(d.host, d.command(), s.compose.services[s.postgresName], scripts...)
	schema = append(schema, s.migrations...)
	switch {
	case len(schema) > 0:
		s.add("schema %s on %s", strings.Join(schema, ","), d.host)
	case !slices.ContainsFunc(s.steps, func(one step) bool { return s.module.command(one.dir).migratesItself() }):
		s.addSchema(d.host)
	}
	s.add("")
}

// ofPostgres matches how the keys of the settings about Postgres begin.
const ofPostgres = `(^|_)(DB|DATABASE|POSTGRES|POSTGRESQL|PG|PSQL|SQL)_?`

// connectToPostgres sets the settings that say where the database is. isNamed says that the service may find it anyway.
func (s *serviceProject) connectToPostgres(d database, isNamed bool) {
	address := "postgres://" + d.user + "@" + d.host + "/" + d.name + "?sslmode=disable"
	keywords := "host=" + d.host + " user=" + d.user + " dbname=" + d.name + " sslmode=disable"
	urls := slices.Concat(
		s.takeFunc(func(one setting) bool { return postgresDSN.MatchString(one.sample()) }),
		s.take(ofPostgres+`(URL|URI|DSN|SOURCE|CONN|CONN_?STR(ING)?|CONNECTION(_STRING)?)$|(^|_)DSN$`),
		s.takeFunc(func(one setting) bool {
			isBare := slices.Contains([]string{"DB", "DATABASE", "POSTGRES", "PG"}, one.key())
			return isBare && one.isCertain && one.byDefault == ""
		}),
	)
	if len(urls) == 0 && !isNamed {
		urls = s.takeFunc(func(one setting) bool {
			return namesConnection.MatchString(one.key()) && !ofOtherServer.MatchString(one.key())
		})
	}
	isSet := s.set(urls, address, keywords, d.host+":5432")
	for _, part := range [][]string{
		{`HOST(NAME)?`, d.host, d.host + ":5432"}, {`PORT`, "5432", ":5432"}, {`ADDR(ESS)?`, d.host + ":5432", d.host},
		{`USER(NAME)?`, d.user}, {`PASS(WORD)?`, "unused"}, {`(NAME|DB|DATABASE|DBNAME)`, d.name}, {`SSL_?MODE`, "disable"},
	} {
		isSet = s.set(s.take(ofPostgres+part[0]+"$"), part[1:]...) || isSet
	}
	s.set(s.take(`^SSL_?MODE$`), "disable")
	if !isSet && !isNamed {
		// The drivers take from these variables whatever a connection string leaves out.
		s.variables = append(s.variables, "PGHOST="+d.host, "PGUSER="+d.user, "PGSSLMODE=disable")
		s.note("The source does not show which setting names the database. Give the service %s.", address)
	}
}

var (
	migrationLibrary = regexp.MustCompile(`golang-migrate/migrate|pressly/goose|sql-migrate|jackc/tern|dbmate|bun/migrate`)
	createsTable     = regexp.MustCompile(`(?i)\bCREATE\s+TABLE\b`)
	otherSQL         = regexp.MustCompile(`(?i)mysql|sqlite|mssql|clickhouse|(^|/)(examples?|docs?|tests?|e2e)/`)
	namesSQL         = regexp.MustCompile(`\.sql|migrat|schema`)
)

// migratesItself reports whether a command appears to create its own tables.
func (c *command) migratesItself() bool {
	for _, f := range c.files {
		for _, group := range f.Comments {
			for _, comment := range group.List {
				d, _ := ast.ParseDirective(comment.Slash, comment.Text)
				if d.Tool == "go" && d.Name == "embed" && namesSQL.MatchString(d.Args) {
					return true
				}
			}
		}
	}
	return c.importsAny(migrationLibrary) || len(c.literals(createsTable)) > 0 ||
		len(c.literals(regexp.MustCompile(`^[\w./-]+\.sql$`))) > 0 || c.calls("AutoMigrate")
}

// addSchema makes sure that the database has its tables: either the service creates them, or a schema line does.
func (s *serviceProject) addSchema(host string) {
	schema := s.module.findSchema()
	switch {
	case s.command.migratesItself():
		s.set(s.take(`(^|_)(RUN_MIGRATIONS?|AUTO_?MIGRATE|MIGRATE_ON_START(UP)?)$`), "true", "1")
		s.comment("The service appears to create its own tables. If it does not, add:")
		s.add("# schema %s on %s", cmp.Or(schema, "schema.sql"), host)
	case schema != "":
		s.add("schema %s on %s", schema, host)
	default:
		s.comment("The database is empty. Name an SQL file or a directory of migrations:")
		s.add("# schema schema.sql on %s", host)
		s.note("Gyre has found no SQL file that creates tables, so the database is empty. Add a schema line.")
	}
}

// findSchema returns the directory of migrations or else the SQL file that creates the module's tables, or "".
func (m *module) findSchema() string {
	var migrations, files []string
	m.walk(".", func(name string) {
		if path.Ext(name) != ".sql" || !isWord(name) || otherSQL.MatchString(name) {
			return
		}
		if text, _ := fs.ReadFile(m.files, name); !createsTable.Match(text) {
			return
		}
		isNumbered := regexp.MustCompile(`^V?\d`).MatchString
		switch dir := path.Dir(name); {
		case dir != "." && isNumbered(path.Base(name)):
			migrations = append(migrations, dir)
		case path.Dir(dir) != "." && isNumbered(path.Base(dir)): // a directory for each migration
			migrations = append(migrations, path.Dir(dir))
		default:
			files = append(files, name)
		}
	})
	if len(migrations) > 0 {
		return migrations[0]
	}
	if i := slices.IndexFunc(files, func(name string) bool { return path.Base(name) == "schema.sql" }); i >= 0 {
		return files[i]
	}
	return strings.Join(files, ",")
}

func (s *serviceProject) addRedis() {
	if !s.command.importsAny(redisClient) && s.named.redis == "" {
		return
	}
	host := "redis"
	named := s.command.literals(regexp.MustCompile(`^(redis://)?[a-z][a-z0-9.-]*:6379`))
	if len(named) > 0 && !strings.Contains(named[0], "localhost") {
		host, _, _ = strings.Cut(strings.TrimPrefix(named[0], "redis://"), ":")
	}
	if s.redisName != "" {
		host, named = hostName(s.redisName), []string{s.redisName}
	} else if s.named.redis != "" {
		host, named = s.named.redis, []string{s.named.redis}
	}
	const owner = `(^|_)(REDIS|VALKEY|DRAGONFLY|KEYDB)_?`
	hasAddress := func(one setting) bool { return strings.HasSuffix(one.sample(), ":6379") }
	hasURL := func(one setting) bool { return strings.HasPrefix(one.sample(), "redis://") }
	urls, addresses := s.takeFunc(hasURL), s.takeFunc(hasAddress)
	urls = append(urls, s.take(owner+`(URL|URI|DSN)$`)...)
	addresses = append(addresses, s.take(owner+`(ADDR|ADDRESS|SERVER)$|^REDIS$`)...)
	ports, hosts := s.take(owner+`PORT$`), s.take(owner+`HOST$`)
	appendsPort := len(s.command.literals(regexp.MustCompile(`^(%[sv])?:6379$`))) > 0
	if len(ports) == 0 && !appendsPort { // The host is then the whole address.
		addresses, hosts = append(addresses, hosts...), nil
	}
	if !s.command.calls("ParseURL", "MustParseURL", "DialURL", "DialURLContext", "ParseRedisURI") {
		urls, addresses = nil, append(addresses, urls...)
	}
	address := host + ":6379"
	s.set(urls, "redis://"+address, address)
	s.set(addresses, address, "redis://"+address, host)
	s.set(hosts, host, address)
	s.set(ports, "6379")
	if len(urls)+len(addresses)+len(hosts) == 0 && len(named) == 0 {
		s.note("The source does not show which setting names Redis. Give the service %s:6379.", host)
	}
	if service := s.compose.services[s.redisName]; service != nil {
		s.addServer(host, "redis-server", service)
	} else {
		s.addServer(host, "redis-server --appendonly yes", nil)
		s.assume("%s is deployed with --appendonly yes; by default a crash of Redis loses its latest writes", host)
	}
	s.add("")
}

// addSQLite gives a file to a service whose setting for SQLite has no value. It would otherwise keep its data in
// memory, or not start.
func (s *serviceProject) addSQLite() {
	if !s.command.importsAny(sqliteDriver) || s.command.importsAny(postgresDriver) {
		return
	}
	namesFile := regexp.MustCompile(`(^|_)(DB|DATABASE|SQLITE)(_?PATH)?$`).MatchString
	settings := s.takeFunc(func(one setting) bool {
		return one.isCertain && namesFile(one.key()) && !ofOtherServer.MatchString(one.key()) && one.sample() == ""
	})
	if s.set(settings, "service.db") {
		s.assume("the service is deployed with a file for %s", settings[0].name)
	}
}

// noteOtherServers names the servers that the service uses and that Gyre cannot run.
func (s *serviceProject) noteOtherServers() {
	var names []string
	for _, server := range [][2]string{
		{"MySQL", `go-sql-driver/mysql|driver/mysql`}, {"MongoDB", `mongo-driver`}, {"Kafka", `sarama|kafka-go|franz-go`},
		{"RabbitMQ", `amqp`}, {"NATS", `nats-io/nats\.go`}, {"Elasticsearch", `go-elasticsearch|olivere/elastic`},
		{"AWS", `aws-sdk-go`}, {"Google Cloud", `^cloud\.google\.com/go`},
	} {
		if s.command.importsAny(regexp.MustCompile(server[1])) {
			names = append(names, server[0])
		}
	}
	if len(names) > 0 {
		s.note("The service also has a client for %s. A host runs only Go programs, Postgres and Redis, so turn that "+
			"part off, or add a host with a server or a fake that is written in Go.", cli.Few(names))
	}
	if s.command.importsAny(needsCgo) {
		s.note("The service uses cgo. Set CGO_ENABLED=1 for gyre build.")
	}
}
