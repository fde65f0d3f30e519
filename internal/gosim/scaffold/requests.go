package scaffold

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"gyre/internal/gosim/program/requests/hurl"
)

// This file drafts the requests of a service from its routes. Each guess gets a TODO, which keeps it from blaming the
// service. Whether a request is a claim or is idempotent is never guessed.

var (
	healthCheck    = regexp.MustCompile(`/(health|read[iy]|ping$)`)
	loginRoute     = regexp.MustCompile(`(?i)/((log|sign)[-_]?in|sessions?|tokens?|auth(enticate|entication)?)/?$`)
	loginPage      = regexp.MustCompile(`(?i)/(log|sign)[-_]?in/?$`)
	registerRoute  = regexp.MustCompile(`(?i)/(register|sign[-_]?up)/?$`)
	usersRoute     = regexp.MustCompile(`/users/?$`)
	verbSegment    = regexp.MustCompile(`(?i)/(create|add|new|get|update|edit|delete|remove)\b`)
	lastParameter  = regexp.MustCompile(`/(\{[^/]*\}|<[^/]*>|[:*][^/]+)/?$`)
	isWritingRoute = regexp.MustCompile(`^(POST|PUT)$`).MatchString
)

// A draft is a file of requests in the making.
type draft struct {
	*command
	routes  []route
	file    strings.Builder
	header  string // that a request needs after the login
	setup   route  // that creates the user
	objects []string
	deletes [][]string // the lines of their entries
}

func (d *draft) add(lines ...string) {
	for _, line := range lines {
		if line != "" {
			d.file.WriteString(line + "\n")
		}
	}
	d.file.WriteString("\n")
}

func (d *draft) find(method string, matches func(path string) bool) (route, bool) {
	i := slices.IndexFunc(d.routes, func(r route) bool { return r.method == method && matches(r.path) })
	if i < 0 {
		return route{}, false
	}
	return d.routes[i], true
}

// draftRequests returns the file of requests for the routes of a command.
func draftRequests(c *command, routes []route) File {
	const maxObjects, maxSimple = 3, 4 // Each request costs CPU time in every second of every run.
	// Health checks and short paths are the most likely to need no login.
	rank := func(r route) int {
		if healthCheck.MatchString(r.path) {
			return 0
		}
		return strings.Count(r.path, "/")
	}
	slices.SortStableFunc(routes, func(a, b route) int { return rank(a) - rank(b) })
	d := &draft{command: c, routes: routes}
	d.add("# Each client repeats these requests, which are in the format of Hurl. Gyre's docs/programs.md has the roles.")
	d.addLogin()
	for _, r := range routes {
		if len(d.objects) < maxObjects && isWritingRoute(r.method) && r.path != d.setup.path {
			d.addObject(r)
		}
	}
	// Users are the last resort, since hashing their passwords is slow.
	if _, canRead := d.findItem("GET", d.setup); len(d.objects) == 0 && d.setup.path != "" && canRead {
		d.addObject(d.setup)
	}
	if len(d.objects) == 0 {
		d.add("# TODO: add a request that writes {{unique}}, and one that reads it back, as below.",
			"#   # gyre: write thing", "#   PUT {{service}}/things/{{unique}}", "#   HTTP 200",
			"#   # gyre: read thing", "#   GET {{service}}/things/{{unique}}", "#   HTTP 200")
	}
	simple := slices.DeleteFunc(slices.Clone(routes), func(r route) bool { return !r.isSimple() })
	if len(simple) == 0 {
		simple = []route{{path: "/"}}
	}
	for _, r := range simple[:min(len(simple), maxSimple)] {
		d.add("GET {{service}}" + r.path)
	}
	for _, lines := range d.deletes { // They come last, since a round that skips one also skips the requests after it.
		d.add(lines...)
	}
	for _, r := range routes {
		if !strings.Contains(r.path, unknownSegment) {
			fmt.Fprintln(&d.file, "# gyre: route", r.method, r.path)
		}
	}
	summary := "has no write yet"
	if len(d.objects) > 0 {
		summary = "drafts requests for " + strings.Join(d.objects, ", ")
	}
	return File{Path: requestsFile, Text: strings.TrimSpace(d.file.String()) + "\n", Summary: summary}
}

// A redirect acknowledges no change, since a follower sends one in place of making it.
const succeeds = "HTTP *\n[Asserts]\nstatus < 300"

