package cli

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Progress tells how long the rest takes, counts down while there is no news, and never goes
// back, also where more work turns up.
func TestPace(t *testing.T) {
	start := time.Unix(0, 0)
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	p := pace{began: start}
	p.tell(at(0), 0, "starting")
	require.Equal(t, "7 s  starting", p.says(at(7), 80))
	p.tell(at(10), 0.1, "running")
	require.Equal(t, " 10 %  10 s  running", p.says(at(10), 80))
	p.tell(at(20), 0.3, "running")
	require.Equal(t, " 30 %  about 35 s left  running", p.says(at(20), 80))
	require.Equal(t, " 30 %  about 30 s left  running", p.says(at(25), 80))
	p.tell(at(26), 0.2, "more")
	require.Equal(t, " 30 %  about 29 s left  more", p.says(at(26), 80))
	require.Equal(t, " 30 %  abou…", p.says(at(26), 12))
}

func TestLongWorkLogsFewLines(t *testing.T) {
	var log strings.Builder
	say := &teller{w: &log, pace: pace{began: time.Unix(0, 0)}}
	for second := range 100 {
		say.ongoing(time.Unix(int64(second), 0), strconv.Itoa(second))
	}
	require.Equal(t, "30\n60\n90\n", log.String())
}

// Once the work is interrupted, what still ends of it is no progress.
func TestNoProgressAfterAnInterruption(t *testing.T) {
	say := &teller{}
	say.part(0.2, "1 of 5 runs")
	say.stopping()
	say.part(0.8, "4 of 5 runs")
	require.Contains(t, say.text, "interrupted")
	require.Zero(t, say.done)
}
