package node_test

import (
	"fmt"

	"github.com/assay-chaos/assay/harness/node"
)

func ExampleContainer_Validate() {
	c := node.Container{
		Ports:   []int{2379},
		DataDir: "/data",
		Mounts:  []node.Mount{{Source: "/srv/wal", Target: "/data/wal"}},
	}
	fmt.Println(c.Validate())
	// Output: Mounts[0] is inside DataDir, where disk faults would miss it: use a different target
}
