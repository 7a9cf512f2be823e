package cli

import (
	"cmp"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// flagTraits are the properties of a flag that its definition cannot express.
type flagTraits struct {
	// renamed is the present name of an earlier release's flag, which keeps working but is not listed.
	renamed string
	// absent is advice for a flag that the command lacks, because its nearest flag means something else.
	absent string
	// usage replaces the description of a flag that hunt shares with run. Hunt hides those that have none.
	usage string
	// takesOne ends the error for a list where the command takes one name: the noun, and advice.
	takesOne string
	// nonzero rejects 0, which means unset.
	nonzero bool
	offer   *offer
}

type traitsByFlag map[string]flagTraits

const everyCommand = ""

// flagTable describes the flags of each command.
var flagTable = map[string]struct {
	common string // the flags in the short help, in order; "" for all
	flags  traitsByFlag
}{
	everyCommand: {flags: traitsByFlag{
		"setting":        {offer: oneOf((*subject.Subject).Names), takesOne: "setting; matrix compares several"},
		"workload":       {offer: oneOf(workloadNames), takesOne: "workload; matrix compares several"},
		"world":          {offer: oneOf(experiment.Worlds), takesOne: "world; nightly runs in several"},
		"claims":         {offer: claimList, takesOne: "claim"},
		"nemesis":        {offer: listOf(nemesisNames)},
		"docker-nemesis": {offer: listOf(nemesisNames)},

		"assume":     {offer: listOf(func(*subject.Subject) []string { return checkers.Assumptions() })},
		"model":      {offer: oneOf(func(*subject.Subject) []string { return checkers.Models() })},
		"failed-cas": {offer: choice(checkers.ObserveFailedCAS, checkers.DropFailedCAS, checkers.SpuriousFailedCAS)},
		"checker":    {offer: choice(checkers.BothEngines, checkers.AssayEngine, checkers.PorcupineEngine)},
		"nil-read":   {offer: choice(checkers.NilAbsent, checkers.NilAny)},

		"order": {offer: choice(exchange.OrderLines, exchange.OrderTime)},
		"from": {
			offer: choice(exchange.Assay, exchange.JSONL, exchange.EDN, exchange.Log, exchange.CSV, exchange.TSV),
		},
		"to":     {offer: choice(exchange.Assay, exchange.JSONL, exchange.EDN)},
		"format": {offer: choice(formats...)},

		"n":       {nonzero: true},
		"r":       {nonzero: true},
		"w":       {nonzero: true},
		"quorums": {absent: "matrix compares several; hunt and cluster take --n, --r and --w"},
		"grid":    {nonzero: true},
		"faults":  {absent: "did you mean --nemesis?"},
		"fault":   {absent: "did you mean --nemesis?"},
		"docker":  {absent: "did you mean --world docker?"},
		"local":   {absent: "did you mean --world local?"},

		"profile":   {renamed: "setting"},
		"profiles":  {renamed: "setting"},
		"settings":  {renamed: "setting"},
		"workloads": {renamed: "workload"},
		"claim":     {renamed: "claims"},
	}},
	"run": {
		common: "subject file setting workload nemesis claims world nodes duration seed runs json",
		flags: traitsByFlag{
			"for": {absent: "use --duration for the length of the run, or hunt --for to search for that long"},
		},
	},
	"matrix": {
		common: "subject file setting quorums workload nemesis claims world runs seed verbose json",
		flags: traitsByFlag{
			"setting":  {offer: listOf((*subject.Subject).Names)},
			"workload": {offer: listOf(workloadNames)},
			"nemesis":  {offer: &offer{",+", nemesisNames}},
			"workers":  {renamed: "jobs"},
			"for":      {absent: "use --runs and --duration, or nightly --for to search for that long"},
		},
	},
	"nightly": {
		common: "subject file for setting nemesis world out json",
		flags: traitsByFlag{
			"setting":  {offer: listOf((*subject.Subject).Names)},
			"world":    {offer: listOf(experiment.Worlds)},
			"workers":  {renamed: "jobs"},
			"budget":   {renamed: "for"},
			"dir":      {renamed: "out"},
			"seed":     {absent: "use --date, which determines the seeds"},
			"claims":   {absent: "a nightly run checks the promised claims; use hunt --claims for others"},
			"workload": {absent: "use hunt --workload or matrix --workload"},
		},
	},
	"hunt": {
		common: "subject file setting workload nemesis claims world for runs seed keep-going json",
		flags: traitsByFlag{
			"seeds":      {renamed: "runs"},
			"world":      {usage: "where to hunt: sim, program, docker or local"},
			"setting":    {usage: "the configuration under test (default: one that fits --workload)"},
			"workload":   {usage: "what clients do"},
			"seed":       {usage: "seed of the first run; the others count up from it"},
			"nemesis":    {usage: "faults to choose from (default: the setting's, or a selection for the world)"},
			"claims":     {usage: "claims to check (default: those promised or claimed)"},
			"zones":      {usage: experiment.ZonesUsage},
			"log-never":  {usage: "a pattern that no log line may match; can be repeated"},
			"log-expect": {usage: "a log pattern whose runs are counted; can be repeated"},
			"recover-within": {
				usage: "time for every node to serve again after the faults (default: the setting's, or 1m)",
			},
			"start-timeout": {usage: "time for a started node to become ready (default: the setting's, or 5m)"},
		},
	},
	"check": {
		common: "model claims independent for out verbose json",
		flags: traitsByFlag{
			"time": {renamed: "for"},
		},
	},
	"rerun": {
		common: "file setting arg env claims runs for json",
		flags: traitsByFlag{
			"claims": {offer: oneClaim},
			"seed":   {absent: "rerun tries the seeds after the stored one; use --runs for their number"},
		},
	},
	"merge":   {common: "file out json"},
	"convert": {common: "from to force"},
	"serve":   {common: "listen"},
	"cluster": {common: "world file setting nodes n r w port dir"},
	"node":    {common: "config id peers data listen-client listen-peer"},
	"explain": {flags: traitsByFlag{"claims": {offer: oneClaim}}},
	"shrink":  {flags: traitsByFlag{"claims": {offer: oneClaim}, "time": {renamed: "for"}}},
	"logs":    {flags: traitsByFlag{"claims": {offer: oneClaim}, "from": {offer: noOffer}, "to": {offer: noOffer}}},
}

// traitsOf returns the traits of a flag, preferring the command's own to those of every command. The offer is not nil.
func traitsOf(command, flag string) flagTraits {
	own, shared := flagTable[command].flags[flag], flagTable[everyCommand].flags[flag]
	return flagTraits{
		renamed:  cmp.Or(own.renamed, shared.renamed),
		absent:   cmp.Or(own.absent, shared.absent),
		usage:    cmp.Or(own.usage, shared.usage),
		takesOne: cmp.Or(own.takesOne, shared.takesOne),
		nonzero:  own.nonzero || shared.nonzero,
		offer:    cmp.Or(own.offer, shared.offer, noOffer),
	}
}
