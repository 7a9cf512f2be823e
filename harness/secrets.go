package harness

// errorText returns the text of an error for the history and the run manifest. Secrets are removed
// before the text is shortened, so that no part of one remains.
func (e *env) errorText(err error) string { return errorText(e.secrets.Error(err)) }

// redactAccount removes the secrets from the texts that the system or the world put in a manifest.
func (m *manifest) redactAccount(a *Account) {
	texts := []*string{&a.Unwatched, &a.ClientWarning}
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
		*text = m.secrets.Text(*text)
	}
}

// errorText returns the text of err, truncated to bound the size of the history.
func errorText(err error) string {
	const limit = 300
	s := err.Error()
	if len(s) > limit {
		s = s[:limit] + " …"
	}
	return s
}
