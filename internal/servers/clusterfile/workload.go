package clusterfile

import (
	"errors"
	"slices"
	"strings"
	"time"

	"raftsim/internal/servers/workplan"
)

var builtInModels = []string{"kv", "register", "lock", "log", "set", "queue"}

var (
	workloadKeys = new(keySet)

	keyModel = declare(workloadKeys, "model", aWordOfWorkload(append(builtInModels, "own")...).or("kv"), about{
		doc: "The model, which says which operations there are, and which responses are right. It is required if all " +
			"clients are Go programs.",
		example: `"kv"`,
	})
	keyReads = declare(workloadKeys, "reads", aWordOfWorkload("linearizable", "monotonic", "stale"), about{
		doc: "The consistency model of reads. `monotonic` and `stale` allow old values. Only for `kv`, `register`, " +
			"`log` and `set`.",
		example: `"stale"`, otherwise: "`\"linearizable\"`",
	})
	keyOperations = declare(workloadKeys, "operations", aMapOfWeights(), about{
		doc: "The operations that clients do, and their weights: a higher weight makes an operation more frequent. For a client with " +
			"requests, the default includes only the operations for which you give a request.",
		example: "{ get = 2, put = 1 }", otherwise: "those of the model, with equal weights",
	})
	keyUnjudged = declare(workloadKeys, "unjudged", aMapOfWeights(), about{
		doc: "Further operations whose responses the model does not check, such as compactions, and their weights. Your own checker " +
			"still gets their records, and may ignore them.",
		example: "{ compact = 1 }",
	})
	keyAlways = declare(workloadKeys, "always", aList(), about{
		doc: "Each seed chooses a subset of the operations. The operations in this list are in every subset, as is the write of a " +
			"built-in model.",
		example: `["get"]`, otherwise: "the write of a built-in model",
	})
	keySeldom = declare(workloadKeys, "seldom", aList(), about{
		doc: "Operations that only one run in five has. Name those that leave the cluster weak for long, such as the " +
			"replacement of a member.",
		example: `["compact"]`,
	})
	keyFinal = declare(workloadKeys, "final", aList(), about{
		doc: "Only for the model `own`: the operations that must get a response after the faults. Put a read first and " +
			"a write second.",
		example: `["balance", "deposit"]`, otherwise: "all that no client reserves, by name",
	})
	keyCurrentReads = declare(workloadKeys, "current_reads", aList(), about{
		doc:     "Only for the model `own`: operations that must return the newest value. [Setups](../servers/setups.md) ask for them.",
		example: `["balance"]`,
	})
	keyWrites = declare(workloadKeys, "writes", aList(), about{
		doc:     "Only for the model `own`: operations that change that value.",
		example: `["deposit"]`,
	})
	keyKeys = declare(workloadKeys, "keys", aNumber(1, 1000), about{
		doc:     "The maximum number of keys. Each seed chooses how many of them its run uses.",
		example: "5", otherwise: "3; 1 for `register`",
	})
	keyPause = declare(workloadKeys, "pause", aPause().or(100*time.Millisecond), about{
		doc:     "The mean time between two operations of a client.",
		example: `"30ms"`,
	})
	keyOperationTimeout = declare(workloadKeys, "timeout", aDuration(time.Millisecond, 30*time.Minute).or(time.Second), about{
		doc:     "The time limit of one operation.",
		example: `"2s"`,
	})
	keyMilestones = declare(workloadKeys, "milestones", aList(), about{
		doc: "Names of milestones, which are situations that your programs report. A campaign keeps a separate count for each listed " +
			"name.",
		example: `["snapshot sent"]`,
	})
	keyIgnoredAssertions = declare(workloadKeys, "ignored_assertions", aList(), about{
		doc:     "Assertions whose failure is not a violation. The report mentions the omitted check as an exemption.",
		example: `["cache is warm"]`,
	})

	keyReserved = declare(clientKeys, "operations", aList(), about{
		doc: "Reserves these operations: only these clients do them, and they do no others. At least one `[[client]]` must lack this " +
			"key; its clients do the remaining operations.",
		example: `["compact"]`, otherwise: "all that no table reserves",
	})
	keyClientFinal = declare(clientKeys, "final", aList(), about{
		doc: "These clients do the listed operations after the faults, and each must get a response. The other clients begin their " +
			"final operations only afterwards.",
		example: `["compact"]`,
	})
	keyClientPause = declare(clientKeys, "pause", aPause(), about{
		doc:     "The mean time between two operations of one of these clients.",
		example: `"1s"`, otherwise: "that of `[workload]`",
	})
)

