# An image of the command assay, which includes the reference store:
#
#   docker build -t assay .
#   docker run -p 127.0.0.1:7801:7801 assay node --listen-client :7801
FROM golang:1.27 AS build
ENV CGO_ENABLED=0
WORKDIR /src
COPY . .
RUN ["go", "build", "-buildvcs=false", "-o", "/assay", "./cmd/assay"]

FROM scratch
COPY --from=build /assay /usr/local/bin/assay
# WORKDIR creates the directory.
WORKDIR /tmp
ENV HOME=/tmp
WORKDIR /work
EXPOSE 7800 7801
ENTRYPOINT ["/usr/local/bin/assay"]
