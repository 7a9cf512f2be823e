package wasm

import (
	"bytes"
	"errors"
)

// Image is the content of a module that describes the Go program in it.
type Image struct {
	// Memory is the initial memory, up to the last byte that the module initializes.
	Memory []byte
	bodies [][]byte
}

// maxImage bounds Image.Memory. It is the memory limit of a process.
const maxImage = 1<<31 - 1

// ReadImage reads a module that Go's linker has made. The image refers to module.
func ReadImage(module []byte) (*Image, error) {
	in := &reader{b: module}
	if !bytes.Equal(in.take(len(wasmHeader)), wasmHeader) {
		return nil, errors.New("not a version 1 WebAssembly module")
	}
	image := &Image{}
	for len(in.b) > 0 && in.err == nil {
		id := in.take(1)[0]
		section := &reader{b: in.take(int(in.uint()))}
		switch id {
		case codeSection:
			for n := section.uint(); n > 0 && section.err == nil; n-- {
				image.bodies = append(image.bodies, section.take(int(section.uint())))
			}
		case dataSection:
			pieces, size := readData(section), int64(0)
			for _, p := range pieces {
				if size = max(size, p.at+int64(len(p.data))); p.at < 0 || size > maxImage {
					return nil, errors.New("the WebAssembly module has a data segment outside its memory")
				}
			}
			image.Memory = make([]byte, size)
			for _, p := range pieces {
				copy(image.Memory[p.at:], p.data)
			}
		}
		if section.err != nil {
			return nil, section.err
		}
	}
	return image, in.err
}

// Constants returns the 64-bit constants in a function, which include the addresses of the variables
// that it uses. The index counts the module's own functions, without imports.
func (m *Image) Constants(index int) (values []uint64) {
	if index < 0 || index >= len(m.bodies) {
		return nil
	}
	for _, in := range readFunction(&reader{b: m.bodies[index]}).code {
		if in.op == opI64Const {
			values = append(values, uint64(in.arg))
		}
	}
	return values
}
