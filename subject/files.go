package subject

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
)

// FileFlag returns the words of a command that load the subject's file, or nil if it has none.
func (s *Subject) FileFlag() []string {
	if s.File == "" {
		return nil
	}
	return []string{"-f", cmp.Or(s.Path, s.File)}
}

func (s *Subject) validateFiles() error {
	for _, name := range slices.Sorted(maps.Keys(s.Files)) {
		if !filepath.IsLocal(name) || filepath.Clean(name) == "." {
			return fmt.Errorf("subject %s has the file %q: "+
				"use a relative name that stays inside the subject's directory", s.Name, name)
		}
	}
	if _, ok := s.Files[s.File]; s.File != "" && !ok {
		return fmt.Errorf("subject %s names %q as its File: add that file to Files", s.Name, s.File)
	}
	return nil
}
