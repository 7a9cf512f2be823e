package etcdreport

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/watchop"
)

// Describe puts an operation into words: `get(a) at revision 3 → a="1"@2`, where 2 is the
// revision of the key's last change. out is nil if the outcome is unknown.
func Describe(in Request, out *Response) string {
	if out == nil || !in.Judged(out) {
		return in.String()
	}
	s := fmt.Sprintf("%v at revision %d", in, out.Revision)
	switch {
	case in.Type == TypeRange && len(out.Range.KVs) == 0:
		return s + " → nothing"
	case in.Type == TypeRange:
		return s + " → " + join(out.Range.KVs, ", ")
	case out.Txn.Failure:
		s += " → condition false"
	}
	for _, r := range out.Txn.Results {
		if len(r.KVs) > 0 {
			s += ", saw " + join(r.KVs, ", ")
		}
	}
	return s
}

func (r Request) String() string {
	switch t := r.Txn; {
	case r.Type == TypeRange:
		return r.Range.String()
	case r.Type == TypeWatch:
		return watchop.Describe(r.Watch, nil).Infinitive
	case r.Type != TypeTxn:
		return fmt.Sprintf("%s(%d)", r.Type, r.LeaseGrant.LeaseID|r.LeaseRevoke.LeaseID|r.Compact.Revision)
	case len(t.Conditions) == 0:
		return join(t.OperationsOnSuccess, ", ")
	default:
		return join(t.OperationsOnSuccess, ", ") + " if " + join(t.Conditions, " and ")
	}
}

func (r Range) String() string {
	s := "get(" + r.Start
	if r.End != "" {
		s += "…" + r.End
	}
	if r.Revision != 0 {
		s += fmt.Sprintf(" as of %d", r.Revision)
	}
	return strings.ReplaceAll(s, "\x00", `\0`) + ")"
}

func (a Action) String() string {
	switch a.Type {
	case ActionPut:
		return fmt.Sprintf("put(%s, %v)", a.Put.Key, a.Put.Value)
	case ActionDelete:
		return "delete(" + a.Delete.Key + ")"
	}
	return a.Range.String()
}

func (c Condition) String() string {
	if c.ExpectedVersion > 0 {
		return fmt.Sprintf("%s has version %d", c.Key, c.ExpectedVersion)
	}
	return fmt.Sprintf("%s@%d", c.Key, c.ExpectedRevision)
}

func (kv KV) String() string { return fmt.Sprintf("%s=%v@%d", kv.Key, kv.Value, kv.ModRevision) }

func (v Value) String() string {
	if v.Hash != 0 {
		return fmt.Sprintf("#%d", v.Hash)
	}
	return strconv.Quote(v.Value)
}

func join[T fmt.Stringer](all []T, between string) string {
	return strings.Join(xslices.Map(all, T.String), between)
}