func aPause() valueType[time.Duration] { return aDuration(time.Millisecond, time.Hour) }

// aWordOfWorkload leaves it to workplan.Settings.Plan to refuse other words.
func aWordOfWorkload(words ...string) valueType[string] {
	return valueType[string]{syntax: aWord(words...).syntax, read: table.text}
}

func aMapOfWeights() valueType[map[string]int] {
	weight := aNumber(1, 1_000_000)
	return typeOf(aMap("table of "+weight.words, weight.schema).syntax, func(outer table, key string) map[string]int {
		t, all := outer.table(key), map[string]int{}
		for _, name := range t.keys() {
			all[name] = int(weight.read(t, name, 1))
		}
		return all
	})
}

// modelOf returns the model of a file. It has a default only if a client has requests.
func modelOf(file table) string {
	if slices.ContainsFunc(keyClients.read(file), hasRequests) {
		return keyModel.read(keyWorkload.read(file))
	}
	return keyModel.readOr(keyWorkload.read(file), "")
}

func readsOf(load table) string { return strings.ToLower(strings.TrimSpace(keyReads.read(load))) }

func (f *File) readWorkload(t table, model string, clients []table, operator []workplan.ClientSettings) {
	var kinds []workplan.ClientSettings
	clientRoles := slices.Compact(slices.Clone(f.Clients))
	for i, c := range clients {
		var formed Formed
		var scanned []string
		var positions workplan.PositionRequests
		if i < len(clientRoles) { // it is not after an error
			formed = clientRoles[i].Formed
			positions = clientRoles[i].Requests.positionRequests(t, c)
			scanned = clientRoles[i].Requests.scannedKeys()
			clientRoles[i].Requests.checkWatch(t, c)
		}
		kinds = append(kinds, workplan.ClientSettings{
			Formed:     formed.answer(),
			Positions:  positions,
			Scanned:    scanned,
			Count:      keyClientCount.read(c)[0],
			Operations: keyReserved.read(c), Final: keyClientFinal.read(c), Pause: keyClientPause.read(c),
		})
		if keyReserved.in(c) && len(keyReserved.read(c)) == 0 {
			keyReserved.fail(c, `must name operations, like ["add-member"]; without the key, these clients do all that no table names`)
		}
	}
	operations := keyOperations.read(t)
	if len(operations) == 0 {
		operations = f.requestedOperations(model, clients)
	}
	always := keyAlways.read(t)
	for _, o := range operator {
		always = append(always, slices.DeleteFunc(slices.Clone(o.Operations), func(name string) bool { return slices.Contains(keySeldom.read(t), name) })...)
	}
	var err error
	f.Plan, err = workplan.Settings{
		Model: model, Reads: readsOf(t), Operations: operations, Unjudged: keyUnjudged.read(t), Final: keyFinal.read(t),
		CurrentReads: keyCurrentReads.read(t), Writes: keyWrites.read(t),
		Keys: int(keyKeys.read(t)), Pause: keyPause.read(t), Timeout: keyOperationTimeout.read(t),
		TTL: keyTTL.read(t), AlwaysExpires: keyAlwaysExpires.read(t), Queue: readQueue(t),
		Milestones: keyMilestones.read(t), IgnoredAssertions: keyIgnoredAssertions.read(t),
		Isolation:    strings.ToLower(strings.TrimSpace(keyIsolation.read(t))),
		Positions:    strings.ToLower(strings.TrimSpace(keyPositions.read(t))),
		Watches:      strings.ToLower(strings.TrimSpace(keyWatches.read(t))),
		WatchRepeats: keyWatchRepeats.read(t),
		Always:       always, Seldom: keySeldom.read(t), Clients: append(kinds, operator...),
	}.Plan()
	if wrong := new(workplan.SettingError); errors.As(err, &wrong) {
		if wrong.Client > 0 && wrong.Client <= len(clients) {
			t = clients[wrong.Client-1]
		}
		t.failAt(t.lineOf(wrong.Key), "%v", err)
	}
	if t.err == nil {
		f.checkRequests(model, clients)
	}
}
