package clusterfile

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/run/stage"
	"raftsim/internal/servers/bulk"
	"raftsim/internal/servers/workplan"
	"raftsim/sim"
)

var (
	keyServerCount = declare(serverKeys, "count", aCountOrList(maxServers), about{
		doc: "The number of servers of this kind. All kinds together can have at most 31. One table may give a list of numbers: each " +
			"seed of the scenario `mixed` then chooses one of them, and `calm` takes the first. To choose the number yourself, give " +
			"`--set cluster.nodes=5`.",
		example: "[3, 3, 1, 5]", otherwise: "1",
	})
	keyClientCount = declare(clientKeys, "count", aCount(maxClients), about{
		doc:     "The number of clients of this kind. All kinds together can have at most 30.",
		example: "3", otherwise: "1",
	})
)

// aCount gives a list of one number.
func aCount(most int) valueType[[]int] {
	number := aNumber(1, int64(most))
	return typeOf(number.syntax, func(t table, key string) []int { return []int{int(number.read(t, key, 1))} })
}

func aCountOrList(most int) valueType[[]int] {
	one := aCount(most)
	s := syntax{words: one.words + ", or a list", schema: oneOrList(one.schema)}
	return typeOf(s, func(t table, key string) []int { return readCounts(t, key, most) })
}

// readCounts returns the numbers of processes that a table permits. The first is the usual one.
func readCounts(t table, key string, most int) (counts []int) {
	list, isList := t.value(key).([]any)
	if !isList {
		return aCount(most).read(t, key, nil)
	}
	for _, v := range list {
		if n, _ := v.(int64); n >= 1 && n <= int64(most) {
			counts = append(counts, int(n))
		}
	}
	if len(counts) == 0 || len(counts) < len(list) {
		t.fail(key, "must be a whole number from 1 to %d, or a list of such numbers, like [3, 1, 5]", most)
		return []int{1}
	}
	return counts
}

// readRoles reads the tables of servers or clients. It returns the role of each process, for each number in
// the list of the key count.
func (f *File) readRoles(file table, kinds key[[]table], keyCount key[[]int], most int) (lineups [][]*Role) {
	word, tables := kinds.name, kinds.read(file)
	if len(tables) == 0 && word == "client" {
		file.failAt(len(file.lines), `the file needs a table [[client]]: with a port like http = 8000 and requests like get = "GET /kv/${key}", or with package = "./client" for a client in Go`)
	} else if len(tables) == 0 {
		file.failAt(len(file.lines), `the file needs a table [[%s]] with package = "./%s"`, word, word)
	}
	lineups = [][]*Role{nil}
	for _, t := range tables {
		r, counts := f.readRole(file, t, word), keyCount.read(t)
		if len(counts) > 1 && len(lineups) > 1 {
			keyCount.fail(t, "only one table may have a list: write one number here")
			counts = counts[:1]
		}
		var longer [][]*Role
		for _, before := range lineups {
			for _, count := range counts {
				if longer = append(longer, slices.Concat(before, slices.Repeat([]*Role{r}, count))); len(before)+count > most {
					keyCount.fail(t, "all kinds together may have at most %d %ss", most, word)
				}
			}
		}
		lineups, f.Roles = longer, append(f.Roles, r)
	}
	return lineups
}

// Lineup returns the roles of so many servers, or nil if the file does not permit that number.
func (f *File) Lineup(servers int) []*Role {
	if at := slices.IndexFunc(f.Lineups, func(l []*Role) bool { return len(l) == servers }); at >= 0 {
		return f.Lineups[at]
	}
	return nil
}

// ServerCounts returns the numbers of servers that the file permits, in rising order.
func (f *File) ServerCounts() (counts []int) {
	for _, l := range f.Lineups {
		counts = append(counts, len(l))
	}
	slices.Sort(counts)
	return slices.Compact(counts)
}

// ServerCountWords returns ServerCounts as "3 or 5".
func (f *File) ServerCountWords() string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(f.ServerCounts()), "[]"), " ", " or ")
}

// RoleOf returns the role of a server or client in a run with so many servers.
func (f *File) RoleOf(id sim.ProcID, servers int) *Role {
	if id == workplan.Inspector {
		return f.Inspector()
	} else if bulk.IsClient(id) {
		return f.RoleOf(f.Plan.BulkProgram(), servers)
	} else if id == StepMachine && len(f.Steps) > 0 {
		return &Role{Name: "steps"}
	} else if id > stage.ClientBase {
		return f.Clients[id-stage.ClientBase-1]
	}
	return f.Lineup(servers)[id-1]
}
