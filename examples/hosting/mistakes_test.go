package hosting

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/gyretest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// A flawed registry is that of the release, with hooks that make a mistake. The hooks may be nil.
type flawed struct {
	hosting.Registry
	env hosting.Env
	mistake
	count int // of what the mistake has done
}

type mistake struct {
	want    string                                // a part of the cause of a finding
	created func(r *flawed, reply *model.Msg)     // may change the answer to a create
	removed func(r *flawed, reply *model.Msg)     // follows the answer to a delete
	every   sim.Duration                          // the period of tick
	tick    func(r *flawed, t entry)              // is called for the first terminator
	closes  func(r *flawed, key hosting.Key) bool // reports whether to stop hosting
	valid   func(isValid bool) bool
}

type entry struct {
	id    model.TermID
	key   hosting.Key
	state model.State
}

var mistakes = map[string]mistake{
	"repeats a refused create at once": {want: "no-storm", created: func(r *flawed, m *model.Msg) {
		if m.Code != model.OK && m.Code != model.Busy && r.upTo(1000) {
			m.Code = model.Busy
		}
	}},
	"answers a confirmation with another create": {want: "no-storm: repeats-", created: func(r *flawed, m *model.Msg) {
		if t, ok := r.first(); ok && m.Code == model.OK && t.id == m.Term && r.upTo(1000) {
			r.ask(model.CreateRequest, t)
		}
	}},
	"confirms a terminator every two seconds for a while": {
		want: "no-storm: repeats-confirmed-creates", every: 2 * sim.Second, tick: func(r *flawed, t entry) {
			if t.state == model.Established && r.upTo(100) {
				r.ask(model.CreateRequest, t)
			}
		},
	},
	"does not wait for the answer to a create": {
		want: "no-storm", every: 20 * sim.Millisecond, tick: func(r *flawed, t entry) {
			if t.state == model.Establishing && r.upTo(300) {
				r.ask(model.CreateRequest, t)
			}
		},
	},
	"repeats a confirmed delete": {want: "no-storm: repeats-", removed: func(r *flawed, m *model.Msg) {
		if m.Code == model.OK && r.upTo(200) {
			r.env.Send(r.env.ModelController(), model.Msg{
				Kind: model.RemoveRequest, Req: r.env.NextReq(), Term: m.Term, Body: m.Body, Router: r.env.Self(),
			})
		}
	}},
	"replaces a terminator as soon as it exists": {want: "no-spin", every: sim.Second, tick: func(r *flawed, t entry) {
		if t.state == model.Established {
			r.Registry.Close(t.key)
			r.Host(t.key)
		}
	}},
	"replaces a terminator twelve times": {want: "no-spin", every: 15 * sim.Second, tick: func(r *flawed, t entry) {
		if t.state == model.Established && r.upTo(12) {
			r.Registry.Close(t.key)
			r.Host(t.key)
		}
	}},
	"denies its terminators in validations": {want: "valid-delete", valid: func(bool) bool { return false }},
	"never stops hosting":                   {want: "no-storm", closes: func(*flawed, hosting.Key) bool { return false }},
	"takes a failed create for a success": {want: "no-missing", created: func(_ *flawed, m *model.Msg) {
		if m.Code == model.Failed {
			m.Code = model.OK
		}
	}},
}

// TestMistakes checks that neither the release's documented bugs nor an early end hides a mistake.
func TestMistakes(t *testing.T) {
	for name, m := range mistakes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := &recorder{TB: t}
			h := gyretest.Hosting{Seeds: 5, Budget: 1, Dir: t.TempDir()}
			gyretest.TestHosting(r, h, func(release model.Release, env hosting.Env) hosting.Registry {
				return &flawed{Registry: hosting.New(release, env), env: env, mistake: m}
			})
			if r.failure == "" || !strings.Contains(savedText(t, h.Dir), "cause: "+m.want) {
				t.Errorf("want the new finding %q, got:\n%s", m.want, r.failure)
			}
		})
	}
}

