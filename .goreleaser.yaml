# The archives of a release. .ci/release runs GoReleaser with this file, and adds the container images.
version: 2
project_name: gyre
dist: bin/release

builds:
  - main: ./cmd/gyre
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -buildvcs=true] # gyre version prints the tag and the commit that Go records
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64, windows_amd64]

archives:
  - formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    files: [LICENSE, README.md]

checksum:
  name_template: checksums.txt

snapshot:
  version_template: "snapshot-{{ .ShortCommit }}"

changelog:
  disable: true

# .github/workflows/release.yml publishes the files, once the images have been built and tried as well.
release:
  disable: true
