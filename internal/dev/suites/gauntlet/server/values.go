package main

import (
	"errors"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/behavior"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

var errValue = errors.New("this value is not acceptable")

// accepted returns the content of a key that is given a value. The store has only texts, so the value is escaped.
func accepted(value string) (store.State, error) {
	limit := behavior.MaxValueSize
	if config.Has(behavior.SmallValues) {
		limit = behavior.SmallValueSize
	}

	switch {
	case len(value) > limit:
		return nil, errValue
	case config.Has(behavior.RefusesBinary) && !utf8.ValidString(value):
		return nil, errValue
	case config.Has(behavior.RefusesEmpty) && value == "":
		return nil, errValue
	case config.Has(behavior.EmptyMeansDelete) && value == "":
		return nil, nil
	}
	return store.State{url.QueryEscape(value)}, nil
}

// keepOnlyText changes the values that a start has read, as if they had been saved as texts.
func keepOnlyText(s *store.Store) {
	for _, r := range s.Since(0) {
		for _, c := range r.Changes {
			for i, element := range c.State {
				c.State[i] = url.QueryEscape(strings.ToValidUTF8(original(element), string(utf8.RuneError)))
			}
		}
	}
}

// original returns the value that was accepted as an element.
func original(element string) string {
	value, _ := url.QueryUnescape(element) // Every element is escaped.
	return value
}

// lacksDeletes reports whether the server treats a delete as an unknown request.
func lacksDeletes() bool {
	return config.Has(behavior.UnknownIsRefused) || config.Has(behavior.UnknownIsError) ||
		config.Has(behavior.UnknownCloses) || config.Has(behavior.UnknownIsIgnored) || config.Has(behavior.UnknownIsWrite)
}

// expected returns the content that a compare-and-set expects. An empty text stands for an absent key.
func expected(value string) store.State {
	if value == "" {
		return nil
	}
	return store.State{url.QueryEscape(value)}
}