// savedText returns the text of all findings in dir.
func savedText(t *testing.T, dir string) (all string) {
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		all += string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// These make a mistake in the registry of this package. Its symptoms resemble those of the controllers' documented bugs.
type (
	sendsDeletesOnce   struct{ *registry }
	sendsNoDeletes     struct{ *registry }
	vouchesForOldRows  struct{ *registry }
	neverConfirmsAgain struct{ *registry }
)

func (r sendsDeletesOnce) Expire(serial uint32) {
	r.registry.Expire(serial)
	if t := r.terms[r.id(serial)]; t != nil && t.state == model.Deleting {
		delete(r.terms, r.id(serial))
	}
}

func (r sendsNoDeletes) Close(key hosting.Key) {
	maps.DeleteFunc(r.terms, func(_ model.TermID, t *terminator) bool { return t.key == key })
}

func (r vouchesForOldRows) Valid(id model.TermID) bool {
	return r.registry.Valid(id) || id != r.id(uint32(id))
}

func (neverConfirmsAgain) CtrlEvent(hosting.Event, sim.NodeID) {}

func TestBugsOfTheControllersDoNotExcuseSimilarMistakes(t *testing.T) {
	for name, m := range map[string]struct {
		wrap func(*registry) hosting.Registry
		want string
	}{
		"sends deletes once":   {func(r *registry) hosting.Registry { return sendsDeletesOnce{r} }, "unwanted-row"},
		"sends no deletes":     {func(r *registry) hosting.Registry { return sendsNoDeletes{r} }, "several-rows"},
		"vouches for old rows": {func(r *registry) hosting.Registry { return vouchesForOldRows{r} }, "several-rows"},
		"never confirms again": {func(r *registry) hosting.Registry { return neverConfirmsAgain{r} }, "no-row"},
		"hosts a key twice":    {func(r *registry) hosting.Registry { return hostsTwice{r} }, "several-rows"},
		"deletes at once":      {func(r *registry) hosting.Registry { return deletesAtOnce{r} }, "unwanted-row"},
		"reuses ids":           {func(r *registry) hosting.Registry { return reusesIDs{r} }, "no-row"},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := gyretest.RunHosting(gyretest.Hosting{Budget: 1}, func(release model.Release, env hosting.Env) hosting.Registry {
				return m.wrap(newRegistry(release, env).(*registry))
			})
			if err != nil || r.Finding == nil {
				t.Fatalf("no finding (%v)", err)
			}
			if got := r.Finding.Bucket.String(); !strings.Contains(got, m.want) {
				t.Errorf("found %s, want %s", got, m.want)
			}
		})
	}
}

// These ignore what the contract of a registry warns of.
type (
	hostsTwice       struct{ *registry }
	deletesAtOnce    struct{ *registry }
	reusesIDs        struct{ *registry }
	replacesAtAnEdit struct{ *registry }
)

func (r replacesAtAnEdit) Close(key hosting.Key) {
	r.registry.Close(key)
	for _, t := range r.terms {
		t.isDeleteSent = t.isDeleteSent || t.key == key
	}
}

func (r hostsTwice) Host(key hosting.Key) {
	for _, t := range r.terms {
		if t.key == key && t.state != model.Deleting {
			r.serial++
			r.terms[r.id(r.serial)] = &terminator{key: key}
			break
		}
	}
	r.registry.Host(key)
}

func (r deletesAtOnce) Close(key hosting.Key) {
	r.move(model.Deleting, 0, func(t *terminator) bool { return t.key == key && t.state != model.Deleting })
}

func (r reusesIDs) Host(key hosting.Key) {
	for _, t := range r.terms {
		t.isDeleteSent = t.isDeleteSent && t.key != key
	}
	r.registry.Host(key)
}

func (r reusesIDs) RemoveReply(from sim.NodeID, m *model.Msg) {
	if t := r.terms[m.Term]; t != nil && t.state == model.Deleting {
		r.registry.RemoveReply(from, m)
	}
}

// A recorder collects the failure of a test, instead of failing.
type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Error(args ...any) { r.failure += fmt.Sprintln(args...) }
func (*recorder) Log(...any)          {}

// tickTimer is a timer that the release's registry does not use.
const tickTimer = 30

func (r *flawed) Boot(ids map[hosting.Key]model.TermID) {
	r.Registry.Boot(ids)
	if r.tick != nil {
		r.env.Arm(tickTimer, r.every)
	}
}

func (r *flawed) Expire(timer uint32) {
	if timer != tickTimer {
		r.Registry.Expire(timer)
		return
	}
	if t, ok := r.first(); ok {
		r.tick(r, t)
	}
	if r.env.Now() < sim.Time(5*sim.Minute) { // The mistake ends long before the deadlines of the properties.
		r.env.Arm(tickTimer, r.every)
	}
}

func (r *flawed) CreateReply(from sim.NodeID, m *model.Msg) {
	reply := *m
	if r.created != nil {
		r.created(r, &reply)
	}
	r.Registry.CreateReply(from, &reply)
}

func (r *flawed) RemoveReply(from sim.NodeID, m *model.Msg) {
	r.Registry.RemoveReply(from, m)
	if r.removed != nil {
		r.removed(r, m)
	}
}

func (r *flawed) Close(key hosting.Key) {
	if r.closes == nil || r.closes(r, key) {
		r.Registry.Close(key)
	}
}

func (r *flawed) Valid(id model.TermID) bool {
	if r.valid != nil {
		return r.valid(r.Registry.Valid(id))
	}
	return r.Registry.Valid(id)
}

func (r *flawed) Canon(c *sim.Canon) {
	r.Registry.Canon(c)
	c.Int("count", int64(r.count))
}

// upTo counts an action of the mistake, and reports whether it is among the first n.
func (r *flawed) upTo(n int) bool {
	r.count = min(r.count+1, n+1)
	return r.count <= n
}

func (r *flawed) first() (t entry, ok bool) {
	r.Entries(func(id model.TermID, key hosting.Key, state model.State) {
		if !ok && state != model.Deleting {
			t, ok = entry{id, key, state}, true
		}
	})
	return t, ok
}

func (r *flawed) ask(kind model.Kind, t entry) {
	if ctrl := r.env.ModelController(); ctrl != 0 {
		r.env.Send(ctrl, model.Msg{
			Kind: kind, Req: r.env.NextReq(), Term: t.id, Service: t.key.Service, N: t.key.Index, Router: r.env.Self(),
		})
	}
}
