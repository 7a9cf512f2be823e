# Build the program first: CGO_ENABLED=0 GOOS=linux go build -o assay ./cmd/assay
# This is enough for the world sim. The world program needs Go and your sources too.
FROM scratch
COPY assay /assay
ENTRYPOINT ["/assay"]
