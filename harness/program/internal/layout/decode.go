package layout

import "encoding/binary"

// kind is what an instruction means for the order of the code.
type kind uint8

const (
	plain       kind = iota
	call             // relative
	jump             // relative
	branch           // a relative conditional jump
	ret              // return
	ownAddress       // loads its own address, as every trap does
	unsupported      // not understood, or dependent on its address in another way
)

// instr is one amd64 instruction. A call, jump or branch ends with a 32-bit displacement.
type instr struct {
	at, end int
	kind    kind
}

// target returns the offset to which a call, jump or branch leads.
func (in instr) target(code []byte) int {
	return in.end + int(int32(binary.LittleEndian.Uint32(code[in.end-4:])))
}

func (in instr) relative() bool { return in.kind == call || in.kind == jump || in.kind == branch }

// The operands that follow each opcode, in rows of 16 as in the processor manuals:
//
//	.  not supported   n  none      m  ModRM              b  ModRM and 8 bits   d  ModRM and 32 bits
//	1  8 bits          4  32 bits   w  32 or 64 bits      t  ModRM, and 32 bits if it is a test
//	c  call            j  jump      J  conditional jump   r  return
const (
	oneByte = "" +
		".m.m.....m.m...." +
		"................" +
		".m.m.....m.m...." +
		".m.m....mmmm...." +
		"................" +
		"nnnnnnnnnnnnnnnn" +
		"...m....4d1b...." +
		"................" +
		"bd.bmmmmmmmm.m.m" +
		"n.......nn......" +
		"................" +
		"........wwwwwwww" +
		"bb.r..bd........" +
		"mmmm............" +
		"........cj......" +
		".......t.......m"
	twoBytes = "" + // after 0x0f
		"...........n...." +
		"mmmmmmmm........" +
		"........mmmmmmmm" +
		"........m.b....." + // 0x38 and 0x3a have a third byte
		"mmmmmmmmmmmmmmmm" +
		"mmmmmmmmmmmmmmmm" +
		"mmmmmmmmmmmmmmmm" +
		"bbbbmmm.......mm" +
		"JJJJJJJJJJJJJJJJ" +
		"mmmmmmmmmmmmmmmm" +
		"...............m" +
		"......mmm...mmmm" +
		"..b.bbb........." +
		"mmmmmmmmmmmmmmmm" +
		"mmmmmmmmmmmmmmmm" +
		"mmmmmmmmmmmmmmm."
)

// decode returns the instruction at an offset. It knows the instructions that wazero emits for Go programs.
func decode(code []byte, at int) instr {
	var b [24]byte // with room for the longest instruction, so that only its end needs a check
	copy(b[:], code[at:])
	n, narrow, wide := 0, false, false
	if b[n] == 0x66 || b[n] == 0xf2 || b[n] == 0xf3 {
		narrow, n = b[n] == 0x66, n+1
	}
	if b[n]&0xf0 == 0x40 { // REX
		wide, n = b[n]&8 != 0, n+1
	}
	opcode := b[n]
	form := oneByte[opcode]
	if n++; opcode == 0x0f {
		if form = twoBytes[b[n]]; b[n] == 0x38 || b[n] == 0x3a {
			n++
		}
		n++
	}
	k, immediate := plain, 0
	switch form {
	case '.':
		k = unsupported
	case '1', 'b':
		immediate = 1
	case '4', 'd':
		immediate = 4
	case 'w':
		if immediate = 4; wide {
			immediate = 8
		}
	case 't':
		if b[n]>>3&7 < 2 {
			immediate = 4
		}
	case 'c':
		k, immediate = call, 4
	case 'j':
		k, immediate = jump, 4
	case 'J':
		k, immediate = branch, 4
	case 'r':
		k = ret
	}
	if form == 'm' || form == 'b' || form == 'd' || form == 't' {
		size, relative := operand(b[n:])
		if n += size; relative {
			const lea = 0x8d
			if k = unsupported; opcode == lea && int32(binary.LittleEndian.Uint32(b[n-4:])) == int32(-n) {
				k = ownAddress
			}
		}
	}
	if n += immediate; at+n > len(code) || narrow && immediate >= 4 {
		k = unsupported
	}
	return instr{at, at + n, k}
}

// operand returns the size of an operand that begins with a ModRM byte, and whether its address is
// relative to the instruction.
func operand(b []byte) (size int, relative bool) {
	mod, base := b[0]>>6, b[0]&7
	if size = 1; mod != 3 && base == 4 { // a SIB byte follows
		size, base = 2, b[1]&7
	}
	switch {
	case mod == 0 && base == 5:
		return size + 4, size == 1
	case mod == 1:
		return size + 1, false
	case mod == 2:
		return size + 4, false
	}
	return size, false
}
