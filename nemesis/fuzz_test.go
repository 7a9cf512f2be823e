package nemesis_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/nemesis"
)

// A list that is accepted prints as a list that parses to the same entries.
func FuzzParse(f *testing.F) {
	for _, seed := range []string{"", "all", "kill:one@500ms,survivable", "link:loss:n0-to-n1:60%@0s-2s", "power:unsynced:all:5ms", "kill:,",
		"kill:part=lead-left@0s-1s@first=5-writes@until=hit/serving@then=agreed@rounds=2@patient"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		list, err := nemesis.Parse(text)
		if err != nil {
			return
		}
		again, err := nemesis.Parse(nemesis.List(list))
		require.NoError(t, err)
		require.Equal(t, nemesis.List(list), nemesis.List(again))
	})
}

func FuzzListOf(f *testing.F) {
	f.Add("\ufeffat 5s for 10s partition majority # comment\r\nevery 2s kill one\n3x pause\nsurvivable")
	f.Add("2x after")
	f.Fuzz(func(t *testing.T, text string) {
		list, err := nemesis.ListOf(text)
		require.Equal(t, err == nil, list != "")
	})
}

// A schedule that is accepted can be stored and read again.
func FuzzDecode(f *testing.F) {
	list, err := nemesis.Parse("partition,kill,clock,power,replace")
	require.NoError(f, err)
	schedule, err := nemesis.Schedule(1, list, 5, 20*time.Second)
	require.NoError(f, err)
	stored, err := nemesis.Encode(schedule)
	require.NoError(f, err)
	f.Add(stored)
	f.Add([]byte(`[{"kind":"replace","fault":{"Of":[2],"Add":[0],"Remove":[2]}}]`))
	f.Fuzz(func(t *testing.T, data []byte) {
		schedule, err := nemesis.Decode(data)
		if err != nil {
			return
		}
		stored, err := nemesis.Encode(schedule)
		require.NoError(t, err)
		again, err := nemesis.Decode(stored)
		require.NoError(t, err)
		require.Len(t, again, len(schedule))
	})
}
