// Package node describes the nodes of a system under test: their image, command, ports, data
// directories and peers. The docker, local and program worlds all run this description.
//
// A [System] returns an [Image], and a [Container] for each node:
//
//	func (Store) Container(number int, peers []node.Peer) node.Container {
//		return node.Container{
//			Cmd:     []string{"--join", peers[0].Addr.String()},
//			Ports:   []int{8080},
//			DataDir: "/data",
//		}
//	}
//
// The package starts nothing, and imports no world.
package node
