# The runner of ClusterFuzzLite is Ubuntu 20.04: what is built here must not need a newer C library.
FROM golang:1.27 AS go

FROM ubuntu:20.04
ARG DEBIAN_FRONTEND=noninteractive
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates clang git zip && rm -rf /var/lib/apt/lists/*
COPY --from=go /usr/local/go /usr/local/go
ENV PATH=/usr/local/go/bin:$PATH SRC=/src OUT=/out CC=clang CXX=clang++ GOTOOLCHAIN=local GOFLAGS=-buildvcs=false
COPY . $SRC/gyre
COPY .clusterfuzzlite/compile /usr/local/bin/compile
WORKDIR $SRC/gyre
RUN mkdir -p $OUT && go mod download
