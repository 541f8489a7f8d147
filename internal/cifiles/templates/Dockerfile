# The image of the jobs in simrun-night.yaml and simrun-change.yaml. It keeps Go and the source,
# because campaigns compile pages, and servers that they host.
FROM golang:@GO@
WORKDIR /src
COPY . .
RUN sh ci/simrun.sh build
