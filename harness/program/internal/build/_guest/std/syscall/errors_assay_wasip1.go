package syscall

// linuxTexts are of the host's errors, where Linux differs in more than the first letter.
var linuxTexts = [...]string{
	EADDRNOTAVAIL: "cannot assign requested address",
	EAGAIN:        "resource temporarily unavailable",
	EBADF:         "bad file descriptor",
	EHOSTUNREACH:  "no route to host",
	EIO:           "input/output error",
	ELOOP:         "too many levels of symbolic links",
	ENOTCONN:      "transport endpoint is not connected",
	ENOTSUP:       "operation not supported",
}

func (e Errno) Error() string {
	if int(e) < len(linuxTexts) && linuxTexts[e] != "" {
		return linuxTexts[e]
	}
	text := []byte(e.stdError())
	text[0] |= 'a' - 'A'
	return string(text)
}

func Stat(path string, st *Stat_t) error {
	if path == "" {
		return ENOENT
	}
	return stdStat(path, st)
}
