package request

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/internal/domain/valueform"
)

// Operands are the values of a request's placeholders.
type Operands struct{ Key, Old, Value, Context, Session string }

var anyKey = regexp.MustCompile(`\{key(64|64url|uuid|int)?\}`)

// HasKey reports whether a template has the key in some form.
func HasKey(template string) bool { return anyKey.MatchString(template) }

// Verbatim is the escape function that changes nothing.
func Verbatim(text string) string { return text }

// Fill replaces the placeholders of a template with the escaped operands, unless a pair of overrides matches.
func (o Operands) Fill(template string, escape func(string) string, overrides ...string) string {
	if !strings.Contains(template, "{") {
		return template
	}

	pairs := append(overrides, "{key}", escape(o.Key), "{value}", escape(o.Value), "{old}", escape(o.Old),
		"{context}", escape(o.Context), "{session}", escape(o.Session))
	if strings.Contains(template, "{key64") || strings.Contains(template, "{keyuuid}") {
		pairs = append(pairs,
			"{key64}", escape(base64.StdEncoding.EncodeToString([]byte(o.Key))),
			"{key64url}", escape(base64.URLEncoding.EncodeToString([]byte(o.Key))),
			"{keyuuid}", uuidOf(o.Key))
	}
	if strings.Contains(template, "{keyint}") {
		pairs = append(pairs, "{keyint}", strconv.FormatInt(integerOf(o.Key), 10))
	}

	// Building a Replacer is slow, and most templates have one placeholder.
	var used []string
	for pair := range slices.Chunk(pairs, 2) {
		if strings.Contains(template, pair[0]) {
			used = append(used, pair...)
		}
	}
	if len(used) == 2 {
		return strings.ReplaceAll(template, used[0], used[1])
	}
	return strings.NewReplacer(used...).Replace(template)
}

// uuidOf returns a UUID of version 8, which RFC 9562 leaves to applications, made of the key's hash.
func uuidOf(key string) string {
	sum := sha256.Sum256([]byte(key))
	sum[6] = sum[6]&0x0f | 0x80
	sum[8] = sum[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16])
}

// numberedKey matches the keys of the workloads register, set and counter.
var numberedKey = regexp.MustCompile(`^([rsn])(-once)?(0|[1-9]\d{0,6})(-as-[a-z]+)?$`)

// suffixes are those that such a key can have.
var suffixes = []string{
	"", valueform.Empty.Suffix(), valueform.Control.Suffix(), valueform.Binary.Suffix(), valueform.Padded.Suffix(),
}

// namedKeys are the keys that drivers use themselves.
var namedKeys = []string{ReadyKey, "bootstrap"}

// integerOf returns a positive integer that no other key has, without any state that clients would have to share.
//
// Many servers have keys of 32 bits, and hashes of that size would collide in about one long run of fifty. The usual
// keys are therefore numbered. Any other gets a larger hash, which a JSON number still represents exactly.
func integerOf(key string) int64 {
	if i := slices.Index(namedKeys, key); i >= 0 {
		return int64(i + 1)
	}

	if m := numberedKey.FindStringSubmatch(key); m != nil && slices.Contains(suffixes, m[4]) {
		const seriesSize = 10_000_000
		series := 2 * (len(suffixes)*strings.Index("rsn", m[1]) + slices.Index(suffixes, m[4]))
		if m[2] != "" {
			series++
		}
		number, _ := strconv.Atoi(m[3]) // It has at most seven digits.
		return int64((series+1)*seriesSize + number)
	}

	sum := sha256.Sum256([]byte(key))
	return int64(binary.BigEndian.Uint64(sum[:])>>12 | 1<<52)
}
