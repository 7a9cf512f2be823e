//go:build !wasip1

package subjectfile

import (
	"os"
	"path"

	"github.com/assay-chaos/assay/subject/subjectfile/internal/format"
	"github.com/assay-chaos/assay/subject/subjectfile/internal/passwords"
)

// findSecrets returns the passwords that it recognizes in configuration texts.
func findSecrets(texts []string) (found []string) {
	for _, text := range texts {
		found = append(found, passwords.InText(text)...)
	}
	return found
}

// namesIn returns the words that name something in a system. A password that is part of one, as
// "postgres" often is, cannot be replaced everywhere.
func namesIn(subject string, s *format.System) []string {
	driver, _ := s.Driver.Chosen()
	names := []string{subject, driver, "root", "assay", "password", "default"}
	for _, r := range s.Roles {
		names = append(names, r.Name, r.Value.User, r.Value.Image.Ref, r.Value.Go.Package)
		names = append(names, r.Value.Data...)
		names = append(names, r.Value.Image.Packages...)
		for _, program := range r.Value.Image.Programs {
			names = append(names, path.Base(program))
		}
	}
	return names
}

// redact replaces the passwords in the files; see [passwords.Replace].
func redact(files map[string][]byte, secrets, names []string) (_ map[string][]byte, distinctive []string) {
	origin, hasOrigin := files[originFile]
	for _, data := range files {
		secrets = append(secrets, passwords.InDefaults(string(data), os.Getenv, secrets)...)
	}
	distinctive = passwords.Replace(files, secrets, names)
	if hasOrigin { // It holds only the path of the original.
		files[originFile] = origin
	}
	return files, distinctive
}
