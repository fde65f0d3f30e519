# Publishes a release for each tag such as v1.2.3: the archives, the container images and their checksums. If the
# repository's variable GYRE_IMAGE names an image in GitHub's container registry, the images are also pushed there.
name: release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

concurrency:
  group: release-${{ github.ref }}
  cancel-in-progress: false

jobs:
  packaging:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27" # its newest patch release, which some nested modules need
          check-latest: true
          cache: false
      - name: Allow the user namespaces that buildah and Gyre's sandbox need
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Use Gyre from another module
        run: .ci/module "$RUNNER_TEMP/module"
      - name: Move its module to another address
        run: .ci/try-move
      - name: Build and use a trial release
        run: .ci/try-release

  release:
    needs: packaging
    runs-on: ubuntu-24.04 # it has buildah and skopeo
    timeout-minutes: 60
    permissions:
      contents: write # the release
      packages: write # the images
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27" # its newest patch release, which go.mod does not name
          cache: false # a release contains nothing that another job has built
      - name: Allow the user namespaces that buildah and Gyre's sandbox need
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/release
      - name: Try the archive and the images
        run: |
          tar -xzf bin/release/*_linux_amd64.tar.gz -C "$RUNNER_TEMP" gyre
          .ci/installed "$RUNNER_TEMP/gyre"
          for image in bin/release/*_image*.tar; do
            buildah run --isolation chroot "$(buildah from --quiet "oci-archive:$image")" gyre version |
              grep -F "gyre $GITHUB_REF_NAME ("
          done
      - name: Push the images
        if: vars.GYRE_IMAGE != ''
        env:
          IMAGE: ${{ vars.GYRE_IMAGE }}
          TOKEN: ${{ github.token }}
        run: |
          skopeo login --username "$GITHUB_ACTOR" --password-stdin "${IMAGE%%/*}" <<<"$TOKEN"
          for variant in "" -go; do
            skopeo copy --all "oci-archive:bin/release/gyre_${GITHUB_REF_NAME#v}_image$variant.tar" \
              "docker://$IMAGE:$GITHUB_REF_NAME$variant"
          done
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          flags=(--verify-tag --generate-notes)
          [[ $GITHUB_REF_NAME != *-* ]] || flags+=(--prerelease)
          gh release create "$GITHUB_REF_NAME" "${flags[@]}" bin/release/{*.tar.gz,*.zip,*.tar,checksums.txt}
