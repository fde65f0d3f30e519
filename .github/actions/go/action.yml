# actions/setup-go has one cache for all jobs, and the first job to finish fills it. That is usually a small one, so
# the others would start cold. This action gives each job a cache of its own, and renews it every week.
name: Go with a cache for this job
description: Installs Go, and restores and saves what this job builds and downloads.

inputs:
  part:
    description: Tells apart the jobs of a matrix that build different things
    default: ""

runs:
  using: composite
  steps:
    - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
      with:
        go-version: "1.27" # its newest patch release, which some nested modules need
        check-latest: true
        cache: false
    - id: go
      name: Name the cache
      shell: bash
      env:
        JOB: ${{ github.workflow }}-${{ github.job }}-${{ inputs.part }}
      run: |
        {
          echo "prefix=go-$JOB-$(go env GOOS)-$(go env GOARCH)-$(go env GOVERSION)-"
          echo "week=$(date -u +%G-%V)"
          echo "build=$(go env GOCACHE)"
          echo "modules=$(go env GOMODCACHE)"
        } >>"$GITHUB_OUTPUT"
    - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
      with:
        # The last three have the control plane of Kubernetes, the tools of .ci/lib.sh, and the linter's results.
        path: |
          ${{ steps.go.outputs.build }}
          ${{ steps.go.outputs.modules }}
          ~/.cache/gyre
          ~/.cache/gyre-tools
          ~/.cache/golangci-lint
        key: ${{ steps.go.outputs.prefix }}${{ steps.go.outputs.week }}
        restore-keys: ${{ steps.go.outputs.prefix }}
