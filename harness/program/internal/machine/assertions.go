package machine

import (
	"bytes"
	"path"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/antithesis"
)

// AssertionsPath is the device for the output of the Antithesis SDK; see [Program].Assertions.
const AssertionsPath = "/dev/assertions"

// assertionsFile passes on what is written immediately, so that no fault can affect it.
type assertionsFile struct {
	device
	receive func(now int64, output []byte)
}

func (f assertionsFile) write(p *process, b []byte) (int, errno) {
	f.receive(p.now, b)
	return len(b), success
}

// provideAssertions creates the device. Other machines lack it, so their inode numbers do not depend on it.
func (m *Machine) provideAssertions(receive func(now int64, output []byte)) error {
	dir, err := m.disk.mkdirs(path.Dir(AssertionsPath))
	if err == nil {
		f := m.disk.inode(characterDevice, 0)
		f.device = assertionsFile{receive: receive}
		bind(place{dir, path.Base(AssertionsPath), f})
	}
	return err
}

// linksSDK reports whether a program has functions of the SDK's output package, which the variants
// that do nothing lack. The name is joined at run time, because a program may contain this code.
func linksSDK(code []byte) bool {
	return bytes.Contains(code, []byte(path.Join(antithesis.GoModule, "internal.")))
}

// Asserts reports whether the program contains an enabled Antithesis SDK.
func (x *Executable) Asserts() bool { return x.asserts }

// SetCatalog provides the result of [Executable.Catalog]. Only the first call has an effect.
func (x *Executable) SetCatalog(list func() []harness.Assertion) {
	x.catalog.CompareAndSwap(nil, &list)
}

// Catalog returns the assertions in the program's source code, or nil if they are unknown.
func (x *Executable) Catalog() []harness.Assertion {
	if list := x.catalog.Load(); list != nil && x.asserts {
		return (*list)()
	}
	return nil
}
