// Package deploy embeds the workflows that gyre init writes, so that an installed gyre command needs no clone of the
// repository.
package deploy

import _ "embed"

// GitHubWorkflow is the workflow that runs gyre test in GitHub Actions.
//
//go:embed gyre-test-github.yml
var GitHubWorkflow string

// GitLabPipeline is the job that runs gyre test in GitLab CI.
//
//go:embed gyre-test-gitlab.yml
var GitLabPipeline string
