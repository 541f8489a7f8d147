package main

import "syscall"

const sendmmsg, recvmmsg = syscall.SYS_SENDMMSG, syscall.SYS_RECVMMSG

func newNotifier() int { return show(syscall.SYS_INOTIFY_INIT1, 0) }

func duplicate(from, to int) error { return syscall.Dup3(from, to, 0) }
