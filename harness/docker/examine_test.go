package docker

import (
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/network"
	"github.com/stretchr/testify/require"
)

func TestPodmanGetsNoAdviceAboutStaticAddresses(t *testing.T) {
	static := container.InspectResponse{
		ContainerJSONBase: &container.ContainerJSONBase{Name: "/db"},
		NetworkSettings: &container.NetworkSettings{
			Networks: map[string]*network.EndpointSettings{"own": {IPAddress: "10.89.0.9"}},
		},
	}
	err := checkStatic([]container.InspectResponse{static}, []string{"own"})
	require.ErrorContains(t, err, "let assay start the nodes")
	require.NotContains(t, err.Error(), "static")
}
