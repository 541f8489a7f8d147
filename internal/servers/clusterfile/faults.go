package clusterfile

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	windowTimeouts   = 10
	recoveryTimeouts = 30
	leastRecovery    = 2 * time.Second
)

var (
	faultKeys = new(keySet)

	keyFaultTimeout = declare(faultKeys, "timeout", aDuration(time.Millisecond, 5*time.Minute).or(time.Second), about{
		doc:     "Scales the lengths of faults. Take your election timeout.",
		example: `"500ms"`,
	})
	keyWindow = declare(faultKeys, "window", aDuration(time.Millisecond, 10*time.Hour), about{
		doc: "raftsim injects faults for this long, once the cluster has formed. Some seeds take two or three windows. " +
			"Raise it for longer runs.",
		example: `"20s"`, otherwise: timeouts(windowTimeouts),
	})
	keyRecovery = declare(faultKeys, "recovery", aDuration(leastRecovery, 10_000*time.Second), about{
		doc: "Clients must get responses within this time after the faults. It must also hold a whole start of a " +
			"server: for a start of 45 s, take 2m.",
		example: `"1m"`, otherwise: timeouts(recoveryTimeouts) + ", at least " + leastRecovery.String(),
	})
	keyProgress = declare(faultKeys, "progress", aDuration(time.Millisecond, time.Hour), about{
		doc: "Clients must get responses within this time during the faults. It must be at least `timeout`. `window` " +
			"must hold it and three timeouts of an operation.",
		example: `"5s"`, otherwise: "not checked",
	})
	keyWork = declare(faultKeys, "work", aDuration(time.Millisecond, 10*time.Hour).or(time.Second), about{
		doc:     "The virtual time that all programs may work between two responses.",
		example: `"3s"`,
	})
	keySurvives = declare(faultKeys, "survives", aListOfFaults(), about{
		doc:     "The permitted faults.",
		example: `["kill", "partition"]`, otherwise: "all faults",
	})
	keyExceptFaults = declare(faultKeys, "except", aListOfFaults(), about{
		doc:     "Faults to leave out.",
		example: `["rot"]`,
	})
)

func aListOfFaults() valueType[[]string] {
	return typeOf(syntax{words: "list of faults", schema: listOf(definition(faultDefinition))}, table.list)
}

// timeouts describes a default that is a multiple of File.Timeout.
func timeouts(n int) string { return fmt.Sprintf("%d times `faults.timeout`", n) }

func (f *File) readFaults(t table) {
	f.Timeout = keyFaultTimeout.read(t)
	f.Window = keyWindow.readOr(t, windowTimeouts*f.Timeout)
	f.Recovery = keyRecovery.readOr(t, max(recoveryTimeouts*f.Timeout, leastRecovery))
	f.Progress = keyProgress.readAtLeast(t, f.Timeout)
	f.Work = keyWork.read(t)
	named := func(k key[[]string]) (names []string) {
		for _, name := range k.read(t) {
			name = strings.ToLower(strings.TrimSpace(name))
			if err := f.faults.Check(name, ""); err != nil {
				k.fail(t, "%v", err)
			}
			names = append(names, name)
		}
		return names
	}
	f.Named = named(keySurvives)
	f.Survives = slices.Clone(f.Named)
	if !keySurvives.in(t) {
		f.Survives = slices.Clone(f.faults.Names)
	}
	except := named(keyExceptFaults)
	f.Survives = slices.DeleteFunc(f.Survives, func(name string) bool { return slices.Contains(except, name) })
}
