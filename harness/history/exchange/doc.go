// Package exchange reads and writes histories in the formats of other tools: JSON lines, the EDN of
// Jepsen, Elle and Knossos, Jepsen's text logs, CSV and TSV, and the operations of Porcupine and of
// etcd's robustness tests. Input may be compressed with gzip or zstd.
//
// [Import] reads a history and detects its format from the content. An [Importer] has options, and can
// read a history that does not fit in memory. [Export] writes a history. docs/reference/formats.md lists
// the fields; this comment gives the detailed rules.
//
// # Events
//
// Process, type, function, value, key and order decide a verdict. If one of them is not understood, the
// result is an error with file and line. Other fields may have any form. Events of :nemesis become
// faults. Other events that belong to no client are skipped: those whose process is not a non-negative
// number and whose function is not an operation, and an info of such a process that invoked nothing.
//
// If the first event is a completion with a start time, every event is a whole operation, and the lines
// may have any order. An info needs no end time. A send has [offset value] as its value. A poll has its
// first offset as the value, and its records in a field mapped to output. In a file of completions
// without times, a transaction begins when the previous one of its process ends.
//
// # Values
//
// Values are compared structurally. Maps and sets are equal in any order, and lists equal vectors.
// Numbers are equal in any notation (255, 255N, 255.0M, 2.55e2, 0xff, 0377, 2r11111111, 510/2), and
// ##Inf, ##-Inf and ##NaN each equal themselves. Tags are part of a value, except #inst and #uuid.
// Unless all values are integers, reports and exports show each as a string, and collections in EDN.
//
// A write of an explicit nil is a delete, and a cas to nil is a conditional one. Arguments, results and
// unknown fields of ok operations that a history cannot hold are listed in [Importer.Ignored].
//
// A read of the wrong shape, such as a string from a counter, is a violation. Four patterns suggest a
// faulty recorder and are errors instead:
//
//   - 1 is written and "1" is read;
//   - every read of a register is a collection, and the first contains a written value;
//   - every read of a set is a map, and the first has elements as its keys or holds a list;
//   - every invocation has a pair as its value and no key, as Jepsen's independent keys do.
//
// A :read of a list or set is imported as read-all, as are the empty reads of the same key, unless single
// values are written to that key. On export, read-all becomes :read if all reads of its key are read-all
// and no single value is written there.
//
// A value that is a list of [:r k v], [:w k v] and [:append k v] is a transaction, whatever its :f. A key
// is a list if it is appended to, and a register if it is written. A read may omit its nil. A list read
// that returns a number, string or map is a garbage read; a set is rejected because it has no order.
//
// # Unknown fields
//
// These names are recognized in snake, kebab and camel case: timestamp, ts, datetime, unix, time_ms and
// similar for the time; start, begin, call and invoked_at for the invocation; end, finish, return and
// completed_at for the completion. Any other field is an error if it may be:
//
//   - the time (t, wall_clock, seq, any date, or a number in every event that never decreases within a
//     process and grows during an operation), unless a time, an index or an option gives the order;
//   - the result (output, result, or any field of reads or removals of which none has a value), unless
//     invocations have it too or other completions have values of the same type in it;
//   - a result that is false in an ok cas or acquire;
//   - a misspelling of a field that the event needs and lacks;
//   - the process (client, thread_id, pid), unless the event has one;
//   - the session, unless sessions and processes correspond one to one;
//   - the key (k, register, object), unless the event has one; id, name and path are also accepted if
//     they are constant or differ in every operation;
//   - part of the key (table, bucket, partition), unless the event has a key and no key occurs with two
//     values of the field; topic, queue and stream are accepted only if constant, in transactions.
//
// [Importer.Fields] maps or ignores fields. Several fields can form the key or the process. A field mapped
// to key extends an existing key; for any other role it replaces the field of that name. Transactions
// that differ in a mapped key share no registers. Nested fields are not examined. In a file that begins
// with assay's history line, assay's fields keep their meaning and keys are not split again, so a saved
// counterexample can be checked with the options of the original file.
//
// # Order and time
//
// In EDN and text, each event gets its own instant, in the order of :index or else of the lines. A :time
// is kept while it ascends. In JSON and tables, the times give the order. An index that occurs twice
// gives no order. If all times are equal, the lines give the order.
//
// A time is a number or an RFC 3339 date, optionally with a space for the T or without a zone. All times
// of a file have one form. A number has the unit that ends its field's name (_ns, _us, _ms, _s).
// Otherwise integers are nanoseconds; if any time has a fraction, all are seconds, or the largest
// smaller unit that keeps them below 146 years. Time bounds are not checked if that unit is uncertain.
//
// # Tables
//
// The separator is a comma, tab, semicolon or |. Titles above the header, empty rows, # comments and
// repeated headers are skipped. A cell is a JSON or EDN value, or else a string; 007 is a string. An
// empty cell, null, nil, NULL, None and \N are nil, as are NA, #N/A, NaN and - in values and times. A
// value or time that may contain a thousands separator (1,500; with semicolons also 1.500) is an error.
//
// # Queues
//
// A failed dequeue carries no information unless its error is :empty or :exhausted. It then counts as a
// drain for no-lost-element and is ignored by linearizable; without a model, an element that it shows to
// be lost is reported too.
//
// A drain becomes one dequeue per element and one that finds the queue empty. Their order is checked if
// they are a list, no other operation began or ended meanwhile, and the file is ordered by lines or
// :index. Otherwise they are concurrent, and are exported as one operation, dequeues. A drain of unknown
// outcome may have removed everything.
//
// # Porcupine
//
// The input is a JSON array or sequence of porcupine.Operation, in any order. A Return of -1, null or
// math.MaxInt64 is an unknown outcome. With a custom model, Input and Output are its types. The built-in
// models accept these forms, and reject other fields and writes that return more than an acknowledgement:
//
//	{Op, Key, Value}  Op is a name, or 0, 1, 2 for get, put, append
//	{Op, Value}       Op is true for get and false for put
//	{Op, Arg1, Arg2}  Op is 0, 1, 2 for read, write, cas
//
// The output of the first two is {Value} or the bare value, and an Error makes the outcome unknown. The
// output of the third is {Ok, Exists, Value, Unknown}. [Fields.Ignore] also applies to the fields of Input
// and Output.
//
// The input may instead consist of porcupine.Event, in the order in which they happened. Kind is false or
// "call", or true or "return". A call without a return of the same Id has an unknown outcome.
//
// # Export
//
// Only the binary format can hold invalid UTF-8 or a write of nil; the others reject them. The binary
// format records that a history is truncated but not why, JSON lines record both, and EDN neither. EDN
// also drops phases, the order of keys, and the nodes and evidence of faults. It orders simultaneous
// events so that the same operations overlap.
//
// # Encodings, ties and siblings
//
// Text input is UTF-8, or UTF-16 with a byte order mark. A truncated compressed file is an error. Operations of one
// process with equal times are in file order, unless the process has two in flight at once.
//
// A history with add and read-all is a set unless the model is list. One with write and read-all has siblings: a
// write replaces what its process last read from the key, and an add replaces nothing. A failed cas with seen or
// refused is always an observation; if failures may be spurious, seen counts only as a read, and "refused": "other"
// carries no information.
package exchange
