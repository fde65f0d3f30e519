package programs

import (
	"os"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/sandbox"
)

// buildControlPlane builds the control plane of Kubernetes if the plan needs it and the cache lacks it. A command that
// has started again in the sandbox has done that already.
func buildControlPlane(p *scenario.Plan) error {
	if sandbox.Inside() || !p.HasCluster() {
		return nil
	}
	if err := sandbox.Supported(); err != nil {
		return err
	}
	return p.BuildControlPlane(&cli.Output{To: os.Stderr})
}

// buildControlPlaneFor builds the control plane of Kubernetes if one of the saved findings in files needs it. It skips
// files that cannot be read, because replaying them reports the error.
func buildControlPlaneFor(files []string) error {
	for _, path := range files {
		saved, err := finding.Read(path)
		if err != nil {
			continue
		}
		if p, err := scenario.Parse(path, saved.Body); err == nil && p.HasCluster() {
			return buildControlPlane(p)
		}
	}
	return nil
}
