package workloads

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// transactional are the built-in workloads that need transactions.
var transactional = durable([]Workload{
	isolated("txn-append", "transactions that append to and read lists", TxnAppend, checkers.StrictSerializable),
	isolated("txn-wr", "transactions that write and read registers", TxnWR, checkers.StrictSerializable),
	isolated("txn-mixed", "transactions on both lists and registers", TxnMixed, checkers.StrictSerializable),
	{Name: "txn-bank", Doc: "transactions that transfer money or read all accounts", NeedsTxn: true,
		Kinds: []history.F{history.ReadAll, history.Transfer}, Model: checkers.ModelBank, Judge: judgeBank,
		Claims: []checkers.Claim{checkers.Recovers, checkers.Conserved}, Also: []checkers.Claim{checkers.Linearizable},
		Make: func(o Options) Layered { return TxnBank(BankOptions{RegisterOptions: o.RegisterOptions}) }},
	isolated("long-fork", "transactions that append to one list or read two", LongFork, checkers.SnapshotIsolation),
	isolated("write-skew", "transactions that read two lists and append to one", WriteSkew, checkers.Serializable),
})

// isolated returns a workload that is judged by an isolation level, and can be by all others.
func isolated(name, doc string, make func(RegisterOptions) harness.Workload, level checkers.Claim) Workload {
	levels := checkers.ClaimsWhere(func(d checkers.Definition) bool { return checkers.IsLevel(d.Claim) })
	return Workload{
		Name: name, Doc: doc, NeedsTxn: true, Kinds: []history.F{history.Transact}, Judge: model(checkers.ModelTxn),
		Model: checkers.ModelTxn, Claims: []checkers.Claim{level, checkers.Recovers}, Also: append(levels, checkers.Converges),
		Make: func(o Options) Layered { return Layered{Workload: make(o.RegisterOptions)} },
	}
}

// maxMops is how many micro-operations a random transaction has at most.
const maxMops = 4

// TxnAppend runs transactions of one to four reads of lists and appends to them, on clients
// that are a [harness.Transactor] or a [harness.Beginner]. Elements are unique, so a read
// tells the order of all versions before it (Kingsbury and Alvaro: Elle, VLDB 2020).
//
// Here and in the other workloads of transactions at least two keys are in use at a time,
// OpsPerKey counts transactions, and there are no deletes.
func TxnAppend(o RegisterOptions) harness.Workload {
	return transactions("txn-append", o, random(func(int32) datatype { return onList }))
}

// TxnWR is [TxnAppend] with reads and writes of registers. It asks less of a store, and shows
// less: a write leaves no trace of the value before it.
func TxnWR(o RegisterOptions) harness.Workload {
	return transactions("txn-wr", o, random(func(int32) datatype { return onRegister }))
}

// TxnMixed is [TxnAppend] on the even keys and [TxnWR] on the odd ones. A write-once key can be of
// either type.
func TxnMixed(o RegisterOptions) harness.Workload {
	return transactions("txn-mixed", o, random(func(key int32) datatype { return [...]datatype{onList, onRegister}[key%2] }))
}

// LongFork runs transactions that append to one list, and others that read two. Parallel
// snapshot isolation lets two readers see two appends in opposite orders; snapshot isolation
// does not.
func LongFork(o RegisterOptions) harness.Workload {
	return transactions("long-fork", o, func(g *txns, r *gen.Rand) history.Txn {
		x, y := g.pair(r)
		if r.Float64() < g.o.ReadFraction {
			return history.Txn{g.read(onList, x), g.read(onList, y)}
		}
		return history.Txn{g.write(onList, g.orOnce(x))}
	})
}

// WriteSkew runs transactions that read two lists and append to one of them. Snapshot
// isolation lets two commit of which neither saw the other; serializability does not.
func WriteSkew(o RegisterOptions) harness.Workload {
	return transactions("write-skew", o, func(g *txns, r *gen.Rand) history.Txn {
		x, y := g.pair(r)
		return history.Txn{g.read(onList, x), g.read(onList, y), g.write(onList, g.orOnce(x))}
	})
}

// datatype is how a key is read and written.
type datatype struct{ read, write history.F }

var (
	onList     = datatype{history.ReadAll, history.Append}
	onRegister = datatype{history.Read, history.Write}
)

// shape draws a transaction.
type shape func(*txns, *gen.Rand) history.Txn

func random(typeOf func(key int32) datatype) shape {
	return func(g *txns, r *gen.Rand) history.Txn {
		txn := make(history.Txn, 1+r.IntN(maxMops))
		for i := range txn {
			if key := g.key(r); r.Float64() < g.o.ReadFraction {
				txn[i] = g.read(typeOf(key), key)
			} else {
				txn[i] = g.write(typeOf(key), g.orOnce(key))
			}
		}
		return txn
	}
}

func transactions(name string, o RegisterOptions, draw shape) harness.Workload {
	o.setDefaults()
	o.Keys, o.Window = max(o.Keys, 2), max(o.Window, 2)
	return harness.Workload{Name: name, Keys: o.WriteOnce.names("k", o.Keys), Generator: gen.Rate(o.Rate, &txns{register: register{o: &o}, draw: draw})}
}

// txns is the generator. Its keys and values are those of register.
type txns struct {
	register
	draw   shape
	chance gen.Rand // selects the write-once keys of the transaction that is being drawn
}

// Next implements [gen.Generator].
func (g *txns) Next(c gen.Context) (gen.Op, gen.State, gen.Generator) {
	n := c.Idle.Count()
	if n == 0 {
		return gen.Op{}, gen.Pending, g
	}
	r, next := c.Rand(0), *g
	next.chance = c.Rand(streamOnce)
	txn := g.draw(&next, &r)
	next.invoked++
	return gen.Op{F: history.Transact, Key: txn[0].Key, Input: txn, Worker: c.Idle.Nth(r.IntN(n)), Time: c.Time}, gen.Ready, &next
}

// Update implements [gen.Generator].
func (g *txns) Update(gen.Context, gen.Completion) gen.Generator { return g }

func (g *txns) read(d datatype, key int32) history.Mop {
	return history.Mop{F: d.read, Key: key, Value: history.Nil}
}

// orOnce returns the key for a write: the given one, or the next write-once key.
func (g *txns) orOnce(key int32) int32 { return g.target(key, &g.chance) }

func (g *txns) write(d datatype, key int32) history.Mop {
	g.written++
	return history.Mop{F: d.write, Key: key, Value: g.written}
}

// pair draws two different keys.
func (g *txns) pair(r *gen.Rand) (x, y int32) {
	if x, y = g.key(r), g.key(r); x == y {
		y = (x + 1) % int32(g.o.Keys)
	}
	return x, y
}
