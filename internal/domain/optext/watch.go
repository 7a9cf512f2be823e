package optext

import (
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/etcdreport"
	"github.com/assay-chaos/assay/internal/domain/openmodel"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// watchForms describes an operation of the workload "watch", or a step of a watch in a report of etcd.
// It reports false for any other.
func watchForms(model, input, output string) (forms, bool) {
	in, out, ok := watchOp(model, input, output)
	if !ok {
		return forms{}, false
	}
	w := watchop.Describe(in, out)
	safe := func(s string) string { return textfmt.Clip(textfmt.Printable(s), 200) }
	noun := w.Past
	if out == nil {
		noun = w.Infinitive
	}
	return forms{safe(noun), safe(w.Past), safe(w.Infinitive), textfmt.Clip(safe(w.Brief), 16)}, true
}

func watchOp(model, input, output string) (in watchop.Input, out *watchop.Output, ok bool) {
	switch openmodel.Builtin(model) {
	case watchop.Model:
		in, out, err := watchop.Decode(input, output)
		return in, out, err == nil
	case etcdreport.Model:
		if in, out, err := etcdreport.Decode(input, output); err == nil && in.Type == etcdreport.TypeWatch && out != nil {
			return in.Watch, &out.Watch, true
		}
	}
	return in, nil, false
}
