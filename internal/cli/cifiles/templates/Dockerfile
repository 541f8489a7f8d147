# syntax=docker/dockerfile:1
# The image of the jobs in simrun-night.yaml and simrun-change.yaml.
# For private modules, build it with --secret id=SIMRUN_GIT_LOGIN. For SIMRUN_REMOTE, add rclone to it.
FROM golang:@GO@ AS build
# Each user may write to /go.
ENV HOME=/go
COPY --chown=65532:65532 . /src
WORKDIR /src
# The step install may need root.
RUN HOME=/root GOPATH=/root/go sh ci/simrun.sh install
ENV SIMRUN_INSTALLED=true
USER 65532:65532
RUN --mount=type=secret,id=SIMRUN_GIT_LOGIN,env=SIMRUN_GIT_LOGIN \
@WITH_GO@    sh ci/simrun.sh build
@WITH_GO@# The image keeps Go, its caches and the source, because campaigns compile the program of their pages.
@WITH_GO@ENV GOPROXY=off
@WITHOUT_GO@    --mount=type=cache,target=/cache,uid=65532,gid=65532 \
@WITHOUT_GO@    GOMODCACHE=/cache/mod GOCACHE=/cache/build sh ci/simrun.sh build
@WITHOUT_GO@RUN mkdir "$HOME/worker" && touch @FOLDER@known.toml && \
@WITHOUT_GO@    cp -R --parents ci/simrun* @FOLDER@known.toml @FOLDER@simrun-ci/bundle.tar.gz @FOLDER@simrun-ci/replayed.txt "$HOME/worker"
@WITHOUT_GO@
@WITHOUT_GO@# The workers need neither Go nor the source.
@WITHOUT_GO@FROM debian:stable-slim
@WITHOUT_GO@ENV HOME=/tmp
@WITHOUT_GO@COPY --from=build --chown=65532:65532 /go/worker /src
@WITHOUT_GO@WORKDIR /src
@WITHOUT_GO@USER 65532:65532
