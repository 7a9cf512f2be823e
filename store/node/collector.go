package node

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/assay-chaos/assay/store/replica"
)

// collector tells what depends on who belongs to the cluster, and what only the
// core knows, as it is when somebody asks.
type collector struct{ n *Node }

func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, labels, nil)
}

var (
	descSent       = desc("assay_peer_messages_sent_total", "Messages sent to a peer.", "peer")
	descDropped    = desc("assay_peer_messages_dropped_total", "Messages dropped because a peer did not accept them; those still needed are resent.", "peer")
	descReceived   = desc("assay_peer_messages_received_total", "Messages received from a peer.", "peer")
	descQueue      = desc("assay_peer_queue_messages", "Messages queued for a peer.", "peer")
	descQueueBytes = desc("assay_peer_queue_bytes", "Approximate memory used by the messages queued for a peer.", "peer")

	descMember   = desc("assay_member", "1 while this node belongs to the cluster.")
	descEpoch    = desc("assay_members_epoch", "Current membership epoch: it advances by two per membership change, and during tombstone collection; 0 with static membership.")
	descChanging = desc("assay_members_changing", "1 while a membership change is in progress.")
	descAlive    = desc("assay_member_alive", "1 for a member that responded recently, 0 for a suspected one; only with gossip.", "member")

	descCounting   = desc("assay_repair_counting", "1 while anti-entropy is indexing this node's records; comparisons start afterwards.")
	descFinished   = desc("assay_repair_comparisons_total", "Comparisons with a peer, by outcome.", "end")
	descPushed     = desc("assay_repair_records_total", "Records that anti-entropy sent to or requested from a peer.", "way")
	descStrays     = desc("assay_handoff_strays", "Local records known to await handoff to other nodes.")
	descHandedOff  = desc("assay_handoff_records_total", "Records handed off to their replicas and removed from this node.")
	descTombstones = desc("assay_tombstones_waiting", "Local tombstones known to await collection.")
	descCollected  = desc("assay_tombstones_collected_total", "Tombstones removed from this node.")
	descRounds     = desc("assay_tombstones_rounds_total", "Tombstone collection rounds completed by this node.")
	descScrubbed   = desc("assay_scrub_records_total", "Records read by the scrubber.")
	descScrubs     = desc("assay_scrub_passes_total", "Complete passes of the scrubber over all records.")
	descScrubFound = desc("assay_scrub_damaged_total", "Damaged records found by the scrubber, counted each time.")
	descUnreadable = desc("assay_repair_unreadable_total", "Damaged records found by anti-entropy, counted each time; they are not propagated.")
)

// Describe implements [prometheus.Collector].
func (c collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		descSent, descDropped, descReceived, descQueue, descQueueBytes,
		descMember, descEpoch, descChanging, descAlive,
		descCounting, descFinished, descPushed, descUnreadable,
		descStrays, descHandedOff, descTombstones, descCollected, descRounds,
		descScrubbed, descScrubs, descScrubFound,
	} {
		ch <- d
	}
}

// Collect implements [prometheus.Collector].
func (c collector) Collect(ch chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	counter := func(d *prometheus.Desc, v uint64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(v), labels...)
	}
	for _, p := range c.n.members.all() {
		peer := strconv.Itoa(int(p.id))
		counter(descSent, p.sent.Load(), peer)
		counter(descDropped, p.dropped.Load(), peer)
		counter(descReceived, c.n.received[p.id].Load(), peer)
		messages, bytes := p.out.waiting()
		gauge(descQueue, float64(messages), peer)
		gauge(descQueueBytes, float64(bytes), peer)
	}
	var view replica.View
	var members []replica.MemberStatus
	var repair replica.RepairStats
	var handoff replica.HandoffStats
	var collect replica.CollectStats
	var scrub replica.ScrubStats
	var member bool
	if !c.n.loop.look(func(core *replica.Replica) {
		view, members, repair, member = core.View(), core.Members(), core.RepairStats(), core.Member()
		handoff, collect, scrub = core.HandoffStats(), core.CollectStats(), core.ScrubStats()
	}) {
		return // the node is shutting down
	}
	gauge(descMember, oneIf(member))
	gauge(descEpoch, float64(view.Epoch))
	gauge(descChanging, oneIf(view.Before != nil))
	for _, m := range members {
		gauge(descAlive, oneIf(m.Alive), strconv.Itoa(int(m.ID)))
	}
	gauge(descCounting, oneIf(repair.Counting))
	counter(descFinished, repair.Finished, "finished")
	counter(descFinished, repair.Abandoned, "abandoned")
	counter(descPushed, repair.Pushed, "pushed")
	counter(descPushed, repair.Pulled, "pulled")
	counter(descUnreadable, repair.Unreadable)
	gauge(descStrays, float64(handoff.Strays))
	counter(descHandedOff, handoff.HandedOff)
	gauge(descTombstones, float64(collect.Known))
	counter(descCollected, collect.Collected)
	counter(descRounds, collect.Rounds)
	counter(descScrubbed, scrub.Read)
	counter(descScrubs, scrub.Passes)
	counter(descScrubFound, scrub.Found)
}

func oneIf(is bool) float64 {
	if is {
		return 1
	}
	return 0
}
