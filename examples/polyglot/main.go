// Command polyglot tests a small server on a JVM. Its image is made from the installed JDK, so no
// registry is needed.
package main

import "github.com/assay-chaos/assay"

var javaSubject = &assay.Subject{
	Name: "java", Doc: "a key-value server of 50 lines on a JVM",
	Settings: []assay.Setting{{
		Name: "write-all", Says: "what is acknowledged is on every disk", System: Java{},
		Promises: []assay.Promise{{Claim: "recovers"}, {Claim: "no-lost-write", Except: "clock,disk"}},
	}},
}

func main() { assay.Main(javaSubject) }
