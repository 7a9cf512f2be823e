package verdict

import "github.com/assay-chaos/assay/internal/base/textfmt"

// The models of data structures. The first four are containers: a removal that is ok with
// history.Nil found the container empty.
const (
	ModelQueue         = "queue"          // enqueue, and dequeue, which takes the oldest element
	ModelStack         = "stack"          // push, and pop, which takes the newest element
	ModelPriorityQueue = "priority-queue" // enqueue, and dequeue, which takes the least element
	ModelMultiset      = "multiset"       // enqueue, and dequeue, which takes any element
	ModelLog           = "log"            // send, which returns an offset above all others, and poll from an offset
	ModelUniqueIDs     = "unique-ids"     // generate, which never returns an identifier twice
	ModelSemaphore     = "semaphore"      // acquire and release of one of Options.Permits
	ModelMaxRegister   = "max-register"   // raise, and read, which sees the greatest value so far
)

// The models of eventually consistent counters: add, and read, which may lag. They have no sequential
// specification, and their claim is [EventuallyCounted].
const (
	ModelGCounter  = "g-counter"  // only grows
	ModelPNCounter = "pn-counter" // additions may be negative
)

// EventualCounters lists the models of eventually consistent counters.
func EventualCounters() []string { return []string{ModelGCounter, ModelPNCounter} }

// Containers lists the models whose elements are inserted and removed.
func Containers() []string {
	return []string{ModelQueue, ModelStack, ModelPriorityQueue, ModelMultiset}
}

// Structures lists the models of data structures.
func Structures() []string {
	return append(Containers(), ModelLog, ModelUniqueIDs, ModelSemaphore, ModelMaxRegister)
}

// Capacity returns how many permits a semaphore has.
func (o Options) Capacity() int { return max(1, o.Permits) }

// Rule returns the model's invariant in a sentence, for [Result.Rule].
func (o Options) Rule() string {
	return map[string]string{
		ModelQueue:         "a queue returns each element once, oldest first",
		ModelStack:         "a stack returns each element once, newest first",
		ModelPriorityQueue: "a priority queue returns each element once, smallest first",
		ModelMultiset:      "a multiset returns each element once, and nothing only when it is empty",
		ModelLog:           "a log gives each send a higher offset, and a poll skips no record",
		ModelUniqueIDs:     "no identifier is generated twice",
		ModelSemaphore:     "the semaphore has " + textfmt.Plural(o.Capacity(), "permit") + ", and the earlier operations that are not shown cancel out",
		ModelMaxRegister:   "a max-register holds the greatest value that it was raised to",
	}[o.Model]
}
