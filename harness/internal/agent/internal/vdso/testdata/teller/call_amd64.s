// func call(f, a, b uintptr) int64
// The frame is the C function's stack.
TEXT ·call(SB), 0, $4096-32
	MOVQ f+0(FP), AX
	MOVQ a+8(FP), DI
	MOVQ b+16(FP), SI
	MOVQ SP, BX
	ADDQ $4096, SP
	ANDQ $~15, SP
	CALL AX
	MOVQ BX, SP
	MOVQ AX, ret+24(FP)
	RET
