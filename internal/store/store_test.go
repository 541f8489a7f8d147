package store

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
)

func TestResumeReturnsTheNewestCheckpoint(t *testing.T) {
	s := newStore(t)
	c := checkpoint(1, 2, 3, 100).show(bugA, "calm", 1, "")
	c.Ended, c.Words, c.State, c.Code, c.Problem = false, nil, []byte("\n\n\x00state\n"), 4, "diverged"
	c.Tally.Counters["with space"], c.Tally.Counters["line\n\nbreak"], c.Tally.Counters[`"`], c.Tally.Counters[""] = 1<<64-1, 2, 3, 4
	c.Tally.Asked, c.Tally.Peaks, c.Tally.Exempt = map[string]uint64{"fault": 5}, map[string]uint64{"queue": 6}, map[string]uint64{"no-pre-vote": 7}
	c.Tally.Sightings[0].Detail = "\"a\"\tb\n\nc"
	must(t, s.Save(c))
	replays(Passes, "")(c)
	must(t, s.Save(c))
	must(t, s.Save(checkpoint(1, 2, 3, 99)))
	must(t, s.Save(checkpoint(1, 3, 3, 500)))
	got, skipped := s.Resume(&c.Plan, 2)
	same(t, "checkpoint", c, got)
	same(t, "skipped", 0, len(skipped))

	unfinished := func(p Plan, shard int) string {
		p.Night = s.LastNight()
		if c, _ := s.Resume(&p, shard); c == nil || c.Ended {
			return ""
		}
		return p.Night
	}
	other := c.Plan
	other.Build.Hash = "other"
	same(t, "unfinished nights", []string{"", c.Plan.Night, "", ""}, []string{unfinished(c.Plan, 1), unfinished(c.Plan, 2), unfinished(c.Plan, 3), unfinished(other, 2)})
	must(t, s.Save(checkpoint(2, 1, 1, 1)))
	same(t, "after a later night", "", unfinished(c.Plan, 2))
}

func TestTwoWritersCountEachRunOnce(t *testing.T) {
	s := newStore(t)
	var writers sync.WaitGroup
	for writer := range 4 {
		writers.Go(func() {
			own, err := Create(s.dir)
			for n := uint64(1); n <= 4 && err == nil; n++ {
				c := checkpoint(1, writer%2+1, 2, 25*n)
				c.Ended = n == 4
				err = own.Save(c)
			}
			if err != nil {
				t.Error(err)
				return
			}
			own.Close()
		})
	}
	writers.Wait()
	h := history(t, s)
	same(t, "runs", Runs{Passed: 200}, h.Last().Tally.Total())
	same(t, "verdict", Verdict{}, h.Verdict())
}

func TestAFullDiskLosesNothingThatWasSaved(t *testing.T) {
	full := errors.New("no space left on device")
	fill := func(s *Store, writes int) {
		s.write = func(f *os.File, data []byte) (int, error) {
			if writes--; writes >= 0 {
				return f.Write(data)
			}
			n, _ := f.Write(data[:len(data)/2])
			return n, full
		}
	}
	other := newStore(t)
	must(t, other.Save(checkpoint(3, 1, 1, 100)))
	for name, write := range map[string]func(*Store) error{
		"save": func(s *Store) error { return s.Save(checkpoint(3, 1, 1, 100)) },
		"case": func(s *Store) error {
			return s.AddCase(&Case{Identity: bugA, Night: nightName(1), Size: 9}, []byte("seed"), []byte("page"))
		},
		"merge": func(s *Store) error { _, err := s.Merge([]*Store{other}, Expect{}); return err },
		"prune": func(s *Store) error { _, err := s.Prune(1); return err },
	} {
		for room := 0; ; room++ {
			s := newStore(t)
			must(t, s.Save(checkpoint(1, 1, 1, 100).show(bugA, "calm", 3, "")))
			must(t, s.Save(checkpoint(2, 1, 1, 100)))
			small := addCase(t, s, 1, bugA, 1)
			fill(s, room)
			err := write(s)
			if err == nil && room > 0 {
				break
			}
			if !errors.Is(err, full) || !strings.Contains(err.Error(), s.dir) {
				t.Fatalf("%s with room for %d files: the error is %v", name, room, err)
			}
			f := finding(t, history(t, s), bugA)
			same(t, name, []any{uint64(3), small}, []any{f.Hits, f.Case})
			for file, data := range filesOf(t, s) {
				if file != marker && checksum([]byte(data)) != parseName(path.Base(file)).sum {
					t.Fatalf("%s has left a part of %s", name, file)
				}
			}
		}
	}
}

