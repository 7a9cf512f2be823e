package nemesis

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestDiskDrawsWhatIsPossible(t *testing.T) {
	drawn := map[string]bool{}
	for seed := range uint64(20) {
		eps, err := ScheduleOf(func(s Spec) bool { return s.Variant != eio }, seed, []Spec{{Kind: diskKind}}, 3, 10*time.Second)
		require.NoError(t, err)
		for _, e := range eps {
			drawn[SpecOf(e.Fault).Variant] = true
		}
		data, err := Encode(eps)
		require.NoError(t, err)
		back, err := Decode(data)
		require.NoError(t, err)
		require.Equal(t, eps, back)
	}
	require.Equal(t, map[string]bool{"full": true, "bitflip": true, "slow": true}, drawn)
}

func TestDiskOptions(t *testing.T) {
	for list, want := range map[string]string{
		"disk:eio:sync:all:read":    `^eio n0 n1 n2 on read, sync$`,
		"disk:full:one:files=*.log": `^full n\d in \*\.log$`,
		"disk:bitflip:files=db":     `^bitflip n\d every .* in db$`,
		"disk:slow:majority":        `^slow n\d n\d \+`,
	} {
		specs, err := Parse(list)
		require.NoError(t, err)
		require.Equal(t, list, specs[0].String())
		eps, err := Schedule(1, specs, 3, 10*time.Second)
		require.NoError(t, err)
		require.Regexp(t, want, eps[0].Fault.String())
	}
}

func TestSchedulesWithOldNamesAreRead(t *testing.T) {
	eps, err := Decode([]byte(`[{"kind":"bitflip","fault":{"Target":1,"Every":1000000}}, {"kind":"slowdisk","fault":{"Targets":[2],"Delay":1000000}}]`))
	require.NoError(t, err)
	require.Equal(t, &Bitflip{Target: 1, Every: time.Millisecond}, eps[0].Fault)
	require.Equal(t, &SlowDisk{Targets: []int{2}, Delay: time.Millisecond}, eps[1].Fault)
}