// admits returns the asserts of a form for signing up or logging in, which may end in a redirect to another page. A 307
// or a 308 asks for the request to be repeated. So does a redirect to one of the form's own paths: a service sends it
// after a wrong password, and a follower to name its leader. The last segments of the paths have only letters, - and _.
func admits(ownPaths ...string) string {
	var names []string
	for _, own := range ownPaths {
		names = append(names, path.Base(own))
	}
	return fmt.Sprintf("HTTP *\n[Asserts]\nstatus < 304\nheader \"Location\" not matches \"^([^?]*/)?(%s)/?([?]|$)\"",
		strings.Join(slices.Compact(names), "|"))
}

func (d *draft) addLogin() {
	isPlain := func(pattern *regexp.Regexp) func(string) bool {
		return func(path string) bool { return pattern.MatchString(path) && !strings.ContainsAny(path, "{<:*") }
	}
	login, ok := d.find("POST", isPlain(loginRoute))
	if !ok {
		return
	}
	register, ok := d.find("POST", isPlain(registerRoute))
	if !ok {
		register, ok = d.find("POST", isPlain(usersRoute))
	}
	if ok {
		d.setup = register
		d.add("# gyre: setup", "# TODO: check the body that creates a user.", "POST {{service}}"+register.path,
			d.guessBody(register).format("gyreuser", ""), admits(register.path))
	}
	capture := "" // Without a token, the session is in a cookie.
	if scheme := d.authorizationScheme(); scheme != "" {
		d.header = "Authorization: " + scheme + " {{token}}"
		inMaps := d.literals(regexp.MustCompile(`^access_?[tT]oken$`))
		capture = captureFirst("token", append(inMaps, d.guessKey(body{}, "accesstoken", "token"))[0])
	}
	pages := []string{login.path}
	if page, ok := d.find("GET", isPlain(loginPage)); ok {
		pages = append(pages, page.path)
	}
	d.add("# gyre: login", "# TODO: log in as a user that exists.", "POST {{service}}"+login.path,
		d.guessBody(login).format("gyreuser", ""), admits(pages...), capture)
}

// authorizationScheme returns the word that the service expects before a token, or "" if it seems to have no tokens.
func (d *draft) authorizationScheme() string {
	hasTokens := d.importsAny(regexp.MustCompile(`jwt|paseto`))
	switch {
	case len(d.literals(regexp.MustCompile(`(?i)^bearer ?$`))) > 0:
	case !hasTokens:
		return ""
	case len(d.literals(regexp.MustCompile(`^Token ?$`))) > 0:
		return "Token"
	}
	return "Bearer"
}

// captureFirst returns the section that captures the outermost member with a key, whatever envelope the response has.
func captureFirst(name, key string) string {
	return fmt.Sprintf("[Captures]\n%s: jsonpath \"$..%s\" first", name, key)
}

// collectionOf returns a path without its last parameter, and without a verb such as /create.
func collectionOf(path string) string {
	return strings.TrimSuffix(verbSegment.ReplaceAllString(lastParameter.ReplaceAllString(path, ""), ""), "/")
}

// nameOf returns the name of the objects that a path is about.
func nameOf(path string) string {
	collection := strings.ToLower(collectionOf(path))
	last := collection[strings.LastIndexByte(collection, '/')+1:]
	return cmp.Or(strings.Trim(regexp.MustCompile(`[^a-z]+`).ReplaceAllString(last, "_"), "_"), "thing")
}

// isAbout reports whether a path is about the objects of a name, in the singular or the plural, and has no parameter
// but the last.
func isAbout(path, name string) bool {
	return strings.TrimSuffix(nameOf(path), "s") == strings.TrimSuffix(name, "s") &&
		!needsMore.MatchString(collectionOf(path))
}

// findItem returns the route with a method for one of the objects that a write creates. It is in the write's
// collection, or else in one of that name, as /folders/{id} is for /users/me/folder.
func (d *draft) findItem(method string, write route) (route, bool) {
	isItem := func(path string) bool {
		return lastParameter.MatchString(path) && isAbout(path, nameOf(write.path))
	}
	isBeside := func(path string) bool { return isItem(path) && collectionOf(path) == collectionOf(write.path) }
	isByID := func(path string) bool { return isBeside(path) && strings.HasSuffix(parameterOf(path), "id") }
	for _, matches := range []func(string) bool{isByID, isBeside} {
		if r, ok := d.find(method, matches); ok {
			return r, true
		}
	}
	return d.find(method, isItem)
}

// request returns the first lines of an entry for a route. id takes the place of its last parameter.
func (d *draft) request(r route, id string) string {
	path := r.path
	if m := lastParameter.FindStringSubmatchIndex(path); m != nil {
		path = path[:m[2]] + id + path[m[3]:]
	}
	return strings.TrimSpace(r.method + " {{service}}" + path + "\n" + d.header)
}