func TestACaseWithoutACheckpointIsAFinding(t *testing.T) {
	s := newStore(t)
	must(t, s.Save(checkpoint(1, 1, 1, 100)))
	addCase(t, s, 1, bugA, 1)
	same(t, "reasons", []string{"new: " + bugA}, reasons(history(t, s).Verdict()))
}

func TestBadFilesAreNamedAndStay(t *testing.T) {
	rewrite := func(edit func([]byte) []byte, rename bool) func(*testing.T, *Store, string) string {
		return func(t *testing.T, s *Store, name string) string {
			data, err := s.root.ReadFile(name)
			must(t, err)
			if data = edit(data); rename {
				must(t, s.root.Remove(name))
				name = path.Dir(name) + "/" + parseName(path.Base(name)).named(data).name
			}
			must(t, s.root.WriteFile(name, data, 0o666))
			return name
		}
	}
	harms := map[string]func(*testing.T, *Store, string) string{
		"half copied": rewrite(func(data []byte) []byte { return data[:len(data)/2] }, false),
		"corrupted":   rewrite(func(data []byte) []byte { data[len(data)-3] ^= 1; return data }, false),
		"newer":       rewrite(func(data []byte) []byte { return bytes.Replace(data, []byte("store 1"), []byte("store 2"), 1) }, true),
		"line 2":      rewrite(func(data []byte) []byte { return bytes.Replace(data, []byte("\n"), []byte("\n?"), 1) }, true),
		"the limit is": func(t *testing.T, s *Store, name string) string {
			must(t, os.Truncate(s.Path(name), maxFile+1))
			return name
		},
		"not a file of": func(t *testing.T, s *Store, name string) string {
			must(t, s.root.Rename(name, name+".partial"))
			return name + ".partial"
		},
		"a folder": func(t *testing.T, s *Store, name string) string {
			must(t, s.root.Remove(name))
			must(t, s.root.Mkdir(name, 0o777))
			return name
		},
	}
	good := newStore(t)
	must(t, good.Save(checkpoint(1, 1, 1, 100)))
	must(t, good.Save(checkpoint(2, 1, 1, 50)))
	c := checkpoint(2, 1, 1, 100)
	must(t, good.Save(c))
	for why, harm := range harms {
		for _, pattern := range []string{"shard-*-100-*", "shard-*-50-*", "plan-*", "words-*"} {
			t.Run(why+" "+pattern, func(t *testing.T) {
				s := newStore(t)
				copyInto(t, s, filesOf(t, good))
				name := harm(t, s, only(t, s, 2, pattern))
				names := func(skipped []Skipped) {
					t.Helper()
					for _, k := range skipped {
						if k.Path == s.Path(name) && k.Night == nightName(2) && strings.Contains(k.Why, why) {
							return
						}
					}
					t.Errorf("%s is not among the skipped files: %v", name, skipped)
				}
				h := history(t, s)
				names(h.Skipped)
				runs := uint64(100)
				if pattern == "shard-*-100-*" {
					runs = 50
				}
				resumed, _ := s.Resume(&c.Plan, 1)
				same(t, "code and runs", []any{3, runs, runs}, []any{h.Verdict().Code, h.Last().Tally.Total().Passed, resumed.Next})

				m := merged(t, newStore(t), Expect{}, s)
				same(t, "code of merge", 3, m.History.Verdict().Code)
				same(t, "a whole file of another version is copied", why == "newer" || why == "line 2", len(m.Skipped) == 0)

				must(t, s.Save(checkpoint(3, 1, 1, 100)))
				_, err := s.Prune(1)
				must(t, err)
				_, err = s.root.Lstat(name)
				must(t, err)
				same(t, "code of the next night", 0, history(t, s).Verdict().Code)
			})
		}
	}
}

func TestANightWhoseFilesAreAllDamagedIsNotGreen(t *testing.T) {
	s := newStore(t)
	must(t, s.Save(checkpoint(1, 1, 1, 100)))
	must(t, s.Save(checkpoint(2, 1, 1, 100)))
	for _, pattern := range []string{"shard-*", "plan-*", "words-*"} {
		must(t, os.Truncate(s.Path(only(t, s, 2, pattern)), 0))
	}
	same(t, "reasons", []string{"no shard of night 998 has written a result", "3 files could not be read"}, reasons(history(t, s).Verdict()))
	out := newStore(t)
	merged(t, out, Expect{}, s)
	same(t, "after merge", []string{"no shard of night 998 has written a result"}, reasons(history(t, out).Verdict()))
}

