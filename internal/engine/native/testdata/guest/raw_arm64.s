#include "textflag.h"

// raw has an SVC of its own, as golang.org/x/sys/unix has.
TEXT ·raw(SB),NOSPLIT,$0-32
	MOVD	number+0(FP), R8
	MOVD	a+8(FP), R0
	MOVD	b+16(FP), R1
	SVC
	MOVD	R0, ret+24(FP)
	RET
