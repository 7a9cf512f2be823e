package harness

// errorText returns the text of an error for the history and the run manifest. Secrets are removed
// before the text is shortened, so that no part of one remains.
func (r *run) errorText(err error) string { return errorText(r.secrets.Error(err)) }

// redactAccount removes the secrets from the texts that the system or the world put in a manifest.
func (r *run) redactAccount(a *Account) {
	texts := []*string{&a.Unwatched}
	for i := range a.Crashes {
		texts = append(texts, &a.Crashes[i].How, &a.Crashes[i].Log)
	}
	for i := range a.Losses {
		texts = append(texts, &a.Losses[i].What)
	}
	for i := range a.Warnings {
		texts = append(texts, &a.Warnings[i])
	}
	for _, text := range texts {
		*text = r.secrets.Text(*text)
	}
}
