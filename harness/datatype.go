package harness

import (
	"cmp"
	"context"
)

// DataType is the kind of object that a key holds. It distinguishes operations that share a
// function, such as history.Add on a set, a list and a counter. Histories do not store it.
type DataType string

// The data types of the built-in workloads. Each has the name of the model that checks it.
const (
	TypeRegister      DataType = "register"
	TypeCounter       DataType = "counter"
	TypeSet           DataType = "set"
	TypeList          DataType = "list"
	TypeQueue         DataType = "queue"
	TypeStack         DataType = "stack"
	TypePriorityQueue DataType = "priority-queue"
	TypeMultiset      DataType = "multiset"
	TypeLog           DataType = "log"
	TypeUniqueIDs     DataType = "unique-ids"
	TypeSemaphore     DataType = "semaphore"
	TypeMaxRegister   DataType = "max-register"
)

type dataTypeKey struct{}

// DataTypeOf returns the data type of the operation that ctx belongs to, by default [TypeRegister].
// In a transaction, the function of each [Mop] determines its type instead.
func DataTypeOf(ctx context.Context) DataType {
	t, _ := ctx.Value(dataTypeKey{}).(DataType)
	return cmp.Or(t, TypeRegister)
}

// WithDataType returns the context for an operation on a data type, or ctx if t is empty. The runner
// applies it to every operation and final read, with [Workload.Type].
func WithDataType(ctx context.Context, t DataType) context.Context {
	if t == "" {
		return ctx
	}
	return withValue(ctx, dataTypeKey{}, t)
}

func withValue(ctx context.Context, key, value any) context.Context {
	// A simulator would have to poll a context of the standard library, which changes the schedule.
	if simulated, ok := ctx.(interface {
		WithValue(key, value any) context.Context
	}); ok {
		return simulated.WithValue(key, value)
	}
	return context.WithValue(ctx, key, value)
}
