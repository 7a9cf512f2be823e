//go:build wasip1 && !assay_grpc

package format

type grpcDriver struct{}
