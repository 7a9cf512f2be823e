package main

import (
	"time"

	"github.com/assay-chaos/assay"
)

var subject = &assay.Subject{
	Name: "primary-backup", Doc: "a store over HTTP whose lowest living node is the primary",
	Settings: []assay.Setting{{
		Name: "failover", Says: "a backup takes over, so clients notice nothing", System: System{},
		Promises: []assay.Promise{{Claim: "linearizable"}, {Claim: "no-lost-write"}, {Claim: "recovers"}},
		// The store has no slow start or long timers, so runs need not wait for the default minute.
		RecoverWithin: 10 * time.Second,
	}},
}

func main() { assay.Main(subject) }
