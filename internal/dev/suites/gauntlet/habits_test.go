//go:build unix

package gauntlet

import (
	"strings"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
)

// A habitGroup has habits that exclude each other.
type habitGroup struct {
	name   string
	habits []behavior.Habit
	// only is the protocol in which these habits have a meaning, or "" for all.
	only behavior.Protocol
}

func group(name string, only behavior.Protocol, habits ...behavior.Habit) habitGroup {
	return habitGroup{name, habits, only}
}

var habitGroups = []habitGroup{
	group("signals", "", behavior.InterruptOnly, behavior.NoSignals, behavior.IgnoresSigterm, behavior.StopsOnSigquit),
	group("stop", "", behavior.SlowStop, behavior.StopsWithStatus, behavior.StopsByLogFatal),
	group("start", "", behavior.SlowStart, behavior.Loading, behavior.LateLeader),
	group("pool", "", behavior.BoundedPool, behavior.RejectsExcess),
	group("idle", "", behavior.ClosesIdle),
	group("keep-alive", behavior.HTTP, behavior.ClosesAfterReply),
	group("disk-errors", "", behavior.ExitsOnDiskError, behavior.ReadOnlyAfterDiskError),
	group("lock", "", behavior.LockFile),
	group("log", "", behavior.Preallocates, behavior.Compacts),
	group("requests", "", behavior.AccessLog),
	group("values", "", behavior.SmallValues, behavior.RefusesBinary, behavior.SavesAsText),
	group("empty", "", behavior.RefusesEmpty, behavior.EmptyMeansDelete),
	group("absent", behavior.HTTP, behavior.AbsentIsEmpty, behavior.AbsentIsNoContent, behavior.AbsentIsError),
	group("lists", behavior.HTTP, behavior.ListsInField, behavior.ListsAsLines),
	weakerReads,
	unknownRequests,
	group("deletes", behavior.HTTP, behavior.DeleteNeedsKey),
	passiveFollowers,
	group("replies", behavior.HTTP, behavior.ChunkedReplies, behavior.TrailingNewline),
	group("clock", "", behavior.IgnoresClock),
	group("reconnects", "", behavior.BacksOff),
	group("logging", "", behavior.LogsErrors),
}

// A server with one of these habits has no deletes.
var unknownRequests = group("unknown", behavior.HTTP,
	behavior.UnknownIsRefused, behavior.UnknownIsError, behavior.UnknownCloses, behavior.UnknownIsIgnored,
	behavior.UnknownIsWrite)

// With one of these habits, only the primary executes requests.
var passiveFollowers = group("followers", "",
	behavior.Redirects, behavior.RedirectsWithoutScheme, behavior.RefusesAsFollower)

// With one of these habits, the server is only eventually consistent.
var weakerReads = group("consistency", behavior.HTTP, behavior.ReadsOwnCopy, behavior.SessionTokens)

// A line is an entry of a subject file.
type line struct {
	path  string // of keys, joined by slashes; DRIVER stands for the driver's name
	value any
}

func (l line) key() string { return l.path[strings.LastIndex(l.path, "/")+1:] }

// neededLines has the line that a habit may need. The first report without that line has to show it.
var neededLines = map[behavior.Habit]line{
	behavior.RefusesAsFollower:      {"driver/DRIVER/not-leader", "this replica is passive"},
	behavior.AbsentIsError:          {"driver/DRIVER/absent", "nothing is stored there"},
	behavior.ReadOnlyAfterDiskError: {"restart-after-disk-error", true},
	behavior.LockFile:               {"not-sites", []string{"server.pid"}},
	behavior.IgnoresClock:           {"not-applicable", []string{"clock"}},
}

// habitDimensions returns a dimension for each group. Its first value stands for none of the group's habits.
func habitDimensions() (all [][]string) {
	for _, g := range habitGroups {
		values := []string{withoutHabit + g.name}
		for _, h := range g.habits {
			values = append(values, string(h))
		}
		all = append(all, values)
	}
	return all
}

const withoutHabit = "default-"

// habitsAmong returns the habits that a combination has.
func habitsAmong(values []string) (habits []behavior.Habit) {
	for _, value := range values {
		if _, isHabit := groupOf(behavior.Habit(value)); isHabit {
			habits = append(habits, behavior.Habit(value))
		}
	}
	return habits
}

func groupOf(h behavior.Habit) (habitGroup, bool) {
	for _, g := range habitGroups {
		for _, member := range g.habits {
			if member == h {
				return g, true
			}
		}
	}
	return habitGroup{}, false
}

// suits reports whether a habit has a meaning in a protocol.
func suits(h behavior.Habit, p behavior.Protocol) bool {
	if h == behavior.RedirectsWithoutScheme {
		return p == behavior.HTTP
	}

	g, _ := groupOf(h)
	return g.only == "" || g.only == p
}
