// Package randomtest finds the random streams of a simulated world, so that a test notices a stream
// that a fork does not reach.
package randomtest

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
)

// Streams returns the state of every generator that is reachable from root, by its path. It follows
// pointers, slices and the fields of assay's own structs.
func Streams(root any) map[string]string {
	type visit struct {
		address uintptr
		of      reflect.Type
	}
	found, seen := map[string]string{}, map[visit]bool{}
	var walk func(path string, v reflect.Value)
	walk = func(path string, v reflect.Value) {
		switch t := v.Type(); {
		case t == reflect.TypeFor[rand.PCG](), t == reflect.TypeFor[rand.ChaCha8]():
			found[path] = fmt.Sprint(v)
		case t.Kind() == reflect.Pointer && !v.IsNil() && !seen[visit{v.Pointer(), t}]:
			seen[visit{v.Pointer(), t}] = true
			walk(path, v.Elem())
		case t.Kind() == reflect.Slice && t.Elem().Kind() != reflect.Uint8:
			for i := range v.Len() {
				walk(fmt.Sprintf("%s[%d]", path, i), v.Index(i))
			}
		case t.Kind() == reflect.Struct && strings.Contains(t.PkgPath(), "/assay/harness"):
			for i := range v.NumField() {
				walk(path+"."+t.Field(i).Name, v.Field(i))
			}
		}
	}
	walk("", reflect.ValueOf(root))
	return found
}
