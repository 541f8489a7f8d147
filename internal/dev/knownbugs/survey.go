package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/run/recordfile"
	"raftsim/internal/tools/campaign"
)

// A campaign on today's release gives each violation a label: the defect whose sign it fits, or else its own identity.
// It keeps the records of failing runs, so that a person can read them, and new signs need no new runs.

// like begins the label of a defect. Its id or the name of its text follows.
const like = "like "

// unsure begins the label of a run without a record, if other runs have lost its label to new signs.
const unsure = "unsure, by earlier signs: "

// mostRecords is the number of runs of one defect whose records a campaign keeps. A record takes about 1 MB.
const mostRecords = 30

// surveys reports whether the campaigns of the target label their violations.
func (t target) surveys() bool { return t.version == today && len(t.flags) == 0 }

// label names a defect of today's release.
type label struct {
	name  string
	signs []sign
}

// labels returns the defects, and then the listed bugs of today's release. A sign with a cause needs new runs, so it is left out.
func (s *system) labels() (all []label) {
	for _, d := range s.defects {
		if len(d.Sign) > 0 {
			all = append(all, label{like + d.Text, d.Sign})
		}
	}
	for _, b := range s.bugs {
		if b.target(s).surveys() && b.Case != "" {
			all = append(all, label{like + b.ID, slices.DeleteFunc(slices.Clone(b.Sign), func(s sign) bool { return s.Cause != "" })})
		}
	}
	return all
}

// labelsOf returns the labels of the violations of a run, each once.
func labelsOf(r *trial, labels []label) (names []string, err error) {
	for _, v := range r.violations {
		name := v.Identity()
		for _, l := range labels {
			if identity, _, err := firstFit(l.signs, r, []checker.Violation{v}); err != nil {
				return nil, err
			} else if identity != "" {
				name = l.name
				break
			}
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names, nil
}

func (h *hunt) recordOf(seed uint64) string {
	return filepath.Join(h.dir, fmt.Sprint(seed, ".record.gz"))
}

// survey labels a recorded run. It keeps the record if a violation fits no sign, or if a defect has few runs so far.
func (h *hunt) survey(r *trial, seed uint64) error {
	names, err := labelsOf(r, h.target.system.labels())
	if err != nil || len(names) == 0 {
		return err
	}
	h.setLabels(seed, names)
	if !slices.ContainsFunc(names, func(name string) bool { return !strings.HasPrefix(name, like) || h.Failing[name] <= mostRecords }) {
		return nil
	}
	var data bytes.Buffer
	packer, _ := gzip.NewWriterLevel(&data, gzip.BestSpeed) // the level is valid
	if err := errors.Join(recordfile.Write(packer, r.record), packer.Close()); err != nil {
		return err
	}
	return campaign.WriteFile(h.recordOf(seed), data.Bytes(), true)
}

// setLabels replaces the labels of a run, also in the counts.
func (h *hunt) setLabels(seed uint64, names []string) {
	for _, name := range h.Labels[seed] {
		if h.Failing[name]--; h.Failing[name] == 0 {
			delete(h.Failing, name)
		}
	}
	for _, name := range names {
		h.Failing[name]++
	}
	if len(names) > 0 {
		h.Labels[seed] = names
	}
}

// relabel compares the kept records with the signs, if those have changed. It does not save the state.
func (h *hunt) relabel() error {
	labels := h.target.system.labels()
	hash := fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", labels)))[:8]
	if hash == h.LabelledBy {
		return nil
	}
	var unrecorded []uint64
	lost := make(map[string]bool)
	for seed, old := range h.Labels {
		r, err := readTrial(h.recordOf(seed))
		if errors.Is(err, fs.ErrNotExist) {
			unrecorded = append(unrecorded, seed)
			continue
		} else if err != nil {
			return err
		}
		names, err := labelsOf(r, labels)
		if err != nil {
			return err
		}
		for _, name := range old {
			lost[name] = lost[name] || !slices.Contains(names, name)
		}
		h.setLabels(seed, names)
	}
	for _, seed := range unrecorded {
		names := slices.Clone(h.Labels[seed])
		for i, name := range names {
			if text, ok := strings.CutPrefix(name, like); ok && lost[name] {
				names[i] = unsure + text
			}
		}
		h.setLabels(seed, names)
	}
	h.LabelledBy = hash
	return nil
}

// readTrial returns the run of a kept record. It cannot be made again.
func readTrial(name string) (*trial, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var data []byte
	packed, err := gzip.NewReader(file)
	if err == nil {
		data, err = io.ReadAll(packed)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w; delete it to keep the labels of its run", name, err)
	}
	rec, err := recordfile.Parse(name, data)
	if err != nil {
		return nil, err
	}
	return trialOf(rec), nil
}

// byCount returns the labels, the most frequent first.
func byCount(counts map[string]int) []string {
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
}

// describeLabels writes the count of each label, and the first seeds that have it.
func (h *hunt) describeLabels(out io.Writer) {
	const most = 5
	seeds := slices.Sorted(maps.Keys(h.Labels))
	for _, name := range byCount(h.Failing) {
		fmt.Fprintf(out, "%7d x %s\n", h.Failing[name], name)
		if own := slices.DeleteFunc(slices.Clone(seeds), func(seed uint64) bool { return !slices.Contains(h.Labels[seed], name) }); len(own) > 0 {
			fmt.Fprintf(out, "          seeds %s\n", strings.Trim(fmt.Sprint(own[:min(len(own), most)]), "[]"))
		}
	}
}
