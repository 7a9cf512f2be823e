package planted

import "strings"

// inAssay are the bugs in assay itself.
var inAssay = []area{
	{"runner", inRunner},
	{"history", inHistory},
	{"simulator", inSimulator},
	{"programs", inPrograms},
	{"nemesis", inNemesis},
	{"zones", inZones},
	{"chains", inChains},
	{"search", inSearch},
	{"cross-check", seenByPorcupine},
	{"online", inOnline},
	{"monitors", inMonitors},
	{"transactions", inTransactions},
	{"weak claims", inWeakClaims},
	{"system claims", inSystemClaims},
	{"minimizing", inMinimizing},
	{"results", inResults},
	{"hunts", inHunts},
}

// saying returns the guard with the words that it has to fail with.
func (g guard) saying(words string) guard {
	g.says = words
	return g
}

// at returns the guard that has to fail in the case of its table that has this name.
func (g guard) at(name string) guard {
	return g.saying("--- FAIL: " + g.test + "/" + strings.ReplaceAll(name, " ", "_") + " (")
}
