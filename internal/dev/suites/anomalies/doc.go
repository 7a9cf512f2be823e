// Package anomalies plants anomalies in recorded histories. It contains only tests.
//
// Every built-in workload runs on an ideal store, where its claims must hold. Each anomaly is then planted at
// several seeded places, and must break the claims that forbid it, and all stronger ones. The suite fails if
// a workload can be checked for a claim that no anomaly breaks.
package anomalies
