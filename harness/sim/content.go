package sim

import "slices"

// content is what a file holds at one time. It lies in pieces, so that a file grows without being
// copied. A content that is kept stays as it is: bytes once appended are never written again,
// since whatever goes back to less also gives up the room behind that.
type content struct {
	before *content // all but the last piece; nil if that is nothing
	from   int      // the size of that
	last   []byte
}

func (c *content) size() int { return c.from + len(c.last) }

// plus returns the content with a copy of p at its end, in one piece. Pieces grow with the file,
// so there are O(log size) of them, and one more for each cut.
func (c *content) plus(p []byte) content {
	next := *c
	if size := c.size(); size > 0 && len(p) > cap(c.last)-len(c.last) {
		next = content{before: new(*c), from: size, last: make([]byte, 0, max(len(p), size/2))}
	}
	next.last = append(next.last, p...)
	return next
}

// upTo leaves out the pieces that lie behind the first size bytes.
func (c *content) upTo(size int) *content {
	for c.before != nil && size <= c.from {
		c = c.before
	}
	return c
}

// cut returns the first size bytes, without room behind them.
func (c *content) cut(size int) content {
	c = c.upTo(size)
	return content{before: c.before, from: c.from, last: slices.Clip(c.last[:size-c.from])}
}

// part returns some of the bytes. They are copied only if they lie in several pieces.
func (c *content) part(from, to int) []byte {
	c = c.upTo(to)
	if from < c.from {
		return slices.Concat(c.before.part(from, c.from), c.last[:to-c.from])
	}
	return slices.Clip(c.last[from-c.from : to-c.from])
}

// joined returns a copy in one piece. It has some room, or a file that is read after each append
// would be copied each time.
func (c *content) joined() content {
	all := make([]byte, c.size(), c.size()+c.size()/4)
	for piece := c; piece != nil; piece = piece.before {
		copy(all[piece.from:], piece.last)
	}
	return content{last: all}
}
