# An image that runs campaigns: docker build -f deploy/Dockerfile -t gyre .
#
# .ci/release replaces the stage "build" with the binary of an archive. The other stages have no RUN, so that they can be
# built for any architecture without emulation.
ARG GO_IMAGE=golang:1.27
ARG BASE_IMAGE=debian:stable-slim

FROM $GO_IMAGE AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 go build -o /gyre ./cmd/gyre

# The base of an image with your own programs or tests: docker build -f deploy/Dockerfile --target go -t gyre:go .
#
#   FROM gyre:go
#   COPY --chown=65532:65532 . .
#   RUN go mod download && gyre build -o kv .
FROM $GO_IMAGE AS go
COPY --from=build /gyre /usr/local/bin/gyre
COPY deploy/campaign /gyre/deploy/campaign
ENV HOME=/cache GOPATH=/cache/go
USER 65532:65532
# WORKDIR creates these directories, and gives them to that user.
WORKDIR /cache
WORKDIR /src
ENTRYPOINT ["/gyre/deploy/campaign"]

FROM $BASE_IMAGE AS model
COPY --from=build /gyre /usr/local/bin/gyre
COPY .ci/campaign /gyre/.ci/campaign
COPY deploy/campaign /gyre/deploy/campaign
COPY corpus /gyre/corpus
ENV GYRE=/usr/local/bin/gyre
WORKDIR /gyre
USER 65532:65532
ENTRYPOINT ["/gyre/.ci/campaign"]
