package replay

import (
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/report/fuzzreport"
)

// Buckets reads the saved failures in dirs, the directories given with --known. It maps each bucket (kind of
// failure) to the path of one file of that kind.
func Buckets(dirs []string) (map[verdict.Bucket]string, error) {
	paths, err := corpus.Find(dirs)
	if err != nil {
		return nil, cli.Usage("--known: %w", err)
	}
	known := map[verdict.Bucket]string{}
	for _, path := range paths {
		e, err := corpus.Read(path)
		if err != nil {
			return nil, cli.Usage("--known: %w", err)
		}
		known[e.Bucket()] = path
	}
	return known, nil
}

// AsFinding reclassifies a file that still violates its property: as Known if known has its bucket, and as New
// otherwise.
func (r *File) AsFinding(known map[verdict.Bucket]string) {
	if r.Status != AsRecorded && r.Status != Drifted {
		return
	}
	r.Status = New
	if file, ok := known[r.bucket()]; ok {
		r.Status = Known
		r.addText("%s has it", file)
	}
}

func (r *File) bucket() verdict.Bucket {
	return verdict.Bucket{Property: r.Property, Rung: r.Rung, Class: r.Class, Algorithm: r.Algorithm}
}

// Case converts the result to a case for the CI reports.
func (r *File) Case() ci.Case {
	c := ci.Case{File: r.File, First: 1, More: r.Text, Repeat: r.Replay, Wall: r.wall}
	if r.entry != nil && r.entry.Plan != nil {
		fuzzreport.FillCase(&c, r.entry, r.diagram)
	}
	c.Bucket, c.Seed = r.bucket(), r.Seed
	switch r.Status {
	case AsRecorded, Updated:
		c.Status = ci.Recorded
	case New:
		c.Status = ci.New
	case Known:
		c.Status = ci.Known
	case Faulty, Unreadable, Unwritten, Unknown:
		c.Status, c.Detail = ci.Bad, r.Status
	default:
		c.Status, c.Detail = ci.Changed, r.Status
	}
	if c.Text == "" {
		c.Text = strings.Join(r.Text, " ")
	}
	return c
}
