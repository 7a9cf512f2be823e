package simstore

import (
	"strconv"
	"strings"
)

// This file maps the workload's keys to those of the store, for the variations keyspaces and
// binary-keys. With both, the key r17 is
//
//	log/ | filler | r5

// keyspaces are the prefixes that have the setting's rules. Neighbouring keys of the workload have the
// same name in different ones.
var keyspaces = [...]string{outerKeyspace + "a/", outerKeyspace + "b/", "log/"}

// outerKeyspace encloses some of the keyspaces. No key follows its rules, or the default ones. Both
// promise nothing, so a node that applies them breaks a claim.
const outerKeyspace = "app/"

// keyFiller stands before the name in a binary key. It ends with the key's last zero byte.
const keyFiller = "\x00\xff\n %2F/../?\x00"

// StoredKey returns the store's key for one of the workload.
func (p *Profile) StoredKey(name string) string {
	if !p.keyspaces && !p.binaryKeys {
		return name
	}
	stem, number, numbered := cutNumber(name)
	prefix := ""
	if p.keyspaces {
		prefix = keyspaces[number%len(keyspaces)]
		if numbered {
			number /= len(keyspaces)
			name = stem + strconv.Itoa(number)
		}
	}
	if !p.binaryKeys {
		return prefix + name
	}
	size := 0
	if number%4 == 3 { // the limits of a one-byte varint, of a byte and of the HTTP API
		size = [...]int{128, 4096, 256, 4096}[number/4%4]
	}
	return prefix + strings.Repeat("\xfe", max(0, size-len(prefix)-len(keyFiller)-len(name))) + keyFiller + name
}

// workloadKey is the inverse of StoredKey. It returns the store's own keys unchanged.
func (p *Profile) workloadKey(key string) string {
	name, space := key, -1
	for i := 0; p.keyspaces && i < len(keyspaces) && space < 0; i++ {
		if rest, ok := strings.CutPrefix(key, keyspaces[i]); ok {
			name, space = rest, i
		}
	}
	if p.binaryKeys {
		if _, rest, ok := strings.CutLast(name, keyFiller); ok {
			name = rest
		}
	}
	if space < 0 {
		return name
	}
	if stem, number, ok := cutNumber(name); ok {
		return stem + strconv.Itoa(number*len(keyspaces)+space)
	}
	return name
}

// cutNumber splits off the decimal number at the end of a name. One with a leading zero is no number.
func cutNumber(name string) (stem string, number int, ok bool) {
	stem = strings.TrimRight(name, "0123456789")
	digits := name[len(stem):]
	number, err := strconv.Atoi(digits)
	if err != nil || len(digits) > 1 && digits[0] == '0' {
		return name, 0, false
	}
	return stem, number, true
}
