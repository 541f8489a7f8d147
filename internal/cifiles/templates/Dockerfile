# The image of the jobs in simrun-night.yaml and simrun-change.yaml. It keeps Go and the source, because
# each campaign checks that its servers and pages are compiled. Its caches have them, and all their modules.
FROM golang:@GO@
# Each user may write to /go.
ENV HOME=/go
COPY --chown=65532:65532 . /src
WORKDIR /src
USER 65532:65532
RUN sh ci/simrun.sh build
ENV GOPROXY=off
