package runner

import (
	"context"
	"debug/buildinfo"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/surroundings"
)

// This file translates between the setting of a test and the record of its surroundings in a saved schedule.

const (
	shortFlag   = "-test.short"
	shuffleFlag = "-test.shuffle="
)

// Describe returns the surroundings in which t runs in the setting s. Of the environment it describes what the record
// then has, which may be nil.
func (s Setting) Describe(ctx context.Context, t Test, then *surroundings.Record) *surroundings.Record {
	info, _ := buildinfo.ReadFile(t.Package.Binary) // Without it, the record says nothing about the build.
	r := surroundings.OfBuild(info)
	r.Code, r.Zone = t.Package.Code(ctx), surroundings.Zone(s.Env)
	r.Flags = Flags{Parallel: s.Flags.Parallel, CPU: s.Flags.CPU}.Words()
	for i := 0; i < len(s.Args); i++ {
		arg := s.Args[i]
		name, value, hasValue := strings.Cut(arg, "=")
		if !hasValue && arg != shortFlag && i+1 < len(s.Args) && !strings.HasPrefix(s.Args[i+1], "-") {
			i++
			value = s.Args[i]
		}
		name = "-" + strings.TrimLeft(name, "-")
		switch {
		case arg == shortFlag, strings.HasPrefix(arg, shuffleFlag) && t.IsGroup():
			r.Flags = append(r.Flags, arg)
		case !strings.HasPrefix(arg, "-"): // It has no name, and may be a secret.
			r.AddArg("-args", arg)
		case !strings.HasPrefix(name, "-test.") && name != "-ginkgo.focus" && name != "-ginkgo.skip":
			r.AddArg(name, value)
		}
	}
	if then != nil {
		r.AddEnv(s.Env, slices.Concat(slices.Collect(maps.Keys(then.Env)), then.Unset)...)
		r.Machine = surroundings.Machine(slices.Collect(maps.Keys(then.Machine))...)
	}
	return r
}

// Restore returns the setting that is nearest to a record. It cannot set variables or the tests' own flags, whose
// values the record lacks.
func (s Setting) Restore(then *surroundings.Record) Setting {
	s.Env = without(s.Env, then.Unset)
	if _, err := time.LoadLocation(then.Zone); err == nil && then.Zone != "" && runtime.GOOS != "windows" {
		s.Env = append(without(s.Env, []string{"TZ"}), "TZ="+then.Zone)
	}
	isOfGoTest := func(arg string) bool { return arg == shortFlag || strings.HasPrefix(arg, shuffleFlag) }
	s.Args = slices.Concat(slices.DeleteFunc(slices.Clone(then.Flags), func(arg string) bool { return !isOfGoTest(arg) }),
		slices.DeleteFunc(slices.Clone(s.Args), isOfGoTest))
	s.Flags.Parallel, s.Flags.CPU = 0, nil
	for _, flag := range then.Flags {
		_, _ = fmt.Sscanf(flag, "-parallel=%d", &s.Flags.Parallel) // It may be another flag.
		if list, ok := strings.CutPrefix(flag, "-cpu="); ok {
			for text := range strings.SplitSeq(list, ",") {
				n, _ := strconv.Atoi(text) // A damaged number differs from the record, which is reported.
				s.Flags.CPU = append(s.Flags.CPU, min(max(n, 1), MaxCPUs))
			}
		}
	}
	return s
}

// MaxCPUs is the greatest number in Flags.CPU.
const MaxCPUs = 1024

// without returns an environment that lacks the named variables.
func without(env, names []string) []string {
	return slices.DeleteFunc(slices.Clone(env), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains(names, name)
	})
}

// SurroundingsOf returns the surroundings of the run o, in which t has failed under a schedule. It repeats the run, to
// learn which tables and environment variables it reads, and which variables the failure needs.
func (w *Worker) SurroundingsOf(
	ctx context.Context, t Test, schedule overlay.RunConfig, o *diagnose.Outcome,
) *surroundings.Record {
	s := w.SettingOf(t)
	r := s.Describe(ctx, t, nil)
	if t.RealTime { // Such a run neither reports what it reads, nor fails again for certain.
		return r
	}
	log := build.NewInputLog(t.Package)
	w.Inputs = log
	defer func() { w.Inputs = nil }()
	failsWithout := func(names []string) bool {
		t.Setting = &Setting{without(s.Env, names), s.Args, s.Flags}
		again := w.Run(t, schedule)
		return again.Shows(o.Symptom)
	}
	isRepeatable := failsWithout(nil) && !o.Stopped() // Each further run of a hang would take as long as the timeout.
	r.Machine = surroundings.Machine(log.Seen(overlay.InputOpen)...)
	read := slices.DeleteFunc(log.Seen(overlay.InputGetenv), isOwnVariable)
	var needed []string
	for _, entry := range s.Env {
		name, _, _ := strings.Cut(entry, "=")
		if slices.Contains(read, name) || isRepeatable && log.Seen(overlay.InputEnviron) != nil && !isOwnVariable(name) {
			needed = append(needed, name)
		}
	}
	var needless []string
	for size := len(needed); size > 0 && isRepeatable; size /= 2 {
		for to := len(needed); to > 0 && ctx.Err() == nil; to -= size {
			from := max(to-size, 0)
			if more := slices.Concat(needless, needed[from:to]); failsWithout(more) {
				needless, needed = more, slices.Delete(needed, from, to)
			}
		}
	}
	r.AddEnv(s.Env, needed...)
	r.Unset = slices.DeleteFunc(read, func(name string) bool {
		return slices.Contains(needed, name) || build.IsReadByRuntime(name)
	})
	return r
}

// isOwnVariable reports whether Gyre sets an environment variable of the tests, or records it in another way.
func isOwnVariable(name string) bool {
	own := []string{"", "PWD", "TZ", "GOTRACEBACK", "GINKGO_NO_COLOR", sandbox.TempEnv}
	return strings.HasPrefix(name, "GYRE_") || slices.Contains(own, name)
}
