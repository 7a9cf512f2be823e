// A teller in C: see teller/teller.go. It tells no monotonic time.
#define _GNU_SOURCE
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <ucontext.h>
#include <unistd.h>

enum { TRAP_FLAG = 0x100, JUMP_SIZE = 5 };

static long long function;

// stepped runs after every instruction. Inside the first bytes of the function it
// says so, and waits for a byte before it returns there.
static void stepped(int sig, siginfo_t *info, void *context) {
	greg_t *regs = ((ucontext_t *)context)->uc_mcontext.gregs;
	char c;
	if (regs[REG_RIP] > function && regs[REG_RIP] < function + JUMP_SIZE) {
		regs[REG_EFL] &= ~TRAP_FLAG;
		write(1, "inside\n", 7);
		read(0, &c, 1);
	}
}

// step_through calls the function, with arguments that suit all three of the vDSO.
static void step_through(void) {
	struct timespec t;
	sigaction(SIGTRAP, &(struct sigaction){.sa_sigaction = stepped, .sa_flags = SA_SIGINFO | SA_ONSTACK}, NULL);
	__builtin_ia32_writeeflags_u64(__builtin_ia32_readeflags_u64() | TRAP_FLAG);
	((int (*)(long, void *))function)(0, &t);
	__builtin_ia32_writeeflags_u64(__builtin_ia32_readeflags_u64() & ~TRAP_FLAG);
}

int main(void) {
	char way[64], aside[32 << 10]; // a stack for handlers, just above that of the thread, as Go's may be
	while (fgets(way, sizeof way, stdin)) {
		struct timespec t = {0};
		struct timeval v = {0};
		if (sscanf(way, "step through %lld", &function) == 1) step_through();
		else if (!strcmp(way, "sigaltstack\n")) sigaltstack(&(stack_t){.ss_sp = aside, .ss_size = sizeof aside}, NULL);
		else if (!strcmp(way, "gettimeofday\n")) gettimeofday(&v, NULL);
		else if (!strcmp(way, "time\n")) t.tv_sec = time(NULL);
		else if (!strcmp(way, "raw\n")) syscall(SYS_clock_gettime, CLOCK_REALTIME, &t);
		else if (!strcmp(way, "raw gettimeofday\n")) syscall(SYS_gettimeofday, &v, NULL);
		else if (!strcmp(way, "raw time\n")) t.tv_sec = syscall(SYS_time, NULL);
		else clock_gettime(CLOCK_REALTIME, &t);
		printf("%ld 0\n", (t.tv_sec + v.tv_sec) * 1000000000 + t.tv_nsec + v.tv_usec * 1000);
		fflush(stdout);
	}
}
