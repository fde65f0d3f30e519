// Package histories generates git histories in which one commit plants a mistake in Go code, to measure whether package
// blame names that commit. The other commits are harmless. They comment on and edit the code around the mistake, rename
// files and identifiers, move functions, break the build for a while, revert each other, and come from branches.
package histories

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"

	"gyre/internal/finding"
)

// An Edit replaces whole lines, which occur once in their file.
type Edit struct {
	File     string // relative to the top of the working tree, with slashes
	Old, New string
}

// A History says what has been committed.
type History struct {
	Guilty string // the hash of the commit with the mistake
	// Mistake has its edits with the files and the identifiers that they have in the end.
	Mistake []Edit
	Steps   []string // what the commits do, oldest first
}

// A generator commits one history.
type generator struct {
	History
	ctx  context.Context
	dir  string
	rand *rand.Rand
	err  error // the first; later steps do nothing

	isPlanted bool              // the working tree has the mistake
	imports   map[string]string // of the files of the mistake, by name
	count     int               // makes names and texts unique
}

// Generate commits a history on the current branch of the repository in dir, whose working tree must be clean. Its
// steps depend only on the seed and the code. All of them edit the package with the first edit of the mistake.
func Generate(ctx context.Context, dir string, seed uint64, mistake []Edit) (History, error) {
	g := &generator{ctx: ctx, dir: dir, rand: rand.New(rand.NewPCG(seed, 0))}
	for _, e := range mistake {
		g.Mistake = append(g.Mistake, g.withContext(e))
	}
	g.readImports()
	g.some(0, 3, g.episode)
	g.oneOf(
		g.plant,
		g.plant,
		func() { g.merge(g.around(g.plant), func() {}) },
		func() { g.merge(g.around(func() { g.merge(g.around(g.plant), func() {}) }), func() {}) },
		func() { g.merge(g.around(g.harmless), g.applyMistake) },
		func() { g.whileBroken(g.around(g.plant)) },
		g.plantTwice,
	)
	g.some(1, 4, g.episode)
	return g.History, g.err
}

func (g *generator) git(args ...string) string {
	out, err := g.tryGit(args...)
	g.err = errors.Join(g.err, err)
	return out
}

func (g *generator) tryGit(args ...string) (string, error) {
	if g.err != nil {
		return "", nil
	}
	options := []string{"-c", "user.name=test", "-c", "user.email=test@example.test", "-c", "maintenance.auto=false"}
	cmd := exec.CommandContext(g.ctx, "git", append(options, args...)...)
	date := fmt.Sprintf("@%d +0000", 2_000_000_000+len(g.Steps)) // The order of the commits must not depend on the clock.
	cmd.Dir, cmd.Env = g.dir, append(os.Environ(), "GIT_AUTHOR_DATE="+date, "GIT_COMMITTER_DATE="+date)
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("git %s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out)), err
}

func (g *generator) commit(subject string) {
	g.git("add", "--all")
	g.git("commit", "--quiet", "--allow-empty", "--message", subject)
	g.Steps = append(g.Steps, subject)
}

func (g *generator) oneOf(steps ...func()) { steps[g.rand.IntN(len(steps))]() }

func (g *generator) some(least, most int, step func()) {
	for range least + g.rand.IntN(most-least+1) {
		step()
	}
}

// around returns a step that may have a harmless commit before and after it.
func (g *generator) around(step func()) func() {
	return func() {
		g.some(0, 1, g.harmless)
		step()
		g.some(0, 1, g.harmless)
	}
}

// episode adds harmless commits.
func (g *generator) episode() {
	g.oneOf(
		g.harmless, g.harmless, g.harmless, g.harmless,
		func() { g.merge(g.around(g.harmless), func() {}) },
		func() { g.whileBroken(g.around(func() {})) },
		func() {
			statement := g.insertStatement()
			g.commit("try something")
			g.some(0, 1, g.harmless)
			g.removeEverywhere(statement)
			g.commit("revert the try")
		},
	)
}

// harmless adds one harmless commit.
func (g *generator) harmless() {
	edits := []func() string{g.comment, g.edit, g.renameFile, g.renameIdentifier, g.moveFunction}
	g.commit(edits[g.rand.IntN(len(edits))]())
}

// plant commits the mistake, often together with a harmless edit.
func (g *generator) plant() {
	g.applyMistake()
	subject := "MISTAKE"
	if edits := []func() string{g.comment, g.edit, g.renameFile, g.moveFunction}; g.rand.IntN(3) > 0 {
		subject += " and " + edits[g.rand.IntN(len(edits))]()
	}
	g.commit(subject)
	g.Guilty = g.git("rev-parse", "HEAD")
}

// plantTwice commits the mistake, reverts it, and commits it again. Only the last of these commits is guilty.
func (g *generator) plantTwice() {
	g.applyMistake()
	g.commit("the mistake, for now")
	g.commit(g.comment())
	g.flipMistake()
	g.commit("revert the mistake")
	g.around(g.plant)()
}

// whileBroken makes some commits that do not build.
func (g *generator) whileBroken(steps func()) {
	g.count++
	broken := fmt.Sprintf([]string{"var _ = undefined%d\n", "func unfinished%d( {\n"}[g.rand.IntN(2)], g.count)
	file := g.newFile()
	g.write(file, "package "+g.packageName()+"\n\n"+broken)
	g.commit("break the build")
	steps()
	g.write(file, fmt.Sprintf("package %s\n\nconst finished%d = 0\n", g.packageName(), g.count))
	g.commit("repair the build")
}

// merge commits some steps on a branch, and an edit beside them, and merges the two. Resolve may change the result.
func (g *generator) merge(steps, resolve func()) {
	fork, wasPlanted := g.git("rev-parse", "HEAD"), g.isPlanted
	g.commit(g.edit() + " beside a branch")
	trunk, beside := g.git("rev-parse", "HEAD"), len(g.Steps)-1
	g.git("reset", "--quiet", "--hard", fork)
	steps()
	branch := g.git("rev-parse", "HEAD")
	g.git("reset", "--quiet", "--hard", trunk)
	if _, conflict := g.tryGit("merge", "--quiet", "--no-ff", "--no-commit", branch); conflict != nil {
		g.git("reset", "--quiet", "--hard", fork)
		g.git("merge", "--quiet", "--no-ff", "--no-commit", branch)
		g.Steps[beside] += " (dropped)"
	}
	wasPlanted = wasPlanted || g.isPlanted
	resolve()
	if wasPlanted || !g.isPlanted {
		g.commit("merge the branch")
		return
	}
	g.commit("merge the branch with the MISTAKE")
	g.Guilty = g.git("rev-parse", "HEAD")
}

// IsMistake reports whether a hunk, whose path is relative to the top of the working tree, adds or removes a line as
// the mistake does.
func (h *History) IsMistake(hunk finding.Hunk) bool {
	// A line that the hunk removes may have the identifiers of an earlier commit.
	original := func(text string) string { return renamedSuffix.ReplaceAllString(text, "") }
	diff := "\n" + original(hunk.Diff)
	changes := func(mark, text, other string) bool {
		for line := range strings.Lines(text) {
			if strings.Count(text, line) > strings.Count(other, line) && strings.Contains(diff, "\n"+mark+original(line)) {
				return true
			}
		}
		return false
	}
	return slices.ContainsFunc(h.Mistake, func(e Edit) bool {
		return e.File == hunk.File && (changes("-", e.Old, e.New) || changes("+", e.New, e.Old))
	})
}