func TestMergeRepairsAHalfCopiedFile(t *testing.T) {
	good, half := newStore(t), newStore(t)
	must(t, good.Save(checkpoint(1, 1, 1, 100)))
	copyInto(t, half, filesOf(t, good))
	must(t, os.Truncate(half.Path(only(t, half, 1, "shard-*")), 9))
	m := merged(t, half, Expect{}, half, good)
	same(t, "verdict", Verdict{}, m.History.Verdict())
	same(t, "files", filesOf(t, good), filesOf(t, half))
}

func TestNamesStayInsideTheStore(t *testing.T) {
	s := newStore(t)
	nights := []string{"../../x", "/etc", `a\b`, "..", "CON", "con", "a:b*?", "end.", " _2e", "ночь", "x.part", strings.Repeat("/", maxNight)}
	for i, night := range nights {
		c := checkpoint(i+1, 1, 1, 10)
		c.Plan.Night = night
		must(t, s.Save(c))
		must(t, s.AddCase(&Case{Night: night, Identity: "../" + night, Scenario: "../../y"}, []byte("seed"), nil))
	}
	portable := regexp.MustCompile(`^nights/night-[a-z0-9_-]{1,180}/[a-z0-9-]+\.[a-z]+$`)
	for name := range filesOf(t, s) {
		if name != marker && !portable.MatchString(name) {
			t.Errorf("%q is not valid everywhere", name)
		}
	}
	var got []string
	for _, n := range history(t, s).Nights {
		got = append(got, n.Name)
	}
	same(t, "nights", nights, got)

	for _, night := range []string{"", " ", "a\nb", "\xff", strings.Repeat("x", maxNight+1)} {
		c := checkpoint(1, 1, 1, 10)
		if c.Plan.Night = night; s.Save(c) == nil || s.AddCase(&Case{Night: night}, nil, nil) == nil {
			t.Errorf("the night %q was accepted", night)
		}
	}
	for _, shard := range [][2]int{{0, 1}, {2, 1}, {1, 0}, {1, MaxShards + 1}} {
		if s.Save(checkpoint(1, shard[0], shard[1], 1)) == nil {
			t.Errorf("shard %d of %d was accepted", shard[0], shard[1])
		}
	}
	if err := s.AddCase(&Case{Night: "n"}, make([]byte, maxFile+1), nil); err == nil || !strings.Contains(err.Error(), "the limit is 16 MiB") {
		t.Errorf("a large seed file: %v", err)
	}
}

func TestRecordsAndLinksDoNotLeadOutside(t *testing.T) {
	outside, s := newStore(t), newStore(t)
	must(t, outside.Save(checkpoint(2, 1, 1, 100)))
	secret := addCase(t, outside, 2, bugB, 1)
	before := filesOf(t, outside)
	must(t, s.Save(checkpoint(1, 1, 1, 100)))

	way := "../" + filepath.Base(outside.dir) + "/" + secret.File
	for _, name := range []string{way, folderOf(nightName(1)) + "/../../" + way, outside.Path(secret.File)} {
		_, err := s.add(nightName(1), file{kind: kindCase}, encode(kindCase, Case{Identity: bugA, Night: nightName(1), File: name}))
		must(t, err)
		if _, err := s.ReadFile(name); err == nil {
			t.Errorf("%s was read", name)
		}
	}
	skipped := 3
	// Windows lets only some users make links.
	if night := folderOf(nightName(2)); os.Symlink(outside.Path(night), s.Path(night)) == nil {
		must(t, os.Symlink(outside.Path(secret.File), s.Path(folderOf(nightName(1))+"/"+path.Base(secret.File))))
		if skipped += 2; s.Save(checkpoint(2, 1, 1, 7)) == nil {
			t.Error("Save wrote through a link")
		}
	}
	h := history(t, s)
	same(t, "nights, findings and skipped files", []int{1, 0, skipped}, []int{len(h.Nights), len(h.Findings), len(h.Skipped)})
	out := newStore(t)
	merged(t, out, Expect{}, s)
	if strings.Contains(fmt.Sprint(filesOf(t, out)), "seed of") {
		t.Error("merge has copied a file from outside")
	}
	_, err := s.Prune(1)
	must(t, err)
	same(t, "outside", before, filesOf(t, outside))
}

