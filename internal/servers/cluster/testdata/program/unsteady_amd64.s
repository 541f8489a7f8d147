// ticks reads the time stamp counter of the real processor.
TEXT ·ticks(SB),$0-8
	RDTSC
	MOVQ	AX, ret+0(FP)
	RET
