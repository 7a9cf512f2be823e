// Package pictures lays out the diagrams of a run. Each function returns a value that a page template
// renders as SVG:
//
//	DrawOverview    phases, faults, throughput and latency of the whole run
//	DrawReach       cut links and stopped nodes
//	DrawDivergence  the number of keys on which replicas differed
//	DrawExcerpt     the operations around a violation, or the first operations
//	DrawWindow      the operations in a selected interval
//	DrawDiagram     the operations of a violation, and the cycle of precedences
//	DrawSpacetime   the messages between nodes around a violation
//
// Package story supplies their text.
package pictures
