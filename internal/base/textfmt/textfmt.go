// Package textfmt writes for people: there is one way to write a number ([Count]), a number
// with its noun ([Plural]), a length of time ([Span]), a share of a whole ([Share]) and a
// rate ([Rate]). Texts from elsewhere go through [Printable] and [Clip].
package textfmt

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Count writes a number for people: 1,234,567.
func Count(n int) string {
	s := strconv.Itoa(n)
	start := 0
	if n < 0 {
		start = 1
	}
	for i := len(s) - 3; i > start; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// Plural writes a number with its noun, which takes an s: "1 read", "2,000 reads".
func Plural(n int, what string) string { return Counted(n, what, what+"s") }

// Counted writes a number with its noun, of which many is the plural.
func Counted(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return Count(n) + " " + many
}

// Span writes a length of time with three digits that mean something: "1.24 ms".
func Span(d time.Duration) string {
	unit, name := time.Second, "s"
	switch a := d.Abs(); {
	case a == 0:
		return "0 s"
	case a < time.Microsecond:
		return fmt.Sprintf("%d ns", d)
	case a < time.Millisecond:
		unit, name = time.Microsecond, "µs"
	case a < time.Second:
		unit, name = time.Millisecond, "ms"
	case a >= 10*time.Minute:
		unit, name = time.Minute, "min"
	}
	x := float64(d) / float64(unit)
	digits := 0
	if x < 9.995 && x > -9.995 {
		digits = 2
	} else if x < 99.95 && x > -99.95 {
		digits = 1
	}
	s := strconv.FormatFloat(x, 'f', digits, 64)
	if strings.Contains(s, ".") {
		s = strings.TrimRight(strings.TrimRight(s, "0"), ".")
	}
	return s + " " + name
}

// Seconds writes a point in time, which is in nanoseconds, as seconds with so many decimals.
func Seconds(t int64, decimals int) string {
	return strconv.FormatFloat(float64(t)/1e9, 'f', decimals, 64)
}

// Share writes how much of all is ok, in percent. It never rounds to 100 % what is not all,
// nor to 0 % what is not none.
func Share(ok, all int) string {
	p := 100 * float64(ok) / float64(all)
	switch {
	case ok == all:
		return "100 %"
	case p > 99.99:
		return "> 99.99 %"
	case ok > 0 && p < 0.01:
		return "< 0.01 %"
	}
	return fmt.Sprintf("%.2f %%", p)
}

// Rate writes a share of 1 in percent with two digits that mean something, without a sign.
func Rate(share float64) string {
	p := 100 * share
	switch {
	case p == 0 || p >= 9.95:
		return fmt.Sprintf("%.0f", p)
	case p >= 0.095:
		return fmt.Sprintf("%.1f", p)
	}
	return fmt.Sprintf("%.2g", p)
}

// Times writes how often something was done: "by nobody", "once", "3 times".
func Times(n int) string {
	switch n {
	case 0:
		return "by nobody"
	case 1:
		return "once"
	}
	return Count(n) + " times"
}

// Percent writes a part in percent, rounded down: 100 means all.
func Percent(p float64) string {
	p = float64(int(p*1e4)) / 100
	return fmt.Sprintf("%g", p)
}

// Bytes writes a size: "64 MiB".
func Bytes(n uint64) string {
	if n < 1<<20 {
		return fmt.Sprintf("%d bytes", n)
	}
	return fmt.Sprintf("%d MiB", n>>20)
}
