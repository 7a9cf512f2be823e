package verdict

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
