package cluster

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/servers/workload"
	"raftsim/scenarios/stage"
	"raftsim/sim"
)

// readCounts returns the numbers of processes that a table permits. The first is the usual one.
func readCounts(t table, word string, most int) (counts []int) {
	list, isList := t.value("count").([]any)
	if !isList || word != "server" {
		return []int{int(t.number("count", 1, 1, int64(most)))}
	}
	for _, v := range list {
		if n, _ := v.(int64); n >= 1 && n <= int64(most) {
			counts = append(counts, int(n))
		}
	}
	if len(counts) == 0 || len(counts) < len(list) {
		t.fail("count", "must be a whole number from 1 to %d, or a list of such numbers, like [3, 1, 5]", most)
		return []int{1}
	}
	return counts
}

// readRoles reads the tables of servers or clients. It returns the role of each process, for each number in
// the list of the key count.
func (f *File) readRoles(file table, word string, most int) (lineups [][]*role) {
	tables := file.tables(word)
	if len(tables) == 0 {
		file.failAt(len(file.lines), `the file needs a table [[%s]] with package = "./%s"`, word, word)
	}
	lineups = [][]*role{nil}
	for _, t := range tables {
		r, counts := f.readRole(file, t, word), readCounts(t, word, most)
		if len(counts) > 1 && len(lineups) > 1 {
			t.fail("count", "only one table may have a list: write one number here")
			counts = counts[:1]
		}
		var longer [][]*role
		for _, before := range lineups {
			for _, count := range counts {
				if longer = append(longer, slices.Concat(before, slices.Repeat([]*role{r}, count))); len(before)+count > most {
					t.fail("count", "all kinds together may have at most %d %ss", most, word)
				}
			}
		}
		lineups, f.roles = longer, append(f.roles, r)
	}
	return lineups
}

// lineup returns the roles of so many servers, or nil if the file does not permit that number.
func (f *File) lineup(servers int) []*role {
	if at := slices.IndexFunc(f.lineups, func(l []*role) bool { return len(l) == servers }); at >= 0 {
		return f.lineups[at]
	}
	return nil
}

// serverCounts returns the numbers of servers that the file permits, in rising order.
func (f *File) serverCounts() (counts []int) {
	for _, l := range f.lineups {
		counts = append(counts, len(l))
	}
	slices.Sort(counts)
	return slices.Compact(counts)
}

func (f *File) serverCountWords() string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(f.serverCounts()), "[]"), " ", " or ")
}

// drawServers returns the number of servers in the runs of a seed.
func (f *File) drawServers(seed uint64) int {
	return len(f.lineups[drawer{seed: seed}.between("cluster.nodes", 0, int64(len(f.lineups)-1))])
}

// roleOf returns the role of a server or client in a run with so many servers.
func (f *File) roleOf(id sim.ProcID, servers int) *role {
	if id == workload.Inspector {
		return f.inspector()
	} else if id > stage.ClientBase {
		return f.clients[id-stage.ClientBase-1]
	}
	return f.lineup(servers)[id-1]
}
