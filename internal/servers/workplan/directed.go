package workplan

// This file says which operations a setup can ask for.

import "slices"

// VerbsFor returns the reads or the writes that a setup can ask for. It falls back on the final operations, which begin with a read and a write.
func (p *Plan) VerbsFor(isWrite bool) []int {
	declared, usual := p.currentReads, p.Final[0]
	if isWrite {
		declared, usual = p.writes, p.FirstWrite()
	}
	if declared == nil {
		return []int{usual}
	}
	return declared
}

// HasCurrentReads reports whether an operation is known to return the newest value.
func (p *Plan) HasCurrentReads() bool { return p.currentReads != nil || p.HasValues() && !p.Weak() }

// HasWrites reports whether an operation is known to change its key.
func (p *Plan) HasWrites() bool { return p.writes != nil || p.HasValues() }

// HasOwnModel reports whether only the client program judges the history.
func (p *Plan) HasOwnModel() bool { return p.Model == OwnModel }

// chooseDirected reads Settings.CurrentReads and Settings.Writes.
func (p *Plan) chooseDirected(s *Settings) (err *SettingError) {
	if p.currentReads, err = p.declaredVerbs("current_reads", s.CurrentReads); err != nil {
		return err
	}
	if p.writes, err = p.declaredVerbs("writes", s.Writes); err != nil {
		return err
	}
	if at := slices.IndexFunc(s.Writes, func(name string) bool { return slices.Contains(s.CurrentReads, name) }); at >= 0 {
		return wrong("writes", "has %s, which is also in current_reads: remove it from one of them", s.Writes[at])
	}
	return nil
}

func (p *Plan) declaredVerbs(key string, names []string) (all []int, _ *SettingError) {
	for _, name := range names {
		switch at := IndexOf(p.Verbs, name); {
		case !p.HasOwnModel():
			return nil, wrong(key, "is only for the model own: remove it for the model %s", p.Model)
		case at < 0:
			return nil, wrong(key, "has %s, but there are only the operations %s", name, verbNames(p.Verbs))
		case p.Verbs[at].Reserved:
			return nil, wrong(key, "has %s, which a table of clients reserves: name an operation of the other clients", name)
		default:
			all = append(all, at)
		}
	}
	return all, nil
}
