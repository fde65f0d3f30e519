package fuzz

import (
	"errors"
	"strings"

	"gyre/internal/ziti/campaign/corpus"
)

// saveUnnamed saves the first known violation of its kind that has no name, unless a corpus has one. It may be a bug of
// OpenZiti that nobody has documented. The file is a recording, and excuses nothing.
func (s *subject) saveUnnamed(l listed, f *Finding) {
	c, cause := s.config, l.Cause()
	if _, isTried := s.unnamed[cause]; isTried || l.match.File != "" || c.Corpus == "" {
		return
	}
	// Without an origin, a resumed campaign does not take the file for one of its findings.
	e, err := f.witness.Finding(f.Bucket, "a campaign, seed "+f.Seed.String()+", known without a name")
	if err == nil {
		corpus.SetCause(e, cause)
		name := strings.TrimSuffix(e.FileName("unnamed", 1), corpus.Extension)
		s.unnamed[cause], _, err = corpus.Add(c.Corpus, name, e)
	}
	s.unsaved, s.err = s.unsaved || err != nil, errors.Join(s.err, err)
}
