package harness

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"
)

// A Site is a named point that a node's process has passed: the moment before or after an operation on
// a class of files, a message, or a failpoint in its code. Faults can be aimed at sites.
//
// The name is a [SitePoint], a slash and an object, as in "after-rename/data/snap/N.db",
// "after-send/client" or "failpoint/beforeCommit". In a path, N replaces the words that contain digits.
type Site struct {
	Name  string `json:"name"`
	Node  int    `json:"node"`
	Count uint64 `json:"count"`
	// First and Last are the times of the first and the last pass.
	First int64 `json:"first"`
	Last  int64 `json:"last"`
	// Shrinks means that a pass of this [BeforeTruncate] site has made its file shorter.
	Shrinks bool `json:"shrinks,omitempty"`
}

// SitePoint is the first part of the name of a [Site].
type SitePoint string

// The points.
const (
	BeforeWrite    SitePoint = "before-write"
	AfterWrite     SitePoint = "after-write"
	BeforeTruncate SitePoint = "before-truncate"
	AfterTruncate  SitePoint = "after-truncate"
	BeforeCreate   SitePoint = "before-create"
	AfterCreate    SitePoint = "after-create"
	BeforeRename   SitePoint = "before-rename" // the object is the new name
	AfterRename    SitePoint = "after-rename"
	BeforeRemove   SitePoint = "before-remove"
	AfterRemove    SitePoint = "after-remove"
	BeforeSync     SitePoint = "before-sync" // the sync was requested, and has made nothing durable yet
	AfterSync      SitePoint = "after-sync"
	AfterSend      SitePoint = "after-send"    // the object is "peer" or "client"
	BetweenSends   SitePoint = "between-sends" // of messages to two peers, without a wait between them
	Failpoint      SitePoint = "failpoint"     // a comment "// gofail: var NAME TYPE"
)

var filePoints = []SitePoint{
	BeforeWrite, AfterWrite, BeforeTruncate, AfterTruncate, BeforeCreate, AfterCreate, BeforeRename, AfterRename,
	BeforeRemove, AfterRemove, BeforeSync, AfterSync,
}

var sitePoints = slices.Concat(filePoints, []SitePoint{AfterSend, BetweenSends, Failpoint})

// SitePattern is a [path.Match] pattern for the whole name of a [Site], in which * also matches slashes.
// The empty pattern matches all sites.
type SitePattern string

// Match reports whether the name of a site matches the pattern.
func (p SitePattern) Match(name string) bool {
	ok, _ := path.Match(withoutSlashes(string(p)), withoutSlashes(name)) // a malformed pattern matches nothing
	return ok || p == ""
}

func withoutSlashes(text string) string { return strings.ReplaceAll(text, "/", "\x00") }

// MayMatch reports whether the beginning of the pattern fits the sites of a point.
func (p SitePattern) MayMatch(point SitePoint) bool {
	prefix := string(point) + "/"
	wildcard := strings.IndexAny(string(p), `*?[\`)
	return p == "" || strings.HasPrefix(string(p), prefix) || wildcard >= 0 && strings.HasPrefix(prefix, string(p[:wildcard]))
}

// Validate returns an error if the pattern is malformed, or cannot match any site.
func (p SitePattern) Validate() error {
	if _, err := path.Match(string(p), ""); err != nil {
		return fmt.Errorf("site pattern %q: %w", p, err)
	}
	if !slices.ContainsFunc(sitePoints, p.MayMatch) {
		return fmt.Errorf("the pattern %q matches no site: use POINT/OBJECT, as in after-rename/*.db, "+
			"where POINT is one of %s", p, sitePoints)
	}
	return nil
}

// CheckFiles returns an error if the pattern can match only messages and failpoints, which a [SiteHolder] does not see.
func (p SitePattern) CheckFiles() error {
	if slices.ContainsFunc(filePoints, p.MayMatch) {
		return nil
	}
	return fmt.Errorf("only the simulator (--world program) observes the site %s: use that world, "+
		"or a file operation such as after-write/*", p)
}

// A SiteTrap crashes the first of some nodes that passes a site.
type SiteTrap struct {
	Nodes []int
	Site  SitePattern
	// Rare makes a pass trigger the trap only by chance. The chance falls steeply with the number of
	// times that the cluster has passed the site, until the last eighth of Patience.
	Rare bool
	// Lag is the time from the pass to the crash.
	Lag time.Duration
	// Power selects a power loss instead of a kill. Unless Loss is LoseAny, a pass triggers the trap
	// only if the loss would remove something.
	Power bool
	Loss  PowerLoss
	// Pass, if not 0, is the only pass that triggers the trap, whatever the loss would remove; see [SitePass.Count].
	Pass uint64
	// Seed, if not 0, decides what the loss removes and which bit flips, in place of the world's seed.
	Seed uint64
	// Corrupt, if not empty, selects files in which one durable bit flips after the crash.
	Corrupt Files
	// Patience is how long the trap is armed. Lease is as in [World.Kill].
	Patience, Lease time.Duration
}

// SitePass is the pass of a site that has triggered a [SiteTrap].
type SitePass struct {
	Node int
	Site string
	// Count is how often the node had passed the site, including this pass.
	Count uint64
	At    int64
}

// A SiteDelay makes goroutines sleep at failpoints. The zero value delays nothing.
type SiteDelay struct {
	// Choose returns the sleep at one pass of a site, or 0. It must not block.
	Choose func(site string) time.Duration
}

// A SiteCounter is a [SiteWorld] or a [SiteHolder].
type SiteCounter interface {
	// Sites returns the sites that the nodes have passed so far, by name and node.
	Sites() []Site
}

// A SiteHolder is a real [World] with [CanAimAtSites]. It observes only the sites of files. Killing a real process
// takes time, so the world only holds the node at its site, and the caller then crashes it.
type SiteHolder interface {
	World
	SiteCounter
	// HoldAt arms a trap, calls armed, and returns the pass that triggers the trap, or nil. Unless the trap has a Lag,
	// that call and the node's further changes and syncs block until it is killed or the Lease expires.
	// Rare counts the passes of each node separately. Pass, Seed and Corrupt are ignored.
	HoldAt(ctx context.Context, trap SiteTrap, armed func() error) (*SitePass, error)
}

// A SiteWorld is a simulated [World] with [CanAimAtSites].
type SiteWorld interface {
	World
	// Sites returns the sites that the nodes have passed so far, by name and node.
	Sites() []Site
	// CrashAt arms a trap and returns when it has crashed a node, which is then in the same state as
	// after Kill or LosePower. The result is nil if nothing triggered the trap.
	CrashAt(ctx context.Context, trap SiteTrap) (*SitePass, error)
	// SetDelay sets the delays of a node's failpoints. It needs [CanDelayFailpoints].
	SetDelay(ctx context.Context, node int, d SiteDelay, lease time.Duration) error
}

// ErrNoSites is the error of worlds that lack [CanAimAtSites] or [CanDelayFailpoints].
var ErrNoSites = errors.New("only the simulator (--world program) observes all sites that a node passes: " +
	"use that world, or a fault at a random time")

// isUnreached returns [PlannedFault.Unreached] for the result of [Triggered.Await].
func isUnreached(f Fault) bool {
	u, ok := f.(interface{ Unreached() bool })
	return ok && u.Unreached()
}

// crashSiteOf returns [PlannedFault.Site] for a fault that has ended.
func crashSiteOf(f Fault) string {
	if c, ok := f.(interface{ CrashSite() string }); ok {
		return c.CrashSite()
	}
	return ""
}
