package main

import (
	"log"
	"os"
	"slices"
	"sync"
	"unicode/utf8"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// onsetPath exists once the failure has begun, so that no restart ends it.
const onsetPath = store.DataDir + "/onset"

// wrongAnswers is how many wrong answers of one process contradict a promise. A single one may have been lost in the
// network, or may be right for another order of concurrent requests.
const wrongAnswers = 20

// An injector gives requests the symptom of the configured failure. It logs when it has triggered the failure, and
// when the failure has contradicted a promise.
type injector struct {
	mu       sync.Mutex
	fails    bool // whether this node is in the scope of the failure
	due      bool // whether the onset has been reached
	begun    bool
	reported bool
	written  map[string]bool

	correct *store.Store // executes the primary's requests without symptoms; nil without a failure
	wrong   int
}

func (in *injector) start(id int, data *store.Store, found recovery) {
	failure := config.Failure
	if failure.Symptom == "" {
		return
	}

	in.correct, _ = store.Recover(data.Log())
	in.fails = failure.Scope.Includes(id)
	in.written = map[string]bool{}

	_, err := os.Stat(onsetPath)
	in.begun = err == nil || failure.Onset == behavior.Start
	in.due = (failure.Onset == behavior.Restart && found.restarted) || (failure.Onset == behavior.TornWrite && found.torn)
	in.noteRecords(data.Since(0))
}

// noteRecords begins the failure if its onset has been reached. After a disk error, the next call tries again.
func (in *injector) noteRecords(records []store.Record) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if !in.fails {
		return
	}

	for _, r := range records {
		in.due = in.due || config.Failure.Onset.ReachedAfter(r.Index)
		for _, c := range r.Changes {
			in.written[c.Key] = true
			in.due = in.due || slices.ContainsFunc(c.State, isOnsetValue)
		}
	}

	if in.due && !in.begun {
		in.begun = replaceFile(onsetPath, nil) == nil
	}
}

func isOnsetValue(element string) bool {
	switch config.Failure.Onset {
	case behavior.EmptyValue:
		return element == ""
	case behavior.BinaryValue:
		return !utf8.ValidString(original(element))
	case behavior.LargeValue:
		return len(element) > behavior.MaxValueSize/2
	}
	return false
}

// symptomOf returns the symptom of a client's request, or "".
func (in *injector) symptomOf(kind, key string) store.Symptom {
	in.mu.Lock()
	defer in.mu.Unlock()

	failure := config.Failure
	if !in.fails || !in.begun || kind != failure.Op || !failure.Keys.Includes(key, in.written[key]) {
		return ""
	}

	if !in.reported {
		in.reported = true
		log.Print(behavior.TriggerNotice)
		switch failure.Symptom {
		case store.Panic:
			log.Print(behavior.ContradictionNotice, ": the node crashes")
		case store.Hang, store.Error:
			log.Print(behavior.ContradictionNotice, ": the node will never serve the operation again")
		}
	}
	return failure.Symptom
}

// checkAnswer compares an answer of the primary with that of a correct store.
func (in *injector) checkAnswer(q store.Request, answer store.Answer) {
	if in.correct == nil {
		return
	}

	want, record := in.correct.Prepare(store.Request{Steps: q.Steps})
	in.correct.Commit(record)
	if slices.EqualFunc(answer, want, store.Result.Equal) {
		return
	}

	in.wrong++
	if in.wrong == wrongAnswers {
		log.Printf("%s: %d answers were wrong", behavior.ContradictionNotice, in.wrong)
	}
}