func TestOtherFilesBesideTheNights(t *testing.T) {
	s := newStore(t)
	must(t, s.Save(checkpoint(1, 1, 1, 100)))
	night := folderOf(nightName(1))
	copyInto(t, s, map[string]string{"report.html": "", night + "/.DS_Store": "", "nights/Thumbs.db": "", night + "/0123" + partSuffix: "simrun"})
	same(t, "verdict", Verdict{}, history(t, s).Verdict())
	copyInto(t, s, map[string]string{"simrun-store-2.txt": ""})
	same(t, "with a newer layout", []string{"1 file could not be read"}, reasons(history(t, s).Verdict()))
}

func TestShardsWithDifferentCountersAddUp(t *testing.T) {
	s := newStore(t)
	var want Tally
	for i, counters := range []map[string]uint64{
		{"a": 1, "b": 2}, {"a": 1e19, "b": 4}, {"b": 8, "c": 0}, nil, {`"b"`: 1}, {"b": 16}, {"a": 1, "b": 2, "c": 3, "d\t": 4}, {"a": 1e19, "b": 2},
	} {
		c := checkpoint(1, i+1, 8, 100).show(bugA, "calm", 1, "")
		c.Tally.Counters, c.Tally.Asked = counters, counters
		c.Tally.Scenarios[fmt.Sprint("s", i%3)] = Runs{1, 2, 3, 4, 5, 1}
		want.Add(&c.Tally)
		must(t, s.Save(c))
	}
	same(t, "tally", want, history(t, s).Last().Tally)
}

// The checksum cannot refuse a file that a faulty program has written.
func TestACheckpointThatIsCutAnywhereIsRefused(t *testing.T) {
	c := checkpoint(1, 1, 1, 100).show(bugA, "calm", 1, "")
	replays(Passes, "")(c)
	whole := part{Night: "n", Of: 1, Shards: []int{1}, Tally: c.Tally, Replays: c.Replays}
	data := whole.encode(kindShard)
	f := whole.file(kindShard).named(data)
	var p part
	for n := range len(data) {
		if p.decode("n", f, data[:n]) == nil {
			t.Errorf("%q was accepted", data[:n])
		}
	}
	must(t, p.decode("n", f, data))
}

func TestAHalfCopiedNightMayBeTheLast(t *testing.T) {
	s := newStore(t)
	must(t, s.Save(checkpoint(1, 1, 1, 100)))
	must(t, s.Save(checkpoint(2, 1, 1, 100).show(bugA, "calm", 1, "")))
	must(t, s.root.Remove(only(t, s, 2, "shard-*")))
	want := []string{"night 998 has no checkpoint, so it may be the last: copy the rest of nights/night-998, or delete it"}
	same(t, "reasons", want, reasons(history(t, s).Verdict()))
	same(t, "after merge", want, reasons(merged(t, newStore(t), Expect{}, s).History.Verdict()))
	h, err := s.History(Expect{Night: nightName(1)})
	must(t, err)
	same(t, "a night by its name", Verdict{}, h.Verdict())
}

func TestTheNameOfAnEarlierNightDoesNotHideACampaign(t *testing.T) {
	s := newStore(t)
	again := func(n int) *Checkpoint {
		c := checkpoint(n, 1, 1, 100)
		c.Plan.Night = nightName(1)
		return c
	}
	must(t, s.Save(checkpoint(1, 1, 1, 100)))
	must(t, s.Save(checkpoint(2, 1, 1, 100)))
	must(t, s.Save(again(3)))
	same(t, "without a finding", Verdict{}, history(t, s).Verdict())
	must(t, s.Save(again(4).show(bugA, "calm", 1, "")))
	want := []string{"the latest campaign belongs to the earlier night 999, which is not green: report it with --night"}
	same(t, "with a finding", want, reasons(history(t, s).Verdict()))
	_, err := s.Prune(1)
	must(t, err)
	same(t, "after prune", want, reasons(history(t, s).Verdict()))
	must(t, s.Save(checkpoint(5, 1, 1, 100)))
	same(t, "the next night", Verdict{}, history(t, s).Verdict())
}
