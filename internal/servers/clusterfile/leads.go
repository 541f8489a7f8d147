package clusterfile

import (
	"cmp"
	"slices"
	"strings"
)

var (
	keyLeadsLog = declare(leadsKeys, "log", aText(), about{
		doc: "Required. A text that a server logs when it becomes the leader. raftsim treats the last server that has logged it as " +
			"the leader. The text can have placeholders. If it has `${term}`, raftsim also checks that no term has two leaders. Add " +
			"`${group}` if a server has several Raft groups.",
		example: `"became leader in term ${term}"`,
	})
	keyLeadsUntil = declare(leadsKeys, "until", aText(), about{
		doc: "A server that logs this text no longer leads. With this key, `view` can show an old leader that has not yet stepped " +
			"down beside the new one.",
		example: `"became follower"`,
	})
	keyLeadsTerm = declare(leadsKeys, "term", aText(), about{
		doc: "Use this if the line of `leads.log` does not contain the term. Give the text of an earlier line in which the winner of " +
			"an election logs its term, with `${term}` in place of the number.",
		example: `"election won: term=${term}"`,
	})
	keyLeadsWith = declare(leadsKeys, "with", aText(), about{
		doc: "An earlier kind of server that takes part in the same elections. raftsim then checks that each term has at most one " +
			"leader among the servers of both kinds.",
		example: `"master"`, otherwise: "each kind has its own terms",
	})
)

// LogsTerm reports whether the key leads has ${term}.
func (r *Role) LogsTerm() bool { return strings.Contains(r.LeadsLog+r.LeadsTerm, termPlaceholder) }

// LogsGroup reports whether the key leads has ${group}.
func (r *Role) LogsGroup() bool { return strings.Contains(r.LeadsLog, groupPlaceholder) }

// RaftCluster returns a name that is equal for the kinds of servers that share their terms.
func (r *Role) RaftCluster() string { return cmp.Or(r.LeadsWith, r.Name) }

// LeadsText returns leads.log as the file has it.
func (r *Role) LeadsText() string { return strings.ReplaceAll(r.LeadsLog, "$${", "${") }

func aLeadsTable() valueType[table] {
	f := formOf("leads", leadsKeys)
	v := aTable(f)
	v.words, v.schema = "table, or `false`", tableOr(f, aFlag().schema)
	return v
}

func (f *File) readLeads(server table, r *Role) {
	if hasLeader, isFlag := server.value(keyLeads.name).(bool); isFlag {
		if hasLeader {
			keyLeads.fail(server, `must be like { log = "became leader" }, or false; without this key, raftsim finds the leader itself`)
		}
		r.NoLeader = true
		return
	}
	if _, isText := server.value(keyLeads.name).(string); isText {
		keyLeads.fail(server, `must be like { log = "became leader" }, or false without quotes`)
	}
	t := keyLeads.read(server)
	r.LeadsLog = f.readPattern(t, keyLeadsLog)
	r.LeadsTerm = f.readPattern(t, keyLeadsTerm)
	r.LeadsUntil = keyLeadsUntil.read(t)
	checkParts(t, keyLeadsUntil.name, r.LeadsUntil)
	switch hasTermKey := keyLeadsTerm.in(t); {
	case keyLeads.in(server) && r.LeadsLog == "":
		keyLeads.fail(server, `must be like { log = "became leader" }`)
	case hasTermKey && !strings.Contains(r.LeadsTerm, termPlaceholder):
		keyLeadsTerm.fail(t, `must have ${term}, like "election won: term=${term}"`)
	case hasTermKey && strings.Contains(r.LeadsLog, termPlaceholder):
		keyLeadsTerm.fail(t, "log has ${term} already: leave this key out")
	case hasTermKey && r.LogsGroup() != strings.Contains(r.LeadsTerm, groupPlaceholder):
		keyLeadsTerm.fail(t, "both or neither of log and term must have ${group}")
	case r.LogsGroup() && !r.LogsTerm():
		keyLeadsLog.fail(t, "${group} needs ${term}; for any text, write ${any}")
	case captures(r.LeadsUntil):
		keyLeadsUntil.fail(t, "must not have ${term} or ${group}: write ${any}")
	case keyLeadsWith.in(t):
		r.LeadsWith = f.readLeadsWith(t, r)
	}
}

func captures(text string) bool {
	return strings.Contains(text, termPlaceholder) || strings.Contains(text, groupPlaceholder)
}

// readPattern returns a text in which Place.Expand leaves the placeholders of a Pattern.
func (f *File) readPattern(t table, k key[string]) string {
	text := linePlaceholder.ReplaceAllStringFunc(k.read(t), func(placeholder string) string { return "$" + placeholder })
	checkParts(t, k.name, text)
	switch pattern, err := f.TrialPlace().Expand(text); {
	case err != nil:
		k.fail(t, "%v; leads can also have ${any}, ${term} and ${group}, in lower case", err)
	case strings.Count(pattern, termPlaceholder) > 1, strings.Count(pattern, groupPlaceholder) > 1:
		k.fail(t, "must have ${term} and ${group} at most once each: write ${any} for the others")
	case strings.Contains(pattern, termPlaceholder+groupPlaceholder), strings.Contains(pattern, groupPlaceholder+termPlaceholder):
		k.fail(t, "must have text between ${term} and ${group}")
	case captures(pattern) && strings.TrimSpace(linePlaceholder.ReplaceAllString(pattern, "")) == "":
		k.fail(t, `must also have words of the line, like "became leader in term ${term}"`)
	}
	f.checkTexts(t, k.name, text)
	return text
}

func (f *File) readLeadsWith(t table, r *Role) string {
	name := keyLeadsWith.read(t)
	other := f.role(name)
	if other == nil {
		keyLeadsWith.fail(t, "%q: must be the name of an earlier table of servers", name)
		return ""
	}
	if !r.LogsTerm() || !other.LogsTerm() || r.LogsGroup() != other.LogsGroup() {
		keyLeadsWith.fail(t, "the key leads of both kinds must have ${term}, and both or neither ${group}")
	}
	return other.RaftCluster()
}

// LogsGroups reports whether the key leads of a server names Raft groups.
func (f *File) LogsGroups() bool {
	return slices.ContainsFunc(f.Servers, func(r *Role) bool { return strings.Contains(r.LeadsLog+r.LeadsTerm, "${group}") })
}
