package cluster

// This file passes the lines of a process to the parts that steer the run by them.

import (
	"raftsim/internal/engine/native"
	"raftsim/internal/servers/clusterfile"
	"raftsim/internal/servers/nemesis"
	"raftsim/internal/servers/output"
)

func (n *node) readOutput(l *life) {
	w := n.world
	c := output.Config{
		Run: &w.stage, Journal: w.journal, Tracer: w.config.Tracer, Who: n.Proc, Timeout: w.file.Timeout, GivesUp: n.role.GivesUp, Owner: owner{n, l},
		Mask: w.system.mask,
	}
	if !n.isClient() {
		c.History = w.logged
	}
	l.output = output.New(c)
	l.watch = n.exits.Watch(l.output)
}

// owner implements output.Owner.
type owner struct {
	*node
	life *life // node.life is nil until the process has started
}

func (o owner) Process() *native.Process { return o.life.process }

func (o owner) Awake() int64 { return o.life.watch.Awake() }

func (o owner) Logs(line []byte) { o.life.watch.Logs(line) }

func (o owner) Writes(line output.Line) {
	l, cue := o.life, line.Text
	if len(line.Text) != len(line.Raw) && o.role.MatchesColours() {
		cue = line.Raw
	}
	if !o.isClient() {
		o.logged(l, o.world.system.mask.Bytes(cue)) // seed files have its words
		o.noteForming(cue)
	}
	l.logReady = l.logReady || clusterfile.LineHas(cue, l.readyLog)
	o.world.leaders.Logged(o.Proc, &l.leaderLog, cue, line.IsWhole)
}

// logged is the cue of a line.
func (n *node) logged(l *life, line []byte) {
	w, hash := n.world, uint64(nemesis.HashStart)
	for word := range output.Template(line) {
		hash = nemesis.HashOf(hash, word)
	}
	n.noteKindOfLine(l, hash)
	if l.kindsOfLines[hash] == 1 {
		l.output.NoteTemplate(line, hash, !w.workload.Serves() && !w.faultsBegun)
	}
	n.world.holds.Logged(n.Proc, line)
	w.queue(w.nemesis.Logged(n.Proc, hash, func() string { return output.TemplateText(line) }))
}
