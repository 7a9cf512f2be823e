// func call(f, a, b uintptr) int64
// The frame is the C function's stack.
TEXT ·call(SB), 0, $4096-32
	MOVD f+0(FP), R2
	MOVD a+8(FP), R0
	MOVD b+16(FP), R1
	MOVD RSP, R20
	ADD  $4080, R20, R3
	MOVD R3, RSP
	CALL (R2)
	MOVD R20, RSP
	MOVD R0, ret+24(FP)
	RET
