# Replacements for the vDSO's clock_gettime, gettimeofday and time. They ask the
# kernel for the true time and, until the setting ends, answer
#
#     true + offset + (true - since) * drift
#
# except in every second period, if the setting has one.
#
# They live in the unused end of a process's own vDSO pages, which the process
# may execute but only the agent writes. The Go types header and Readings have
# the layout of the data here.
#
# Run ./assemble after a change.
	.set SYS_mmap, 9
	.set SYS_madvise, 28
	.set SYS_gettimeofday, 96
	.set SYS_clock_gettime, 228

	.text
slots:	.fill 10,8,0       # two settings: offset, drift (Q32), since, until, period
anchor:	.quad 0            # address of the writable word that points to the readings
turn:	.byte 0            # counts the settings; its lowest bit is the slot in force

	.org 0x60          # the entries, 8 bytes apart
	jmp clock_gettime
	.org 0x68
	jmp gettimeofday
	.org 0x70
	jmp time

clock_gettime:             # (edi clock, rsi timespec)
	testl %edi,%edi        # CLOCK_REALTIME
	jz 1f
	cmpl $5,%edi           # CLOCK_REALTIME_COARSE, which may be as fine as it likes
	je 1f
	movl $SYS_clock_gettime,%eax
	syscall
	ret
1:	pushq %rsi
	call wall
	popq %rsi
	movq %rax,(%rsi)
	movq %rdx,8(%rsi)
	xorl %eax,%eax
	ret

gettimeofday:              # (rdi timeval or null, rsi timezone or null)
	testq %rdi,%rdi
	jz 1f
	pushq %rdi
	pushq %rsi
	call wall
	popq %rsi
	popq %rdi
	movq %rax,(%rdi)
	movl %edx,%eax
	xorl %edx,%edx
	movl $1000,%ecx
	divl %ecx
	movq %rax,8(%rdi)
1:	xorl %eax,%eax
	testq %rsi,%rsi
	jz 2f
	xorl %edi,%edi
	movl $SYS_gettimeofday,%eax
	syscall
2:	ret

time:                      # (rdi seconds or null)
	pushq %rdi
	call wall
	popq %rdi
	testq %rdi,%rdi
	jz 1f
	movq %rax,(%rdi)
1:	ret

# wall returns the changed clock, seconds in rax and nanoseconds in rdx, and
# records the reading.
wall:	subq $16,%rsp
	xorl %edi,%edi
	movq %rsp,%rsi
	movl $SYS_clock_gettime,%eax
	syscall
	imulq $1000000000,(%rsp),%rdi
	addq 8(%rsp),%rdi      # the true time
1:	movb turn(%rip),%cl
	leaq slots(%rip),%rsi
	testb $1,%cl
	jz 2f
	addq $40,%rsi
2:	xorl %r8d,%r8d         # how far the clock is off
	cmpq 24(%rsi),%rdi
	jge 3f                 # the setting has ended
	movq %rdi,%r9
	subq 16(%rsi),%r9
	movq 32(%rsi),%r10
	testq %r10,%r10
	jz 5f
	movq %r9,%rax
	cqto
	idivq %r10
	testb $1,%al
	jnz 3f                 # an odd period
5:	movq %r9,%rax
	imulq 8(%rsi)
	shrdq $32,%rdx,%rax
	addq (%rsi),%rax
	movq %rax,%r8
3:	cmpb turn(%rip),%cl
	jne 1b                 # the slot may have been written meanwhile
	movq %rdi,(%rsp)
	movq %r8,8(%rsp)
	call readings
	testq %rax,%rax
	js 4f
	movups (%rsp),%xmm0
	movaps %xmm0,(%rax)    # one store, so that both are of one thread
	lock incq 16(%rax)
4:	popq %rax
	popq %rdx
	addq %rdx,%rax
	xorl %edx,%edx
	movl $1000000000,%ecx
	divq %rcx
	ret

# readings returns the page of the readings in rax, or a negative error. The
# first call maps it. Of threads that do so at once the last one wins.
readings:
	movq anchor(%rip),%rax
	movq (%rax),%rax
	testq %rax,%rax
	jnz 1f
	xorl %edi,%edi
	movl $4096,%esi
	movl $3,%edx           # PROT_READ | PROT_WRITE
	movl $0x22,%r10d       # MAP_PRIVATE | MAP_ANONYMOUS
	orq $-1,%r8
	xorl %r9d,%r9d
	movl $SYS_mmap,%eax
	syscall
	testq %rax,%rax
	js 1f
	movq %rax,%rdi
	movl $18,%edx          # MADV_WIPEONFORK: a child counts from zero
	movl $SYS_madvise,%eax
	syscall
	movq anchor(%rip),%rax
	movq %rdi,(%rax)
	movq %rdi,%rax
1:	ret
