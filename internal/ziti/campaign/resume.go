package campaign

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/harness"
	"gyre/internal/safefile"
	"gyre/internal/ziti/corpus"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/play"
	"gyre/sim"
)

// openJournal creates the journal or, to resume, continues it. It locks the file before it reads it, so that no other
// campaign appends to it meanwhile.
func (r *runner) openJournal(files []corpus.File) error {
	path := r.config.journalPath()
	flags := os.O_RDWR | os.O_CREATE
	if r.config.Resume {
		flags = os.O_RDWR
	}
	f, err := os.OpenFile(path, flags, 0o644)
	switch {
	case r.config.Resume && errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("--resume: %s is missing: there is no campaign to go on with (leave out --resume)", path)
	case err != nil:
		return fmt.Errorf("corpus %s: cannot write: %w", path, safefile.Reason(err))
	}
	if err := lock(f); err != nil {
		f.Close()
		return fmt.Errorf("corpus %s: another campaign writes it (use another --corpus, or --shard)", path)
	}
	r.corpus.journal = f
	if err := r.startJournal(files); err != nil {
		r.corpus.close()
		return err
	}
	return nil
}

// startJournal prepares the journal for appending. It keeps the finished seeds if the campaign is resumed, and writes a
// new head otherwise.
func (r *runner) startJournal(files []corpus.File) error {
	f := r.corpus.journal
	text, err := io.ReadAll(f)
	if err != nil {
		return fmt.Errorf("corpus %s: %w", f.Name(), safefile.Reason(err))
	}
	if !r.config.Resume {
		if err := unfinished(f.Name(), text); err != nil {
			return err
		}
		head, err := r.config.head().text()
		if err != nil {
			return err
		}
		if err = r.corpus.keep(0); err == nil {
			_, err = f.WriteString(head)
		}
		return r.corpus.unwritten(err)
	}
	j, err := parseJournal(f.Name(), text)
	if err != nil {
		return fmt.Errorf("--resume: %w", err)
	}
	if !r.config.head().same(j.head) {
		return fmt.Errorf("--resume: %s is of a campaign with other flags: gyre fuzz %s\n"+
			"to go on with it, leave out all flags but --resume and --corpus", f.Name(), strings.Join(j.Flags, " "))
	}
	if j.damaged > 0 {
		r.note("%s:%d: it is damaged: the seeds from there on are played again", f.Name(), j.damaged)
	}
	j.adopt(files)
	r.restore(j, files)
	if j.version < journalVersion {
		return r.corpus.rewrite(r.config.head(), j)
	}
	return r.corpus.unwritten(r.corpus.keep(j.whole))
}

// note tells of something that is wrong, and that the campaign goes on in spite of.
func (r *runner) note(format string, args ...any) {
	if r.config.Note != nil {
		r.config.Note(fmt.Sprintf(format, args...))
	}
}

// restore adds the seeds of a journal to the result, as if they had just been played.
func (r *runner) restore(j *Journal, files []corpus.File) {
	r.earlier = j.findings
	for _, f := range files {
		r.files[filepath.Base(f.Path)] = f
	}
	for i := range j.seeds {
		e := &j.seeds[i]
		p := r.config.plan(e.Seed, r.pools[r.hunt.Taken/harness.Epoch])
		for _, t := range e.New {
			if a := t / generate.Transitions; a < len(r.seen) {
				r.seen[a].Add(t % generate.Transitions)
			}
		}
		if len(e.New) > 0 {
			r.pool = append(r.pool, p)
		}
		for _, b := range e.Buckets {
			if s, ok := r.earlier[b]; ok && s.Seed == e.Seed {
				r.restoreFinding(s)
			}
		}
		r.count(e, p)
		r.advance(r.hunt.Taken)
		r.hunt.Taken++
		r.result.Resumed++
	}
}

// restoreFinding turns a file that this campaign has saved back into a finding.
func (r *runner) restoreFinding(s saved) {
	file, ok := r.files[s.File]
	if !ok || r.mine[s.Bucket] != nil {
		return
	}
	e := file.Entry
	f := &Finding{Bucket: s.Bucket, Seed: s.Seed, Plan: e.Plan, Drawn: s.Drawn, Text: e.Why, File: file.Path,
		Shrunk: s.Shrunk, Gone: s.Gone, Entry: e}
	r.mine[s.Bucket] = f
	r.result.Findings = append(r.result.Findings, f)
}

// savedBefore turns a known bucket back into a finding if this campaign saved it, and was killed before the seed was in
// the journal, or even the finding. Then the plan still has the seed that it was drawn with.
func (r *runner) savedBefore(w work, b verdict.Bucket) error {
	s, told := r.earlier[b]
	if !told {
		file, ok := r.files[filepath.Base(r.result.Files[b])]
		if !ok || file.Entry.Bucket() != b || file.Entry.Seed != w.plan.Seed.String() {
			return nil
		}
		s = savedAs(file, w.seed)
		s.Drawn = len(w.plan.Steps)
	}
	if s.Seed != w.seed {
		return nil
	}
	r.restoreFinding(s)
	if f := r.mine[b]; f != nil && !told {
		return r.corpus.tell(f)
	}
	return nil
}

func savedAs(f corpus.File, seed sim.Seed) saved {
	return saved{Bucket: f.Entry.Bucket(), Seed: seed, File: filepath.Base(f.Path), Drawn: len(f.Entry.Plan.Steps)}
}

// catchUp looks after the findings of an earlier run of the campaign. The model may have been corrected since, and not
// violate some of them any more. Others were saved but not shrunk when the campaign was killed.
func (r *runner) catchUp(ctx context.Context) {
	for _, f := range r.result.Findings {
		i := slices.IndexFunc(r.config.Algorithms, func(a model.Algorithm) bool { return a.Name == f.Bucket.Algorithm })
		if i < 0 || f.Gone {
			continue
		}
		a, err, was := r.config.Algorithms[i], error(nil), f.Shrunk
		r.hunt.After(func() {
			if ctx.Err() != nil {
				return
			}
			out, failed := r.config.play(f.Plan, play.Options{Algorithm: a, Events: r.config.Events})
			switch {
			case failed != nil || !play.Reproduces(out, f.Bucket):
				f.Gone = true
			case !f.Shrunk && r.config.Shrink >= 0:
				err = r.shrink(ctx, f, a)
			}
		}, func() {
			r.wrong = errors.Join(r.wrong, err)
			if f.Gone || f.Shrunk != was {
				r.report(f)
			}
		})
	}
}
