package native

import "slices"

// holders are the processes that share a description. Each has an open of its own.
type holders struct{ all []holder }

type holder struct {
	process *Process
	open    *open
}

// inherit replaces the descriptors and the limits of a new process.
func (p *Process) inherit(parent *Process, descriptors []*open) {
	for fd := range p.descriptors {
		p.closeDescriptor(fd)
	}
	for fd, theirs := range descriptors {
		if earlier := slices.Index(descriptors, theirs); theirs != nil && earlier < fd {
			p.install(p.open(earlier), fd, 0)
		} else if theirs != nil {
			p.install(p.share(parent, theirs), fd, 0)
		}
	}
	p.limits, p.scheduling = parent.limits, parent.scheduling
}

// share returns an open for a description of another process.
func (p *Process) share(parent *Process, theirs *open) *open {
	if f, ok := theirs.Description.(*signalFile); ok { // it shows the signals of its reader
		return p.newSignalFile(f.set, theirs.flags)
	}
	if theirs.holders == nil {
		theirs.holders = &holders{all: []holder{{parent, theirs}}}
		parent.touch(theirs)
	}
	h, mine := theirs.holders, p.newOpen(theirs.Description, theirs.flags)
	mine.holders, mine.path = h, theirs.path
	h.all = append(h.all, holder{p, mine})
	if mine.pollable != nil {
		mine.pollable.Watch(h.notice)
	}
	return mine
}

func (h *holders) notice() {
	for _, one := range h.all {
		one.process.notice(one.open)
	}
}

// release closes the description, unless another process still has it.
func (o *open) release() {
	if h := o.holders; h != nil {
		if h.all = slices.DeleteFunc(h.all, func(one holder) bool { return one.open == o }); len(h.all) > 0 {
			return
		}
	}
	o.Close()
}

// is reports whether two opens have one description.
func (o *open) is(other *open) bool {
	return o == other || o.holders != nil && o.holders == other.holders
}

// leaveToOthers comes before a binary closes an open. While another process has it, it stays in its sets of epoll, and its timer runs.
func (p *Process) leaveToOthers(o *open) {
	if o.holders == nil || p.isGoProgram() {
		return
	}
	at := slices.IndexFunc(o.holders.all, func(one holder) bool { return len(one.open.numbers) > 0 })
	if at < 0 {
		return
	}
	other, heir := o.holders.all[at].process, o.holders.all[at].open
	if f, isTimer := o.Description.(*timerFile); isTimer {
		f.Close()
		f.process = other
		other.timers = append(other.timers, &f.timer)
	}
	for _, i := range o.interests {
		i.member = heir
	}
	heir.interests, o.interests = append(heir.interests, o.interests...), nil
}
