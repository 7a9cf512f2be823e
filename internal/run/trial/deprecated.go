package trial

//lint:file-ignore SA1019 Deprecated names are defined in terms of each other.

import (
	"reflect"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results"
)

// overlaid returns record with the fields that are set in [Options.Describe].
func overlaid(record, describe results.Test) results.Test {
	describe = describe.Synced()
	to, from := reflect.ValueOf(&record).Elem(), reflect.ValueOf(describe)
	for _, f := range reflect.VisibleFields(to.Type()) {
		if v := from.FieldByIndex(f.Index); f.IsExported() && !f.Anonymous && !v.IsZero() {
			to.FieldByIndex(f.Index).Set(v)
		}
	}
	return record.Synced()
}

// recordCuts sets the deprecated field Cuts of a record.
func recordCuts(record *results.Test, faults []harness.Episode) {
	record.Cuts = nil
	for _, e := range faults {
		if f, ok := e.Fault.(interface{ Partition() *history.Partition }); ok && f.Partition() != nil {
			record.Cuts = append(record.Cuts, results.Cut{Detail: e.Fault.String(), Links: f.Partition().Links})
		}
	}
}
