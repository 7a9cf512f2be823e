# The image of a release. The build context has the binary at PLATFORM/assay, as goreleaser
# arranges it. See doc.go.
FROM scratch
ARG TARGETPLATFORM
COPY ${TARGETPLATFORM}/assay /usr/local/bin/assay
# WORKDIR creates the directory.
WORKDIR /tmp
ENV HOME=/tmp
WORKDIR /work
ENTRYPOINT ["/usr/local/bin/assay"]
