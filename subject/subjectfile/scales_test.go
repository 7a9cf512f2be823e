package subjectfile

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHowFarAHuntMayShrinkACluster(t *testing.T) {
	const scaling = "db: {image: x, count: 3, scales: true}"
	for text, want := range map[string]int{
		"roles: {db: {image: x, count: 3}}":                          0,
		"roles: {" + scaling + "}\nsurvives: minority":               1,
		"roles: {" + scaling + "}\nsurvives: 1":                      3,
		"roles: {" + scaling + ", meta: {image: x, clients: false}}": 4,
	} {
		s := Must(t, write(t, "assay.yaml", "driver: redis\n"+text))
		require.Equal(t, want, s.Settings[0].MinNodes, text)
	}
}
