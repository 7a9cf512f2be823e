// Package textfmt formats text for users. It defines one format each for numbers ([Count]), numbers with nouns
// ([Plural]), durations ([Span]), proportions ([Share]) and rates ([Rate]). Pass untrusted text through [Printable] and
// [Clip].
package textfmt

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Count formats a number with thousands separators: 1,234,567.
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

// Counted is like [Plural] for a noun whose plural is many.
func Counted(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return Count(n) + " " + many
}

// Span formats a duration with three significant digits: "1.24 ms".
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

// Seconds formats nanoseconds as seconds with the given number of decimals.
func Seconds(t int64, decimals int) string {
	return strconv.FormatFloat(float64(t)/1e9, 'f', decimals, 64)
}

// Share formats ok/all as a percentage. It prints 100 % or 0 % only if that is exact.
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

// Rate formats a fraction as a percentage with about two significant digits, without the percent sign.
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

// Percent formats a fraction as a percentage. It rounds down, so 100 is exact.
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
