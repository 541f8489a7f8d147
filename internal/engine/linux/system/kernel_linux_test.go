package system

import (
	"io/fs"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// formats has a pattern for each line of a file. One parser, this one, must accept the real and the simulated file.
var formats = map[string]string{
	"proc/meminfo":        `[\w()]+: +\d+( kB)?`,
	"proc/cpuinfo":        `[\w ]+\t*:( .*)?|`,
	"proc/stat":           `cpu\d* +\d+( \d+){9}|[a-z_]+( \d+)+`,
	"proc/uptime":         `\d+\.\d\d \d+\.\d\d`,
	"proc/loadavg":        `(\d+\.\d\d ){3}\d+/\d+ \d+`,
	"proc/version":        `Linux version \d+\.\d+\S* \(.*#.*`,
	"proc/filesystems":    `(nodev)?\t\S+`,
	"proc/diskstats":      ` *\d+ +\d+ \S+( \d+){11,17}`,
	"proc/vmstat":         `\w+ \d+`,
	"proc/swaps":          `Filename\s+Type\s+Size\s+Used\s+Priority|/.*`,
	"proc/mounts":         `\S+ /\S* \S+ r[ow]\S* 0 0`,
	"proc/net/route":      `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT *|\S+(\t[0-9A-F]{8}){2}\t[0-9A-F]{4}(\t\d+){3}\t[0-9A-F]{8}(\t\d+){3} *`,
	"proc/net/dev":        `Inter-\| +Receive +\| +Transmit| face \|bytes .*\|bytes .*| *\S+:( *\d+){16}`,
	"proc/net/netstat":    `\w+:( \w+)+`,
	"proc/self/comm":      `\S+`,
	"proc/self/cmdline":   `([^\x00]*\x00)+`,
	"proc/self/stat":      `\d+ \(.+\) [RS]( -?\d+){49}`,
	"proc/self/statm":     `\d+( \d+){6}`,
	"proc/self/status":    `Vm\w+:\t *\d+ kB|[UG]id:(\t\d+){4}|(Name|State):\t\S.*|[^UGV]\w+:\t.*|(Groups|Umask):\t.*`,
	"proc/self/io":        `\w+: \d+`,
	"proc/self/limits":    `Limit {21}Soft Limit {11}Hard Limit {11}Units *|Max [a-z ]{22}((unlimited {12})|\d[\d ]{20}){2}[a-z ]*`,
	"proc/self/cgroup":    `\d+:[^:]*:/.*`,
	"proc/self/mountinfo": `\d+ \d+ \d+:\d+ \S+ /\S* r[ow]\S*( \S+)* - \S+ \S* \S+`,

	"proc/sys/kernel/random/boot_id":        `[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`,
	"proc/sys/fs/file-max":                  `\d+`,
	"proc/sys/net/core/somaxconn":           `\d+`,
	"proc/sys/net/ipv4/ip_local_port_range": `\d+\t\d+`,
	"proc/sys/vm/max_map_count":             `\d+`,
	"proc/sys/vm/overcommit_memory":         `[012]`,
	"sys/devices/system/cpu/online":         `[\d,-]+`,
	"sys/fs/cgroup/cgroup.controllers":      `[a-z_ ]*`,
	"sys/fs/cgroup/cpu.max":                 `(max|\d+) \d+`,
	"sys/fs/cgroup/cpu.stat":                `[\w.]+ \d+`,
	"sys/fs/cgroup/memory.max":              `max|\d+`,
	"sys/fs/cgroup/memory.stat":             `\w+ \d+`,
}

// named are the files in which each line begins with a name.
var named = []string{"proc/meminfo", "proc/stat", "proc/self/status", "proc/self/io", "sys/fs/cgroup/cpu.stat", "sys/fs/cgroup/memory.stat"}

func TestFormatsAgreeWithLinux(t *testing.T) {
	simulated := Kernel(Facts{Hostname: "n1", Address: netip.MustParseAddr("10.0.0.1"), PID: 100, Program: "/usr/bin/a", Args: []string{"a", "b"}})
	compared := 0
	for name, format := range formats {
		pattern := regexp.MustCompile("^(?:" + format + ")$")
		parse := func(whose string, content []byte) (names []string) {
			for line := range strings.Lines(string(content)) {
				if !pattern.MatchString(strings.TrimSuffix(line, "\n")) {
					t.Errorf("the %s %s has the line %q", whose, name, line)
				}
				if slices.Contains(named, name) {
					names = append(names, strings.Fields(line)[0])
				}
			}
			return names
		}
		content, err := fs.ReadFile(simulated, name)
		if len(content) == 0 {
			t.Errorf("%s is empty: %v", name, err)
		}
		got := parse("simulated", content)
		if content, err = os.ReadFile("/" + name); err != nil {
			t.Log(err) // the options of a kernel and its cgroups decide which files it has
			continue
		}
		compared++
		want := parse("real", content)
		if others := slices.DeleteFunc(got, func(name string) bool { return slices.Contains(want, name) }); len(others) > 0 {
			t.Errorf("the real %s lacks %q", name, others)
		}
	}
	if compared < len(formats)/2 {
		t.Errorf("Linux has only %d of the %d files", compared, len(formats))
	}
}
