package nemesis

import "strings"

// resolveSynonym returns the name of the kind that word is a synonym of, or else word. A user's kind
// takes precedence over a synonym.
func resolveSynonym(word string) string {
	for i := range registered {
		if k := &registered[i]; k.synonym == word && !k.custom && builtin(word) != "" {
			return k.Name
		}
	}
	return word
}

// resolveSynonyms replaces the synonyms in one entry of a fault list.
func resolveSynonyms(entry string) string {
	word := kindWord(entry)
	fields := strings.Split(resolveSynonym(word)+entry[len(word):], "@")
	for i, when := range fields[1:] {
		if kind, ok := strings.CutPrefix(when, afterPrefix); ok {
			fields[i+1] = afterPrefix + resolveSynonym(kind)
		}
	}
	return strings.Join(fields, "@")
}

// synonymHelp returns a line with the kind's synonym, if it has one.
func (k *Kind) synonymHelp() []string {
	if resolveSynonym(k.synonym) == k.synonym {
		return nil
	}
	return []string{"also named " + k.synonym}
}
