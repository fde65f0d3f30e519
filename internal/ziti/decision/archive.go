package decision

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"gyre/internal/safefile"
)

// An Archive has the decisions of recorded runs. The zero Archive is empty. It is not safe for concurrent writes.
//
// Its file is JSON, compressed with gzip. Each decision is stored once, and a run is a list of their numbers.
type Archive struct {
	// Failed has, for groups of runs whose decisions are not kept, the numbers of the runs that have failed.
	Failed map[string][]int

	runs map[string]recording // by name
}

// Put records a run, in place of one with the same name.
func (a *Archive) Put(name string, run []Step) { a.put(name, record(run)) }

func (a *Archive) put(name string, decisions recording) {
	if a.runs == nil {
		a.runs = map[string]recording{}
	}
	a.runs[name] = decisions
}

// PutFailed records which runs of a group have failed.
func (a *Archive) PutFailed(group string, runs []int) {
	if a.Failed == nil {
		a.Failed = map[string][]int{}
	}
	a.Failed[group] = append([]int{}, runs...)
}

// Take copies the runs and groups whose names begin with prefix from another archive, which may be nil.
func (a *Archive) Take(from *Archive, prefix string) {
	if from == nil {
		return
	}
	for name, run := range from.runs {
		if strings.HasPrefix(name, prefix) {
			a.put(name, run)
		}
	}
	for group, runs := range from.Failed {
		if strings.HasPrefix(group, prefix) {
			a.PutFailed(group, runs)
		}
	}
}

// Steps returns the length of the named run, which is 0 if there is no such run or no archive.
func (a *Archive) Steps(name string) int {
	if a == nil {
		return 0
	}
	return len(a.runs[name])
}

// Has reports whether the archive, which may be nil, has the named run.
func (a *Archive) Has(name string) bool { return a.Steps(name) > 0 }

// Compare returns the first difference between a run and the one that is recorded under the name. It returns nil if
// there is no difference or no recording.
func (a *Archive) Compare(name string, run []Step) *Difference {
	if !a.Has(name) {
		return nil
	}
	return firstDifference(run, a.runs[name])
}

// Changed returns the names of the runs that both archives have and that differ between them, the shortest first.
func (a *Archive) Changed(old *Archive) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(a.runs)) {
		if old.Has(name) && !a.runs[name].equals(old.runs[name]) {
			names = append(names, name)
		}
	}
	slices.SortStableFunc(names, func(x, y string) int { return len(a.runs[x]) - len(a.runs[y]) })
	return names
}

func (r recording) equals(other recording) bool {
	return slices.EqualFunc(r, other, func(x, y *Decision) bool { return x == y || x != nil && y != nil && x.isLike(y) })
}

// Schema is the format of an archive's file.
const Schema = "gyre.decisions/1"

// maxSize is the size of the largest archive that is read, in bytes after decompression.
const maxSize = 256 << 20

type archiveJSON struct {
	Schema    string         `json:"schema"`
	Stacks    [][]Place      `json:"stacks"`
	Decisions []decisionJSON `json:"decisions"`
	// Runs has indexes into Decisions. A negative number stands for so many steps that repeat earlier decisions.
	Runs   map[string][]int `json:"runs"`
	Failed map[string][]int `json:"failed,omitempty"`
}

// In a decisionJSON the actions have no stacks, which many decisions share.
type decisionJSON struct {
	Decision
	Stacks []int `json:"stacks,omitempty"` // for each action, an index into archiveJSON.Stacks
}

// Write saves the archive. It leaves the file alone if that has the same decisions, so that an edit which only moves
// lines of the model does not change it.
func (a *Archive) Write(path string) error {
	if old, err := Read(path); err == nil && a.equals(old) {
		return nil
	}
	file := archiveJSON{Schema: Schema, Runs: map[string][]int{}, Failed: a.Failed}
	stacks, decisions := map[string]int{}, map[string]int{}
	for _, name := range slices.Sorted(maps.Keys(a.runs)) {
		var numbers []int
		for _, d := range a.runs[name] {
			switch last := len(numbers) - 1; {
			case d != nil:
				numbers = append(numbers, intern(decisions, &file.Decisions, file.withoutStacks(d, stacks)))
			case last >= 0 && numbers[last] < 0:
				numbers[last]--
			default:
				numbers = append(numbers, -1)
			}
		}
		file.Runs[name] = numbers
	}
	var data bytes.Buffer
	w, _ := gzip.NewWriterLevel(&data, gzip.BestCompression) // The level is valid.
	if err := errors.Join(json.NewEncoder(w).Encode(file), w.Close()); err != nil {
		return err
	}
	return safefile.Replace(path, data.String())
}

// withoutStacks returns d as it is stored, and adds its stacks to the file. indexes says where those are.
func (file *archiveJSON) withoutStacks(d *Decision, indexes map[string]int) decisionJSON {
	stored := decisionJSON{Decision: Decision{Role: d.Role, Input: d.Input}}
	for _, action := range d.Actions {
		stored.Stacks = append(stored.Stacks, intern(indexes, &file.Stacks, action.Stack))
		stored.Actions = append(stored.Actions, Action{Text: action.Text, Count: action.Count})
	}
	return stored
}

func (a *Archive) equals(other *Archive) bool {
	return maps.EqualFunc(a.runs, other.runs, recording.equals) && maps.EqualFunc(a.Failed, other.Failed, slices.Equal)
}

// intern returns the index of value in table, to which it is appended if it is new.
func intern[T any](indexes map[string]int, table *[]T, value T) int {
	key := fmt.Sprint(value)
	i, ok := indexes[key]
	if !ok {
		i = len(*table)
		indexes[key], *table = i, append(*table, value)
	}
	return i
}

// Read reads the archive at path.
func Read(path string) (*Archive, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, safefile.Bare(err))
	}
	defer f.Close()
	a, err := decode(f)
	if err != nil {
		return nil, fmt.Errorf("%s is damaged: %w", path, err)
	}
	return a, nil
}

func decode(compressed io.Reader) (*Archive, error) {
	r, err := gzip.NewReader(compressed)
	if err != nil {
		return nil, err
	}
	var file archiveJSON
	if err := json.NewDecoder(io.LimitReader(r, maxSize)).Decode(&file); err != nil {
		return nil, err
	}
	if file.Schema != Schema {
		return nil, fmt.Errorf("its format is %q, want %q", file.Schema, Schema)
	}
	errIndex := errors.New("it refers to something that it lacks")
	for _, d := range file.Decisions {
		for i, stack := range d.Stacks {
			if i >= len(d.Actions) || stack < 0 || stack >= len(file.Stacks) {
				return nil, errIndex
			}
			d.Actions[i].Stack = file.Stacks[stack]
		}
	}
	a := &Archive{Failed: file.Failed}
	for name, numbers := range file.Runs {
		var run recording
		for _, n := range numbers {
			switch {
			case n >= len(file.Decisions) || n < -maxSteps || len(run) > maxSteps:
				return nil, errIndex
			case n < 0:
				run = append(run, make(recording, -n)...)
			default:
				run = append(run, &file.Decisions[n].Decision)
			}
		}
		a.put(name, run)
	}
	return a, nil
}
