package machine

import "slices"

// content is the data of a file. Holes take no memory, because databases reserve large files.
type content struct {
	size   int64
	blocks [][]byte // of blockSize, or shorter; what is missing is zero
}

const blockSize = 64 << 10

// maxWritten bounds the offset of a write, because even a hole takes an entry in the list of blocks.
const maxWritten = 256 << 30

// readAt fills b from an offset, and returns the number of bytes read.
func (c *content) readAt(b []byte, off int64) int {
	n := int(max(0, min(int64(len(b)), c.size-off)))
	for part := b[:n]; len(part) > 0; {
		i, from := int(off/blockSize), int(off%blockSize)
		k := min(len(part), blockSize-from)
		copied := 0
		if i < len(c.blocks) && from < len(c.blocks[i]) {
			copied = copy(part[:k], c.blocks[i][from:])
		}
		clear(part[copied:k])
		part, off = part[k:], off+int64(k)
	}
	return n
}

func (c *content) writeAt(b []byte, off int64) {
	if len(b) == 0 {
		return
	}
	end := off + int64(len(b))
	c.size = max(c.size, end)
	if n := int((end + blockSize - 1) / blockSize); n > len(c.blocks) {
		c.blocks = append(c.blocks, make([][]byte, n-len(c.blocks))...)
	}
	for len(b) > 0 {
		block, from := &c.blocks[off/blockSize], int(off%blockSize)
		k := min(len(b), blockSize-from)
		if old := len(*block); from+k > old {
			*block = slices.Grow(*block, from+k-old)[:from+k]
			clear((*block)[old:])
		}
		copy((*block)[from:], b[:k])
		b, off = b[k:], off+int64(k)
	}
}

// behind returns a copy of what was written from off on, in pieces by their offset. Holes are left out.
func (c *content) behind(off int64) map[int64][]byte {
	pieces := map[int64][]byte{}
	for i := off / blockSize; i < int64(len(c.blocks)); i++ {
		if b := from(c.blocks[i], off-i*blockSize); len(b) > 0 {
			pieces[max(off, i*blockSize)] = slices.Clone(b)
		}
	}
	return pieces
}

// resize truncates the content, or extends it with zeros.
func (c *content) resize(size int64) {
	if size < c.size {
		if whole := int(size / blockSize); whole < len(c.blocks) {
			rest := int(size % blockSize)
			c.blocks[whole] = c.blocks[whole][:min(rest, len(c.blocks[whole]))]
			clear(c.blocks[whole+1:])
			c.blocks = c.blocks[:whole+1]
		}
	}
	c.size = size
}

// written returns the end of the last byte that was written. All later bytes are zero.
func (c *content) written() int64 {
	for i, block := range slices.Backward(c.blocks) {
		if len(block) > 0 {
			return int64(i)*blockSize + int64(len(block))
		}
	}
	return 0
}

// isHole reports whether the page of an offset takes no memory, because it was never written.
func (c *content) isHole(off int64) bool {
	i, page := int(off/blockSize), int(off%blockSize)/pageSize*pageSize
	return i >= len(c.blocks) || page >= len(c.blocks[i])
}
