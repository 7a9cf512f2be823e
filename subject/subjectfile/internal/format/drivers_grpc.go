//go:build !wasip1 || assay_grpc

package format

import "github.com/assay-chaos/assay/harness/driver/grpc"

// grpcDriver is only in the clients' program of subjects that use it, because its libraries are large.
type grpcDriver struct {
	// A key-value store with a gRPC API.
	GRPC *grpc.Driver `yaml:"grpc" json:",omitempty"`
}
