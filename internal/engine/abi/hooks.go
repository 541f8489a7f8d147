package abi

// Hooked has the functions of the C library that are places, by SimHook.Kind.
var Hooked = [SimHookKinds][]string{
	SimHookMutex:         {"pthread_mutex_lock", "pthread_mutex_trylock", "pthread_mutex_timedlock", "mtx_lock"},
	SimHookReadWriteLock: {"pthread_rwlock_rdlock", "pthread_rwlock_tryrdlock", "pthread_rwlock_wrlock", "pthread_rwlock_trywrlock"},
	SimHookSpinLock:      {"pthread_spin_lock"},
	SimHookWait:          {"pthread_cond_wait", "pthread_cond_timedwait", "cnd_wait", "sem_wait", "sem_trywait"},
	SimHookWake:          {"pthread_cond_signal", "pthread_cond_broadcast", "cnd_signal", "cnd_broadcast", "sem_post"},
}