// addObject drafts a write, if the service has a route that reads its object back, and the changes of that object.
func (d *draft) addObject(write route) {
	collection, name, namesObject := collectionOf(write.path), nameOf(write.path), lastParameter.MatchString(write.path)
	isCollection := func(path string) bool { return !lastParameter.MatchString(path) && isAbout(path, name) }
	_, hasCreate := d.find("POST", isCollection)
	list, hasList := d.find("GET", isCollection)
	read, hasRead := d.findItem("GET", write)
	isCreate := !hasCreate || !namesObject && write.method == "POST"
	isOfLogin := loginRoute.MatchString(collection) || registerRoute.MatchString(collection)
	isDrafted := slices.ContainsFunc(d.objects, func(old string) bool { return isAbout(write.path, old) })
	if needsMore.MatchString(collection) || isOfLogin || isDrafted || !isCreate || !hasRead && !hasList {
		return
	}
	d.objects = append(d.objects, name)
	written, id, capture := d.guessBody(write), "{{unique}}", ""
	if hasRead && !namesObject {
		variable := "id"
		if len(d.deletes) > 0 { // They have yet to use theirs.
			variable += fmt.Sprint(len(d.objects))
		}
		id, capture = "{{"+variable+"}}", captureFirst(variable, d.guessKey(written, parameterOf(read.path), "id"))
	}
	todo := "# TODO: check the body, and what the response has."
	if strings.Contains(write.path, unknownSegment) {
		todo = "# TODO: replace " + unknownSegment + " in each path, and check the body."
	}
	d.add("# gyre: write "+name, todo, d.request(write, id), written.format("{{unique}}", ""), succeeds, capture)
	if !hasRead {
		d.add("# gyre: list "+name, `# TODO: if the list is not paged, add "complete" to the role, so that a loss counts.`,
			d.request(list, ""), "HTTP 200", "[Captures]", name+": body")
		return
	}
	captures := d.addUpdates(write, read, id, written)
	d.add("# gyre: read "+name, "# TODO: check that this must find what was written.", d.request(read, id), "HTTP 200",
		captures, "[Asserts]", `body contains "{{unique}}"`)
	if remove, ok := d.findItem("DELETE", write); ok {
		d.deletes = append(d.deletes, []string{
			"# gyre: delete " + name, "# TODO: check that the read must then miss it.", d.request(remove, id), succeeds,
		})
	}
}

// parameterOf returns the name of the last parameter of a path, as plainKey spells it.
func parameterOf(path string) string {
	name, _, _ := strings.Cut(strings.TrimLeft(lastParameter.FindStringSubmatch(path)[1], "{<:*"), ":")
	return plainKey(name)
}

// addUpdates drafts the updates of the object that a write creates, and returns the section with which its read
// captures their fields. A request that replaces the object can update only one field, since it resets the others. One
// that changes a part gets two entries, whose race shows an update that overwrites another.
func (d *draft) addUpdates(write, read route, id string, written body) (captures string) {
	var update route
	for _, method := range []string{"POST", "PUT", "PATCH"} { // The last is preferred.
		if r, ok := d.findItem(method, write); ok && (method != "POST" || r.path != write.path) {
			update = r
		}
	}
	if update.method == "" {
		return ""
	}
	b := d.guessBody(update)
	if b.isDefault || len(b.fields) == 0 {
		b = written
	}
	fields := slices.DeleteFunc(slices.Clone(b.fields), func(f field) bool {
		isTaken := f.key == "token" || hurl.CheckVariable(f.key, "") != nil
		return !f.isText || isTaken || guessText(f.key, "a") == guessText(f.key, "b")
	})
	if len(fields) == 0 {
		return ""
	}
	// A service is least likely to check or to replace a plain text.
	slices.SortStableFunc(fields, func(a, b field) int { return len(guessText(a.key, "")) - len(guessText(b.key, "")) })
	if !strings.HasSuffix(parameterOf(read.path), "id") && len(fields) > 1 { // A slug or a name follows the first field.
		fields = fields[1:]
	}
	isPartial := update.method == "PATCH" || !slices.ContainsFunc(fields, func(f field) bool { return !f.isOptional })
	if !isPartial || b.isForm || len(fields) == 1 {
		fields, captures = fields[:1], fmt.Sprintf("\n%s: body", fields[0].key)
	}
	d.add("# This fills a cache, if the service has one.", d.request(read, id))
	for _, f := range fields[:min(len(fields), 2)] {
		if len(fields) > 1 {
			b.fields = []field{f}
			captures += fmt.Sprintf("\n%s: jsonpath \"$..%[1]s\"", f.key)
		}
		d.add("# gyre: update "+nameOf(write.path)+" "+f.key, "# TODO: check that this changes only that field.",
			d.request(update, id), b.format("{{unique}}", f.key), succeeds)
	}
	return "[Captures]" + captures
}
