package programs

import (
	"context"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/sandbox"
)

// buildRequestClient builds the client for files of requests if the plan needs it and the cache lacks it. A command
// that has started again in the sandbox has done that already.
func buildRequestClient(p *scenario.Plan) error {
	if sandbox.Inside() || !p.HasRequests() {
		return nil
	}
	if err := sandbox.Supported(); err != nil {
		return err
	}
	return p.BuildRequestClient()
}

// buildRequestClientFor is buildRequestClient for saved findings. It skips files that cannot be read, because replaying
// them reports the error.
func buildRequestClientFor(files []string) error {
	for _, path := range files {
		saved, err := finding.Read(path)
		if err != nil {
			continue
		}
		if p, err := scenario.Parse(path, saved.Body); err == nil && p.HasRequests() {
			return buildRequestClient(p)
		}
	}
	return nil
}

// dryRun checks that the files of requests of a scenario fit its service. A saved finding has passed that check.
func dryRun(ctx context.Context, p *scenario.Plan) (program.Draft, error) {
	if !p.NeedsDryRun() || p.IsFinding() {
		return program.Draft{}, nil
	}
	if err := sandbox.Enter(); err != nil {
		return program.Draft{}, cli.Exit(cli.BadUsage, err)
	}
	draft, err := program.DryRun(ctx, p)
	if err != nil {
		return draft, command.ClassifyRunError(err)
	}
	return draft, nil
}
