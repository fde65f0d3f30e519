package scaffold

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"gyre/internal/redact"
)

// This file adds what must run before the service, such as a migration: the jobs of the compose file for which it
// waits, and the earlier commands of its container.

// A step is a command of the module that runs before the service, on its host.
type step struct {
	isOnce    bool // as a job is; otherwise it runs before each start
	dir       string
	variables []string
	arguments []string
}

// findSteps finds the steps of the service, and those that the scenario must leave out.
func (s *serviceProject) findSteps() {
	for _, name := range s.compose.jobsBefore(s.composeName) {
		job := s.compose.services[name]
		if !job.runsModule(s.module.path) {
			s.followForeignJob(name, job)
			continue
		}
		c := s.containerOf(job)
		other := *s // The job has settings of its own, but the same files and hosts.
		other.container, other.invocation = c, invocation{}
		other.addMounts()
		other.adoptVariables()
		for _, words := range append(c.earlier, c.commandLine()) {
			other.addStep(words, true)
		}
		if c.hasLogic {
			other.skipped = append(other.skipped, "the conditions and loops of the job "+name)
		}
		s.steps, s.skipped, s.ownFiles = other.steps, other.skipped, other.ownFiles
		s.withheld, s.named = other.withheld, other.named
	}
	s.findOwnSteps()
}

// findOwnSteps finds those that its container runs.
func (s *serviceProject) findOwnSteps() {
	for _, words := range s.container.earlier {
		s.addStep(words, false)
	}
	if s.container.hasLogic {
		s.skipped = append(s.skipped, "the conditions and loops of its script")
	}
}

// jobsBefore returns the jobs that must have ended before a service starts, in an order in which they can run.
func (f *composeFile) jobsBefore(name string) (jobs []string) {
	seen, isListed := map[string]bool{}, map[string]bool{}
	var visit func(name string)
	visit = func(name string) {
		s := f.services[name]
		if s == nil || seen[name] {
			return
		}
		seen[name] = true
		for _, other := range s.needs {
			visit(other)
			if f.services[other] != nil && f.isJobOf(s, other) && !isListed[other] {
				jobs, isListed[other] = append(jobs, other), true
			}
		}
	}
	visit(name)
	return jobs
}

// isJobOf reports whether s waits for the end of another service, or depends on one that is built like it, has no
// port, and is not restarted.
func (f *composeFile) isJobOf(s *composeService, name string) bool {
	other := f.services[name]
	isTwin := s.build != nil && other.build != nil && s.build.context == other.build.context
	return slices.Contains(s.jobs, name) || isTwin && other.runsOnce && len(other.ports)+len(other.exposed) == 0
}

// followForeignJob takes the SQL that a job with another image is given for the schema of the database.
func (s *serviceProject) followForeignJob(name string, job *composeService) {
	for _, m := range job.volumes {
		found, _ := fs.Glob(s.module.files, path.Join(m.source, "*.sql"))
		if len(found) > 0 && isWord(m.source) {
			s.migrations = append(s.migrations, m.source)
			return
		}
	}
	s.skipped = append(s.skipped, "the job "+name)
}

// addStep adds a command of the container as a step, if it runs a program of the module.
func (s *serviceProject) addStep(words []string, isOnce bool) {
	if len(words) == 0 {
		return
	}
	found, args := s.matchProgram(words, s.module.commands())
	if found == nil && isOnce && len(s.container.builds) == 1 && !isWrapper(words[0]) {
		found, args, _ = s.findProgram(s.module.commands())
	}
	if found == nil {
		s.skipped = append(s.skipped, "the command "+path.Base(redact.WithoutPasswords(words[0])))
		return
	}
	other := *s // The arguments of a step say nothing about the settings of the service.
	other.invocation = invocation{}
	other.adoptArguments(args)
	s.withheld, s.named = other.withheld, other.named
	one := step{isOnce: isOnce, dir: found.dir, arguments: other.arguments}
	if isOnce {
		one.variables = s.variables
	}
	s.steps = append(s.steps, one)
}

// addSteps adds the lines of the steps, which follow that of the service's host.
func (s *serviceProject) addSteps(hosts string) {
	for _, one := range s.steps {
		own := slices.DeleteFunc(slices.Clone(one.variables), func(v string) bool { return slices.Contains(s.variables, v) })
		on := hosts
		if one.isOnce {
			first, _, _ := strings.Cut(hosts, ",")
			on = first + " once"
		}
		words := slices.Concat(own, []string{s.program(one.dir)}, one.arguments)
		s.add("before %s runs %s", on, strings.Join(words, " "))
		if build := s.buildCommand(one.dir); !slices.Contains(s.Commands, build) {
			s.Commands = append(s.Commands, build)
		}
	}
}
