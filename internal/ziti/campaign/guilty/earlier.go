package guilty

import (
	"context"
	"os"
	"path"
	"path/filepath"

	"gyre/internal/gitbase"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
)

// baseVariable names the revision that has the earlier model. The value none means that there is no such revision.
const baseVariable = "GYRE_BASE"

// OpenEarlier returns the earlier model, with which a search compares its known violations. That is the model at the
// merge base of HEAD and ref or, if ref is empty, the one that was last accepted. It returns nil if the checkout has
// the same model, or no history. The caller must call done.
func OpenEarlier(ctx context.Context, ref string) (earlier judge.Base, done func()) {
	done = func() {}
	if ref == "" {
		ref = os.Getenv(baseVariable)
	}
	root, err := checkout.Root()
	if err != nil || ref == "none" || ref == "" && checkout.IsAccepted(root) {
		return nil, done
	}
	var revision *gitbase.Base
	if ref != "" {
		revision, err = gitbase.Find(ctx, ref)
	} else if revision, err = lastAccepted(ctx, root); err != nil {
		// A shallow clone can still compare the edits that are not committed.
		if revision, err = gitbase.LastCommit(ctx, root); err != nil {
			return nil, done
		}
	}
	var base *Base
	if err == nil {
		base, err = OpenBase(ctx, revision)
	}
	switch {
	case err != nil: // That matters only once a violation has to be compared.
		return func(model.Algorithm) compare.Side { return compare.Failing(err) }, done
	case len(base.Files) == 0:
		return nil, done
	}
	return base.Side, base.Close
}

// IsUnedited reports whether b is the baseline of the checkout, and the model is the one that .ci/update has last
// checked against that. Its fixed scenarios would then only repeat that check. b may be nil.
func IsUnedited(b *baseline.Baseline) bool {
	root, err := checkout.Root()
	if err != nil || b == nil || os.Getenv(baseVariable) != "" || !checkout.IsAccepted(root) {
		return false
	}
	given, givenErr := os.Stat(b.Path)
	own, ownErr := os.Stat(filepath.Join(root, corpus.Dir, baseline.FileName))
	return givenErr == nil && ownErr == nil && os.SameFile(given, own)
}

// lastAccepted returns the last commit that has accepted a change of the model, or recorded the baseline.
func lastAccepted(ctx context.Context, root string) (*gitbase.Base, error) {
	return gitbase.LastCommit(ctx, root, checkout.AcceptedFile, path.Join(corpus.Dir, baseline.FileName))
}
