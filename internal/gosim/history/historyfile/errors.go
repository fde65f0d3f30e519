package historyfile

import (
	"errors"
	"fmt"
	"slices"

	"gyre/internal/cli"
)

// entryErrors collects what is wrong with the entries of a file. One mistake in the program that has written the file
// recurs in many entries, so equal errors are reported once, at their first place.
type entryErrors []entryError

type entryError struct {
	place   string
	err     error
	repeats int
}

func (all *entryErrors) add(place string, err error) {
	if i := slices.IndexFunc(*all, func(e entryError) bool { return e.err.Error() == err.Error() }); i >= 0 {
		(*all)[i].repeats++
		return
	}
	*all = append(*all, entryError{place: place, err: err})
}

// isFull reports whether no further error is wanted.
func (all entryErrors) isFull() bool { return len(all) >= maxErrors }

// join returns an error with one line for each different error, or nil if there is none.
func (all entryErrors) join() error {
	var errs []error
	for _, e := range all {
		others := ""
		if e.repeats > 0 {
			others = " (and at " + cli.Plural(e.repeats, "later place") + ")"
		}
		errs = append(errs, fmt.Errorf("%s: %w%s", e.place, e.err, others))
	}
	if all.isFull() {
		errs = append(errs, errors.New("too many errors"))
	}
	return errors.Join(errs...)
}
