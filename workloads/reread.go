package workloads

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Reread is a time in which clients do nothing but read one key, so that no write covers up what a
// fault has done to it. The zero value is none.
type Reread struct {
	Key      int           // its number, modulo how many there are
	From, To time.Duration // since the start of the run
}

// ParseReread reads what [Reread.String] writes, such as "17@1.2s-1.6s".
func ParseReread(text string) (r Reread, err error) {
	if text == "" {
		return r, nil
	}
	key, times, _ := strings.Cut(text, "@")
	from, to, _ := strings.Cut(times, "-")
	var errs [3]error
	r.Key, errs[0] = strconv.Atoi(key)
	r.From, errs[1] = time.ParseDuration(from)
	r.To, errs[2] = time.ParseDuration(to)
	if errs != [3]error{} || r.Key < 0 || r.To <= r.From {
		return Reread{}, fmt.Errorf("%q is not a key and a time range: for example, 17@1.2s-1.6s reads only key 17 from 1.2 s to 1.6 s", text)
	}
	return r, nil
}

func (r Reread) String() string {
	if r == (Reread{}) {
		return ""
	}
	return fmt.Sprintf("%d@%v-%v", r.Key, r.From, r.To)
}

func (r Reread) covers(now int64) bool { return int64(r.From) <= now && now < int64(r.To) }
