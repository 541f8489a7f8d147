package system

import (
	"fmt"
	"math"
	"strings"
)

// Limit is a struct rlimit.
type Limit struct{ Soft, Hard uint64 }

// Limits has the limit of each resource of getrlimit(2).
type Limits [16]Limit

const (
	// OpenFiles is the resource RLIMIT_NOFILE.
	OpenFiles = 7
	// MostOpenFiles is the highest limit that root can set for it.
	MostOpenFiles = 1 << 20

	unlimited = math.MaxUint64
)

// FirstLimits returns the limits with which a process starts.
func FirstLimits() (all Limits) {
	for resource := range all {
		all[resource] = Limit{Soft: unlimited, Hard: unlimited}
	}
	all[OpenFiles] = Limit{Soft: MaxDescriptors, Hard: MaxDescriptors}
	return all
}

// table returns /proc/self/limits.
func (all *Limits) table() string {
	const row = "%-25s %-20s %-20s %-10s\n"
	const resources = "cpu time:seconds,file size:bytes,data size:bytes,stack size:bytes,core file size:bytes,resident set:bytes," +
		"processes:processes,open files:files,locked memory:bytes,address space:bytes,file locks:locks,pending signals:signals," +
		"msgqueue size:bytes,nice priority:,realtime priority:,realtime timeout:us"
	text := fmt.Sprintf(row, "Limit", "Soft Limit", "Hard Limit", "Units")
	for i, resource := range strings.Split(resources, ",") {
		name, unit, _ := strings.Cut(resource, ":")
		text += fmt.Sprintf(row, "Max "+name, limitText(all[i].Soft), limitText(all[i].Hard), unit)
	}
	return text
}

func limitText(limit uint64) string {
	if limit == unlimited {
		return "unlimited"
	}
	return fmt.Sprint(limit)
}
