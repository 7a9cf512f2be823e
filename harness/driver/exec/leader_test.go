//go:build unix

package exec

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestFormsOfTheLeader(t *testing.T) {
	for _, tc := range [][2]string{
		{`"leads": true`, "0 <nil>"},
		{`"leads": false`, "does not lead"},
		{`"leader": null`, "-1 <nil>"},
		{`"leader": 99`, `reports the leader "99"`},
		{`"self": "a", "leader": 18446744073709551615`, `own ID "a", leader "18446744073709551615"`},
	} {
		d, _ := fake(t, script{"leader": tc[0]}, "leader")
		assert.Contains(t, fmt.Sprint(d.Leader(t.Context(), cluster, 0)), tc[1])
	}
}
