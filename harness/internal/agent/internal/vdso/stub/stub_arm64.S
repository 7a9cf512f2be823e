// The stub of stub_amd64.S for arm64, whose vDSO has no time. A system call
// changes no register but x0.
//
// Run ./assemble after a change.
	.set SYS_clock_gettime, 113
	.set SYS_gettimeofday, 169
	.set SYS_mmap, 222
	.set SYS_madvise, 233

	.text
slots:	.fill 10,8,0
anchor:	.quad 0
turn:	.byte 0

	.org 0x60              // the entries; a function that has not signed its
	autiasp                // return address skips the first instruction
	b clock_gettime
	autiasp
	b gettimeofday

clock_gettime:                 // (w0 clock, x1 timespec)
	mov x9, x1
	mov x10, #1
	cbz w0, wall           // CLOCK_REALTIME
	cmp w0, #5             // CLOCK_REALTIME_COARSE
	b.eq wall
	mov x8, #SYS_clock_gettime
	svc #0
	ret

gettimeofday:                  // (x0 timeval or null, x1 timezone or null)
	mov x9, x0
	mov x10, #1000
	mov x0, #0
	cbz x1, 1f
	mov x8, #SYS_gettimeofday
	svc #0
1:	cbnz x9, wall
	ret

// wall stores the changed clock at x9, as seconds and units of x10 nanoseconds,
// records the reading, and returns 0.
wall:	sub sp, sp, #16
	mov x0, #0
	mov x1, sp
	mov x8, #SYS_clock_gettime
	svc #0
	ldp x0, x1, [sp], #16
	ldr w13, billion
	madd x11, x0, x13, x1  // the true time
	adr x7, turn
1:	ldarb w6, [x7]
	adr x5, slots
	tbz w6, #0, 2f
	add x5, x5, #40
2:	ldp x0, x1, [x5]       // offset, drift
	ldp x2, x3, [x5, #16]  // since, until
	ldr x4, [x5, #32]      // period
	dmb ishld
	ldrb w5, [x7]
	cmp w5, w6
	b.ne 1b                // the slot may have been written meanwhile

	mov x12, #0            // how far the clock is off
	cmp x11, x3
	b.ge 3f                // the setting has ended
	sub x2, x11, x2
	sdiv x4, x2, x4        // 0 if there is no period
	tbnz x4, #0, 3f
	mul x3, x2, x1
	smulh x4, x2, x1
	extr x3, x4, x3, #32
	add x12, x0, x3
3:	add x1, x11, x12
	udiv x0, x1, x13
	msub x1, x0, x13, x1
	udiv x1, x1, x10
	stp x0, x1, [x9]

	ldr x7, anchor
	ldr x6, [x7]           // the page of the readings, which the first call maps
	cbnz x6, 4f
	mov x0, #0
	mov x1, #4096
	mov x2, #3             // PROT_READ | PROT_WRITE
	mov x3, #0x22          // MAP_PRIVATE | MAP_ANONYMOUS
	mov x4, #-1
	mov x5, #0
	mov x8, #SYS_mmap
	svc #0
	tbnz x0, #63, 6f
	mov x6, x0
	mov x2, #18            // MADV_WIPEONFORK
	mov x8, #SYS_madvise
	svc #0
	stlr x6, [x7]
4:	stp x11, x12, [x6], #16
5:	ldxr x0, [x6]
	add x0, x0, #1
	stlxr w1, x0, [x6]
	cbnz w1, 5b
6:	mov x0, #0
	ret

billion:
	.word 1000000000
