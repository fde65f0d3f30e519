package scaffold

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file makes the hosts that the settings of a container name those of the scenario.

// namedHosts are the hosts that the settings have named so far.
type namedHosts struct {
	postgres, redis string            // the first of each kind
	databases       []string          // the services of the compose file among them
	lacking         map[string]string // the name of a setting, for each host that the scenario cannot have
}

var (
	// Each of these has groups for what precedes a host, the host, its port with a colon, and what follows.
	hostInURL     = regexp.MustCompile(`(\w://(?:[^/@\s]*@)?)([A-Za-z][\w.-]*)(:\d+)?()`)
	hostInDSN     = regexp.MustCompile(`(\bhost=)([A-Za-z][\w.-]*)()()`)
	hostInAddress = regexp.MustCompile(`(^|,|\()([A-Za-z][\w.-]*)(:\d{2,5})(\b)`)
	hostAlone     = regexp.MustCompile(`^()([A-Za-z][\w.-]*)()()$`)

	keyOfHost     = regexp.MustCompile(`(^|_|PG)(HOST|HOSTNAME|ADDR|ADDRESS)$`)
	keyOfName     = regexp.MustCompile(`(NAME|USER|DB|DATABASE|DRIVER|TYPE|DIALECT|CONNECTION|ENGINE|BACKEND|STORE)$`)
	keyOfPostgres = regexp.MustCompile(`(^|_)(DB|DATABASE|POSTGRES|POSTGRESQL|PG|PSQL|SQL)_?(HOST|ADDR)`)
	keyOfRedis    = regexp.MustCompile(`REDIS|VALKEY|CACHE`)
)

// renameHosts returns the value of a setting with the names and the ports that its hosts have in the scenario.
func (s *serviceProject) renameHosts(one setting, value string) string {
	key := one.key()
	forms := []*regexp.Regexp{hostInURL, hostInDSN, hostInAddress}
	if keyOfHost.MatchString(key) || !keyOfName.MatchString(key) && s.compose.serviceCalled(value) != "" {
		forms = append(forms, hostAlone)
	}
	i := slices.IndexFunc(forms, func(form *regexp.Regexp) bool { return form.MatchString(value) })
	if i < 0 {
		return value
	}
	return forms[i].ReplaceAllStringFunc(value, func(match string) string {
		m := forms[i].FindStringSubmatch(match)
		host, port := s.placeHost(one, value, m[2], m[3])
		if m[3] == "" {
			port = ""
		}
		return m[1] + host + port + m[4]
	})
}

// placeHost returns where the scenario has a host that the value of a setting names. A port has its colon.
func (s *serviceProject) placeHost(one setting, value, host, port string) (newHost, newPort string) {
	const postgresPort, redisPort = ":5432", ":6379"
	key, name := one.key(), s.compose.serviceCalled(host)
	service := cmp.Or(s.compose.services[name], &composeService{})
	isPostgres := postgresImage.MatchString(imageName(service.image))
	isRedis := redisImage.MatchString(imageName(service.image))
	switch {
	case s.nodeCalled(name) != nil:
		return s.nodeCalled(name).hosts[0], port
	case isPostgres || isRedis:
		s.named.databases, host = append(s.named.databases, name), hostName(name)
	case service.image != "" && service.build == nil && port != postgresPort && port != redisPort: // It is something else.
	case postgresDSN.MatchString(value) || port == postgresPort || port == "" && keyOfPostgres.MatchString(key) &&
		!ofOtherServer.MatchString(key) && s.command.importsAny(postgresDriver):
		isPostgres, host = true, firstOfKind(&s.named.postgres, s.postgresName, host)
	case strings.HasPrefix(value, "redis") && strings.Contains(value, "://") || port == redisPort ||
		keyOfRedis.MatchString(key) && !strings.Contains(value, "://") && s.command.importsAny(redisClient):
		isRedis, host = true, firstOfKind(&s.named.redis, s.redisName, host)
	}
	switch {
	case isPostgres:
		return host, postgresPort
	case isRedis:
		return host, redisPort
	case host != "localhost":
		s.named.lacking[host] = cmp.Or(s.named.lacking[host], one.name, "an argument")
	}
	return host, port
}

// firstOfKind returns the scenario's name for a database that a setting calls host: that of the compose file's, or else
// the first such name, which it keeps in first. A connection to localhost reaches the only host that has the port.
func firstOfKind(first *string, inCompose, host string) string {
	switch {
	case host == "localhost":
		return host
	case inCompose != "":
		*first = hostName(inCompose)
	case *first != "":
	case isHostName(host) && host != serviceHost:
		*first = host
	default:
		*first = hostName(host) + "-db"
	}
	return *first
}

// serviceCalled returns the name of the service that others reach under a host name, or "".
func (f *composeFile) serviceCalled(host string) string {
	if f.byAlias == nil {
		f.byAlias = map[string]string{}
		for _, name := range slices.Backward(f.names()) {
			for _, alias := range f.services[name].aliases {
				f.byAlias[alias] = name
			}
		}
		delete(f.byAlias, "")
	}
	return f.byAlias[host]
}

// addNamedHosts adds the further databases that the settings name, and says which hosts the scenario cannot have.
func (s *serviceProject) addNamedHosts() {
	for _, name := range s.named.databases {
		service := s.compose.services[name]
		switch {
		case slices.Contains(s.servers, hostName(name)):
			continue
		case redisImage.MatchString(imageName(service.image)):
			s.addServer(hostName(name), "redis-server", service)
		default:
			d, schema, scripts := s.composeDatabase(name)
			s.addServer(d.host, d.command(), service, scripts...)
			if len(schema) > 0 {
				s.add("schema %s on %s", strings.Join(schema, ","), d.host)
			}
		}
		s.add("")
	}
	var lacking []string
	for _, host := range slices.Sorted(maps.Keys(s.named.lacking)) {
		lacking = append(lacking, host+" ("+s.named.lacking[host]+")")
	}
	if len(lacking) > 0 {
		s.assume("the service works without these hosts, which its settings name: %s", strings.Join(lacking, ", "))
	}
}
