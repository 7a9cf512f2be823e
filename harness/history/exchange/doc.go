// Package exchange reads and writes histories in the formats of other tools: JSON lines, the EDN of
// Jepsen, Elle and Knossos, Jepsen's text logs, CSV and TSV, and the operations of Porcupine and of
// etcd's robustness tests. Input may be compressed with gzip or zstd.
//
// [Import] reads a history and detects its format from the content. An [Importer] has options, and can
// read a history that does not fit in memory. [Export] writes a history. docs/reference/formats.md lists
// the fields, and docs/development/importing.md gives the detailed rules.
//
// # Values
//
// A recorder is taken to be faulty if 1 is written and "1" is read, if every read of a register is a collection with a
// written value, if every read of a set is a map, or if every invocation has a pair as its value and no key.
//
// The elements of a drain are ordered if they are a list, no other operation began or ended meanwhile, and the file is
// ordered by lines or :index. Otherwise they are concurrent, and are exported as one operation, dequeues.
//
// # Unknown fields
//
// Snake, kebab and camel case are equivalent. timestamp, ts, datetime, unix and time_ms name the time; start, begin,
// call and invoked_at the invocation; and end, finish, return and completed_at the completion. Any other field is an
// error if it may be:
//
//   - the time (t, wall_clock, seq, a date, or a number that grows within each process), unless the order is given;
//   - the result (output, result, or any field of reads of which none has a value), unless invocations have it too;
//   - a result that is false in an ok cas or acquire, or a misspelling of a field that the event needs and lacks;
//   - the process (client, thread_id, pid) or the key (k, register, object), unless the event has one;
//   - the session, unless sessions and processes correspond one to one;
//   - a part of the key (table, bucket, partition, topic), unless it cannot distinguish the uses of a key.
//
// The unit of times is uncertain if they have fractions, or if typical operations would take less than 0.1 ms. The
// limit is 1 ms if the history would last less than a second, or if the field is not called time.
package exchange
