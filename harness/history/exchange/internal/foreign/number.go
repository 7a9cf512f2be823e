package foreign

import (
	"cmp"
	"math/big"
	"regexp"
	"strconv"
	"strings"
)

// setSmallInt is the fast path for integers that fit 63 bits and have no leading zero.
func (d *Datum) setSmallInt(tok []byte) bool {
	digits := tok
	if len(tok) > 1 && tok[0] == '-' {
		digits = tok[1:]
	}
	if len(digits) == 0 || len(digits) > 19 || len(digits) > 1 && digits[0] == '0' {
		return false
	}
	n := uint64(0)
	for _, c := range digits {
		if c-'0' > 9 {
			return false
		}
		n = n*10 + uint64(c-'0')
	}
	if int64(n) < 0 {
		return false
	}
	if d.Kind, d.Num = KindInt, int64(n); len(digits) < len(tok) {
		d.Num = -d.Num
	}
	return true
}

// specials are the numbers that have no digits, as Clojure, Java and Python write them.
var specials = map[string]string{"Inf": "##Inf", "-Inf": "##-Inf", "Infinity": "##Inf", "-Infinity": "##-Inf", "NaN": "##NaN"}

func (d *Datum) setSpecial(name string) bool {
	text, ok := specials[name]
	if ok {
		d.Kind, d.Text = KindNumber, text
	}
	return ok
}

var (
	// inBase matches 0xff, 017 and 2r101, and captures the sign, then one of the three forms.
	inBase = regexp.MustCompile(`^([-+]?)(?:0[xX]([[:xdigit:]]+)N?|0([0-7]+)N?|([1-9]\d?)[rR]([[:alnum:]]+))$`)
	ratio  = regexp.MustCompile(`^([-+]?\d+)/(\d+)$`)
)

// maxDigits bounds the numbers that are converted between bases, which takes quadratic time.
const maxDigits = 4096

// setEDNNumber is setNumber for every notation that Clojure's reader of EDN accepts.
func (d *Datum) setEDNNumber(s string) bool {
	unsigned := strings.TrimPrefix(strings.TrimPrefix(s, "+"), "-")
	if unsigned == "" || unsigned[0]-'0' > 9 {
		return d.setSpecial(s)
	}
	if len(s) > maxDigits || strings.Contains(s, ".") {
		return d.setNumber(s)
	}
	if m := ratio.FindStringSubmatch(s); m != nil {
		return d.setRatio(m[1], m[2])
	}
	m := inBase.FindStringSubmatch(s)
	if m == nil {
		return d.setNumber(s)
	}
	base, _ := strconv.Atoi(m[4])
	if m[2] != "" {
		base = 16
	} else if m[3] != "" {
		base = 8
	}
	if base < 2 || base > 36 {
		return false
	}
	n, ok := new(big.Int).SetString(m[1]+m[2]+m[3]+m[5], base)
	return ok && d.setNumber(n.String())
}

// setRatio reduces a fraction, to a decimal number where one is equal to it.
func (d *Datum) setRatio(numerator, denominator string) bool {
	over, _ := new(big.Int).SetString(numerator, 10)
	under, _ := new(big.Int).SetString(denominator, 10)
	if under.Sign() == 0 {
		return false
	}
	r := new(big.Rat).SetFrac(over, under)
	if places, exact := r.FloatPrec(); exact {
		return d.setNumber(r.FloatString(places))
	}
	d.Kind, d.Text = KindNumber, r.String()
	return true
}

// whole converts a string that contains an integer, which JavaScript needs beyond 2^53. It returns any other datum
// unchanged.
func (d *Datum) whole() *Datum {
	if d.Kind == KindText {
		if n := *d; n.setNumber(d.Text) && n.Kind == KindInt {
			return &n
		}
	}
	return d
}

// setNumber parses a decimal number into d, and reports whether it succeeded. Equal numbers, such as 5 and 5.0, yield
// equal data.
func (d *Datum) setNumber(s string) bool {
	s = strings.TrimPrefix(s, "+")
	if n, err := strconv.ParseInt(strings.TrimSuffix(s, "N"), 10, 64); err == nil && n != noNumber {
		d.Kind, d.Num = KindInt, n
		return true
	}
	s = strings.TrimSuffix(strings.TrimSuffix(s, "N"), "M")
	if s == "" || strings.Trim(s, "+-.0123456789eE") != "" {
		return false
	}
	if _, err := strconv.ParseFloat(s, 64); err != nil && !isRange(err) {
		return false
	}
	d.Kind, d.Text = KindNumber, plainest(s)
	if n, err := strconv.ParseInt(d.Text, 10, 64); err == nil && n != noNumber {
		d.Kind, d.Num, d.Text = KindInt, n, ""
	}
	return true
}

// plainest returns the canonical form of a decimal number: 1e-7 and 0.00000010 are 1e-7, 1.50 and 15e-1 are 1.5.
func plainest(s string) string {
	mantissa, exponent, _ := strings.Cut(strings.ToLower(s), "e")
	digits, sign := strings.CutPrefix(strings.TrimPrefix(mantissa, "+"), "-")
	whole, part, _ := strings.Cut(digits, ".")
	e, err := strconv.ParseInt(cmp.Or(exponent, "0"), 10, 32)
	if err != nil {
		return s // the exponent is out of range
	}
	point := int(e) - len(part) // the number is digits·10^point
	digits = strings.TrimLeft(whole+part, "0")
	point += len(digits)
	digits = strings.TrimRight(digits, "0")
	point -= len(digits)
	minus := ""
	if sign {
		minus = "-"
	}
	switch n := len(digits); {
	case n == 0:
		return "0"
	case point >= 0 && n+point <= 40:
		return minus + digits + strings.Repeat("0", point)
	case point < 0 && n+point > 0:
		return minus + digits[:n+point] + "." + digits[n+point:]
	case point < 0 && n+point > -6:
		return minus + "0." + strings.Repeat("0", -n-point) + digits
	default:
		return minus + digits + "e" + strconv.Itoa(point)
	}
}

func isRange(err error) bool {
	e, ok := err.(*strconv.NumError)
	return ok && e.Err == strconv.ErrRange
}
