package overlay

// addMemoryOfC connects caddresses.go.txt to the calls of kernel.go.txt.
func (l *library) addMemoryOfC() {
	const kernel = "runtime/simkernel.go"
	l.files["runtime/simcaddresses.go"] = textOf("caddresses.go")
	l.insert(
		change{kernel, "func simBoot(", "simClearOpenAddresses()"},
		change{kernel, "func simMap(", "if a[3]&simNoReplace != 0 { return simMapIfFree(a) }"},
		change{kernel, "func simMap(", "if a[3]&(simLowAddresses|_MAP_FIXED|simNoReplace) == simLowAddresses { return simAsk(simRealMap, a) } // the host refuses it"},
		change{kernel, "func simMap(", "if a[3]&(simShared|_MAP_ANON) == simShared && a[2]&_PROT_WRITE == 0 { simHasSharedFile = true }"},
		change{"runtime/simscheduler.go", "func simSyscall(", "if simIsAboutMappings(number) { return simMapForGo(number, a, b, c, d, e, f) }"},
		change{"runtime/signal_unix.go", "func sighandler(", "simCheckBuffer(sig, (&sigctxt{info, ctxt}).sigsp())"},
		change{kernel, "which := (at - simHome)", "if at < simHome { which = (simFiles - simHome) / simRange } // it may be a file"},
	)
	l.replace(
		change{kernel, "} else if at < simReserved ||", "} else if at < simReserved && !simIsOpen(at, size) ||"},
		change{kernel, "case at < simReserved || at+size", "case at < simReserved && !simIsOpen(at, size) || at+size"},
		change{kernel, "case at < simReserved || old", "case at < simReserved && !simIsOpen(at, old) || old"},
		change{kernel, "case at >= simFiles:", "case at >= simFiles || at < simHome:"},
		change{kernel, "at = simReal(9, at, size,", "at = simMapReal(at, size,"},
	)
}
