// Package exchange reads and writes histories in the formats of other tools: JSON lines, the EDN of
// Jepsen, Elle and Knossos, Jepsen's text logs, CSV and TSV, and the operations of Porcupine and of
// etcd's robustness tests. Input may be compressed with gzip or zstd.
//
// [Import] reads a history and detects its format from the content. An [Importer] has options, and can
// read a history that does not fit in memory. [Export] writes a history. docs/reference/formats.md lists
// the fields, and docs/reference/importing.md gives the detailed rules.
package exchange
