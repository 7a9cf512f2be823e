package grpc

import "errors"

func (d Driver) compiled() (Driver, error) {
	if len(d.Protos) > 0 {
		return d, errors.New("the clients in the simulator cannot read .proto files: embed Descriptors instead")
	}
	return d, nil
}
