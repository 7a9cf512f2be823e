package campaign

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/assay-chaos/assay/internal/base/filelock"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/results"
)

// listJSON is read with pointers, so that a null among its runs can be reported.
type listJSON[K Known | *Known] struct {
	Schema int `json:"schema"`
	Runs   []K `json:"runs"`
}

// ReadList returns only the failures in the [ListFile] of a directory.
func ReadList(dir string) (all []Known, err error) {
	const remedy = "(repair the file, or move it away to start again)"
	path := filepath.Join(dir, ListFile)
	text, err := results.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading the known failures: %w", err)
	}
	var list listJSON[*Known]
	switch err := formats.KnownFailures.DecodeJSON(path, text, &list); {
	case errors.Is(err, formats.ErrLater):
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("the known failures cannot be read: %w %s", err, remedy)
	case slices.Contains(list.Runs, nil):
		return nil, fmt.Errorf("%s is damaged: one of its runs is null %s", path, remedy)
	}
	for i, k := range list.Runs {
		k.File, k.Name = path, fmt.Sprintf("%s#%d", ListFile, i+1)
		all = append(all, *k)
	}
	return all, nil
}

// WriteList replaces the [ListFile] of a directory. It writes nothing for an empty list.
func WriteList(dir string, all []Known) error {
	if len(all) == 0 {
		return nil
	}
	return results.WriteJSON(filepath.Join(dir, ListFile), listJSON[Known]{formats.KnownFailures.Current, all})
}

// UpdateList changes the [ListFile] of a directory under a lock, so that concurrent campaigns lose nothing.
func UpdateList(dir string, change func([]Known) []Known) error {
	lock, err := filelock.Lock(filepath.Join(dir, ".failing.lock"))
	if err != nil {
		return fmt.Errorf("locking the known failures: %w", err)
	}
	defer lock.Close()
	all, err := ReadList(dir)
	if err != nil {
		return err
	}
	return WriteList(dir, change(all))
}
