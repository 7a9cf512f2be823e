// Command polyglot puts stores under test that are not written in Go and know nothing of assay:
// Redis, PostgreSQL, and a small server on a JVM. Their images are made of what is installed on this
// machine, so that no registry is needed.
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

var postgresSubject = &assay.Subject{
	Name: "postgres", Doc: "a PostgreSQL primary with streaming standbys, and no failover",
	Workloads: []string{"txn-append", "txn-wr", "txn-mixed", "txn-bank", "long-fork", "write-skew"},
	Settings: []assay.Setting{
		{
			Name: "async-commit", Says: "a commit is a commit", System: Postgres{Isolation: "serializable", SynchronousCommit: "off"},
			Promises: []assay.Promise{{Claim: "strict-serializable"}, {Claim: "recovers"}},
		},
		{
			Name: "repeatable-read", Says: "REPEATABLE READ is snapshot isolation", System: Postgres{Isolation: "repeatable read", SynchronousCommit: "on"},
			Promises: []assay.Promise{{Claim: "snapshot-isolation"}, {Claim: "converges"}, {Claim: "recovers"}},
		},
		{Name: "serializable", Says: "SERIALIZABLE is serializable", System: Postgres{Isolation: "serializable", SynchronousCommit: "on"}},
	},
}

func main() { assay.Main(redisSubject, javaSubject, postgresSubject) }
