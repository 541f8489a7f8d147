#include "textflag.h"

// raw has a SYSCALL of its own, as golang.org/x/sys/unix has.
TEXT ·raw(SB),NOSPLIT,$0-32
	MOVQ	number+0(FP), AX
	MOVQ	a+8(FP), DI
	MOVQ	b+16(FP), SI
	SYSCALL
	MOVQ	AX, ret+24(FP)
	RET
