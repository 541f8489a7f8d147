package store

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// These are the kinds of files. A name begins with the kind.
const (
	kindPlan  = "plan"
	kindWords = "words"
	kindShard = "shard"
	kindSum   = "sum"
	kindDead  = "dead"
	kindLost  = "lost"
	kindOrder = "order"
	kindCase  = "case"
	kindSeed  = "seed"
	kindPage  = "page"
)

const (
	nightsFolder = "nights"
	nightPrefix  = "night-"
	marker       = "simrun-store-1.txt"
	partSuffix   = ".part" // of a file that is being written
)

// These are the limits of a store.
const (
	MaxShards = 100_000 // as in an Indexed Job of Kubernetes
	maxNight  = 60      // bytes of a name; its folder then has at most 186
	maxFile   = 16 << 20
	maxPage   = 128 << 20
)

// file is the name of a file in the folder of a night, with the facts that the name holds.
type file struct {
	name, kind, sum string

	plan  string // of a checkpoint or a sum
	start uint64 // Unix time of a checkpoint, a sum or a dead night
	// shard is the number of a checkpoint's shard, or the number of shards of a dead night.
	shard                      uint64
	next, ended, replays, used uint64 // of a checkpoint; used is in milliseconds
}

// numbers returns the numbers that the name of this kind has, in their order.
func (f *file) numbers() (all [6]*uint64, n int) {
	all = [...]*uint64{&f.start, &f.shard, &f.next, &f.ended, &f.replays, &f.used}
	switch f.kind {
	case kindShard:
		return all, 6
	case kindDead:
		return all, 2
	case kindSum:
		return all, 1
	}
	return all, 0
}

func (f *file) hasPlan() bool { return f.kind == kindShard || f.kind == kindSum }

// named returns f with the checksum and the name of a file with this content.
func (f file) named(data []byte) file { return f.withSum(checksum(data)) }

func (f file) withSum(sum string) file {
	name := append(make([]byte, 0, 128), f.kind...)
	if f.hasPlan() {
		name = append(append(name, '-'), f.plan...)
	}
	all, n := f.numbers()
	for _, number := range all[:n] {
		name = strconv.AppendUint(append(name, '-'), *number, 10)
	}
	f.sum, f.name = sum, string(name)+"-"+sum+ending(f.kind)
	return f
}

func ending(kind string) string {
	switch kind {
	case kindSeed:
		return ".seed"
	case kindPage:
		return ".html"
	}
	return ".dat"
}

// parseName returns the facts in a name. The kind is "" if this version does not write such a name.
// The checksum is "" if the name does not end with one.
func parseName(name string) file {
	unknown := file{name: name}
	stem, _, _ := strings.Cut(name, ".")
	head, sum, hasSum := strings.CutLast(stem, "-")
	if !hasSum || !isChecksum(sum) {
		return unknown
	}
	unknown.sum = sum
	f, rest := unknown, ""
	switch f.kind, rest, _ = strings.Cut(head, "-"); f.kind {
	case kindShard, kindSum:
		if f.plan, rest, _ = strings.Cut(rest, "-"); !isChecksum(f.plan) {
			return unknown
		}
	case kindPlan, kindWords, kindDead, kindLost, kindOrder, kindCase, kindSeed, kindPage:
	default:
		return unknown
	}
	all, n := f.numbers()
	for _, number := range all[:n] {
		var digits string
		var err error
		digits, rest, _ = strings.Cut(rest, "-")
		if *number, err = strconv.ParseUint(digits, 10, 64); err != nil {
			return unknown
		}
	}
	if rest != "" || name[len(stem):] != ending(f.kind) {
		return unknown
	}
	return f
}

func isChecksum(s string) bool {
	for i := range len(s) {
		if c := s[i]; (c < '0' || c > '9') && (c < 'a' || c > 'f') {
			return false
		}
	}
	return len(s) == 16
}

// newestFirst orders checkpoints by plan and shard, and puts the newest of each shard first. More
// runs win over an end, so that a second writer cannot hide a finding that the first has reported.
func newestFirst(a, b file) int {
	return cmp.Or(strings.Compare(a.plan, b.plan), cmp.Compare(a.shard, b.shard), cmp.Compare(b.next, a.next),
		cmp.Compare(b.ended, a.ended), cmp.Compare(b.replays, a.replays), cmp.Compare(b.used, a.used), strings.Compare(a.name, b.name))
}

// CheckNight refuses a name that a night cannot have.
func CheckNight(name string) error {
	if strings.TrimSpace(name) == "" || len(name) > maxNight || !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl) {
		return fmt.Errorf("%.70q: the name of a night must be one line of 1 to %d bytes, like 2027-03-31", name, maxNight)
	}
	return nil
}

// folderOf returns the folder of a night, relative to the store. It writes all bytes but a-z, 0-9
// and "-" as _XX, so the name is valid everywhere, and differs from others also without case.
func folderOf(night string) string {
	folder := []byte(nightsFolder + "/" + nightPrefix)
	for _, c := range []byte(night) {
		if c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '-' {
			folder = append(folder, c)
		} else {
			folder = fmt.Appendf(folder, "_%02x", c)
		}
	}
	return string(folder)
}

// nightOf is the inverse of folderOf.
func nightOf(folder string) (night string, ok bool) {
	rest := strings.TrimPrefix(folder, nightsFolder+"/"+nightPrefix)
	var name []byte
	for ; rest != ""; rest = rest[1:] {
		c := rest[0]
		if c == '_' && len(rest) > 2 {
			n, _ := strconv.ParseUint(rest[1:3], 16, 8)
			c, rest = byte(n), rest[2:]
		}
		name = append(name, c)
	}
	night = string(name)
	return night, CheckNight(night) == nil && folderOf(night) == folder
}
