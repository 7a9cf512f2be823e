// Command polyglot tests Redis and a small server on a JVM. Their images are made from installed
// programs, so no registry is needed.
//
// The machine must run Linux on the engine's architecture, and have Redis and a JDK (on Debian,
// redis-server and default-jdk-headless). In this directory:
//
//	go run . run --world docker --setting always --nemesis power     # Redis loses no acknowledged write
//	go run . run --subject java --world docker --nemesis kill,clock  # the faults take effect on a JVM
//	go test -tags chaos,nightly -v -timeout 0                        # every fault on both
//
// A server that needs no build step is simpler to describe in a subject file, as in examples/redis.
package main

import "github.com/assay-chaos/assay"

var redisSubject = &assay.Subject{
	Name: "redis", Doc: "a primary of Redis with its replicas, and no failover",
	Settings: []assay.Setting{
		{
			Name: "everysec", Says: "you may lose 1 second of data if there is a disaster", Source: persistence, System: Redis{Fsync: "everysec"},
			Promises: []assay.Promise{{Claim: "recovers", Except: "disk"}},
		},
		{
			Name: "always", Says: "very very slow, very safe", Source: persistence, System: Redis{Fsync: "always"},
			Promises: []assay.Promise{{Claim: "recovers", Except: "disk"}, {Claim: "no-lost-write", Except: "disk"}},
		},
	},
}

const persistence = "https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/"

var javaSubject = &assay.Subject{
	Name: "java", Doc: "a key-value server of 50 lines on a JVM",
	Settings: []assay.Setting{{
		Name: "write-all", Says: "what is acknowledged is on every disk", System: Java{},
		Promises: []assay.Promise{{Claim: "recovers"}, {Claim: "no-lost-write", Except: "clock,disk"}},
	}},
}

func main() { assay.Main(redisSubject, javaSubject) }
