package docker

import (
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
)

// System is [node.System].
type System = node.System

// ImageSet is [node.ImageSet].
type ImageSet = node.ImageSet

// HealthChecker is [node.HealthChecker].
type HealthChecker = node.HealthChecker

// JobSystem is [node.JobSystem].
type JobSystem = node.JobSystem

// Job is [node.Job].
type Job = node.Job

// Peer is [node.Peer].
type Peer = node.Peer

// Image is [node.Image].
type Image = node.Image

// File is [node.File].
type File = node.File

// Container is [node.Container].
type Container = node.Container

// Stage is [node.Stage].
type Stage = node.Stage

// Variant is [node.Variant].
type Variant = node.Variant

// Mount is [node.Mount].
type Mount = node.Mount

// Ulimit is [node.Ulimit].
type Ulimit = node.Ulimit

// Override is [node.Override].
type Override = node.Override

// NoPort is [node.NoPort].
const NoPort = node.NoPort

// Started is [node.Started].
const Started = node.Started

// Healthy is [node.Healthy].
const Healthy = node.Healthy

// ErrNoEngine is [node.ErrNoEngine].
var ErrNoEngine = node.ErrNoEngine

// ErrNoNamespaces is [node.ErrNoNamespaces].
var ErrNoNamespaces = node.ErrNoNamespaces

// ValidateCluster is [node.ValidateCluster].
func ValidateCluster(nodes []Container, initial int) error {
	return node.ValidateCluster(nodes, initial)
}

// NumberedName is [node.NumberedName].
func NumberedName(nodes []Container, number int) string { return node.NumberedName(nodes, number) }

// NeedsFaultyDisks is [node.NeedsFaultyDisks].
func NeedsFaultyDisks(c harness.Capability) bool { return node.NeedsFaultyDisks(c) }

// Requirement is [node.Requirement].
func Requirement(c harness.Capability) string { return node.Requirement(c) }

// DiskMechanism is [node.DiskMechanism].
type DiskMechanism = node.DiskMechanism

// FUSE is [node.FUSE].
const FUSE = node.FUSE

// Ext4 is [node.Ext4].
const Ext4 = node.Ext4

// UndoLog is [node.UndoLog].
const UndoLog = node.UndoLog
