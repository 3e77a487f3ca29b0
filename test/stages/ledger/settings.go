package ledger

import "slices"

// Each target has a file of its own beside the shared code of a service. This file has the edits that main has of it, and the settings that
// each request takes from them.

// An edit is an Edit in the history of main. A revert is an edit back to an older value.
type edit struct {
	line     Line
	from, to Number
	// code is the code of the service after the merge, and withCode is set if the merge has changed that too.
	code     Number
	withCode bool
}

// follows reports whether the merge of some code lacks the edit.
func (e edit) follows(code Number) bool { return e.code > code || (e.code == code && !e.withCode) }

func (e edit) isRevert() bool { return e.to < e.from }

// An Edit is the change that a merge makes to a target's own file.
type Edit struct {
	Environment, Service string
	Line                 Line
	Value                Number
}

// Merge records a merge with new code of some services and with some edits. It asks the source for that code.
func (l *Ledger) Merge(code map[string]Number, edits ...Edit) Request {
	r := Request{versions: map[string]Version{}}
	for service, n := range code {
		l.merged[service] = n
		r.versions[service] = l.at(l.Source, service).atMerge(n)
	}
	for _, made := range edits {
		e := l.at(made.Environment, made.Service)
		_, withCode := code[made.Service]
		e.edits = append(e.edits, edit{line: made.Line, from: e.onMain()[made.Line], to: made.Value, code: l.merged[made.Service], withCode: withCode})
	}
	return r
}

// OnMain returns the settings that the head of main has for a target.
func (l *Ledger) OnMain(environment, service string) Settings {
	return l.at(environment, service).onMain()
}

// Hotfix asks for another zone, on a branch from the version that a service runs. It is unmerged until a merge has its value.
func (l *Ledger) Hotfix(environment, service string, zone Number) Request {
	e := l.at(environment, service)
	e.hotfixes = append(e.hotfixes, zone)
	v := e.version
	v.Settings[Zone] = zone
	return l.planned(environment, Request{versions: map[string]Version{service: v}})
}

// RangeOfLastEdit asks for the last merged edit of a service's settings, and for nothing before it.
func (l *Ledger) RangeOfLastEdit(environment, service string) Request {
	e := l.at(environment, service)
	last, v := e.edits[len(e.edits)-1], e.version
	if v.Settings[last.line] != last.from {
		r := l.planned(environment, Request{versions: map[string]Version{service: v}, mustFail: true})
		return r.with(obstacle{service: service, reason: "has another value than the one that the range replaces", forbids: true})
	}
	v.Settings[last.line] = last.to
	return l.planned(environment, Request{versions: map[string]Version{service: v}})
}

// Settings asks for the merged settings of a service, with the code that it runs.
func (l *Ledger) Settings(environment, service string) Request {
	e := l.at(environment, service)
	v, refusal := e.withEdits()
	edits := e.editsAfter(v.Code)
	if len(edits) == 1 && edits[0].withCode && refusal == "" {
		refusal = "has only a setting that waits for its code"
	}
	r := l.planned(environment, Request{versions: map[string]Version{service: v}, onlySettings: true, mustFail: refusal != ""})
	r = r.watching(func() []obstacle { return l.cancelledRelease(environment, service) })
	if refusal != "" {
		return r.with(obstacle{service: service, reason: refusal, forbids: true})
	}
	// The edits that are left came with code and only add a line, or a revert or a hotfix has replaced them.
	if slices.ContainsFunc(edits, func(waiting edit) bool { return waiting.withCode && (v == e.version || !e.onlyAdds(waiting)) }) {
		return r.with(obstacle{service: service, reason: "has a setting that came with unreleased code"})
	}
	return r
}

// cancelledRelease returns the obstacle of a request for settings whose service has a suspended promotion of another kind, unless that has
// failed. The ledger leaves it to the job if the promotion has no new code, or may have stopped at the failure of a producer.
func (l *Ledger) cancelledRelease(environment, service string) []obstacle {
	e := l.at(environment, service)
	if !l.IsSuspended(environment, service) || e.bySettings || len(e.broken) > 0 {
		return nil
	}
	hasNewCode := slices.ContainsFunc(l.Units[service], func(unit string) bool { return e.deployed[unit].Code != e.version.Code })
	producerFailed := l.Producer[service] != "" && len(l.at(environment, l.Producer[service]).broken) > 0
	return []obstacle{{service: service, reason: "has a cancelled promotion", suspends: hasNewCode && !producerFailed}}
}

// withEdits returns the wanted version with the edits that it lacks, apart from new lines of unreleased code. If one of them cannot be
// applied, it returns the wanted version and the reason.
func (e *entry) withEdits() (_ Version, refusal string) {
	v := e.version
	for _, next := range slices.Concat(e.lacking(Zone), e.lacking(Backlog)) {
		switch {
		case next.withCode && next.from == Absent:
			continue
		case next.withCode:
			return e.version, "has a setting that waits for its code"
		case next.from != v.Settings[next.line]:
			return e.version, "has another value than the one that an edit replaces"
		}
		v.Settings[next.line] = next.to
	}
	return v, ""
}

// lacking returns the edits of a line since the wanted value, without those that cancel each other.
func (e *entry) lacking(line Line) (edits []edit) {
	for _, next := range e.editsAfter(e.version.Code) {
		switch {
		case next.line != line:
		case next.to == e.version.Settings[line]:
			edits = nil
		case len(edits) > 0 && edits[len(edits)-1].from == next.to:
			edits = edits[:len(edits)-1]
		default:
			edits = append(edits, next)
		}
	}
	return edits
}

// onlyAdds reports whether an edit has added a line that no later edit touches.
func (e *entry) onlyAdds(added edit) bool {
	return added.from == Absent && !slices.ContainsFunc(e.edits, func(later edit) bool { return later.line == added.line && later.from == added.to })
}

// offered returns the version that the release of some code gives a service. It has the last settings that main had with that code, and
// keeps the later ones that the service has, unless main has reverted them.
func (l *Ledger) offered(environment, service string, code Number) Version {
	e := l.at(environment, service)
	earlier, later := e.splitAfter(code)
	v, kept := Version{code, e.after(earlier)}, e.version.Settings
	for _, next := range later {
		if next.isRevert() && next.from == kept[next.line] {
			kept[next.line] = next.to
		}
	}
	for _, next := range later {
		if next.to == kept[next.line] {
			v.Settings[next.line] = next.to
		}
	}
	return v
}

// splitAfter returns the edits before the merge that has replaced some code, and the others.
func (e *entry) splitAfter(code Number) (earlier, later []edit) {
	i := slices.IndexFunc(e.edits, func(next edit) bool { return next.code > code })
	if i < 0 {
		return e.edits, nil
	}
	return e.edits[:i], e.edits[i:]
}

// HasRevertedSetting reports whether main has replaced some code, and then reverted a setting that it had with that code. A release of the
// code may then be meant with either value.
func (l *Ledger) HasRevertedSetting(environment, service string, code Number) bool {
	e := l.at(environment, service)
	earlier, _ := e.splitAfter(code)
	return e.revertsPartOf(Version{code, e.after(earlier)}, len(earlier))
}

// Commits returns the merges that name a standing version of a service beyond doubt, oldest first. Code that has run with a setting
// from after the next merge of code is left out, because it names that version too.
func (l *Ledger) Commits(environment, service string) (merges []Number) {
	e := l.at(environment, service)
	for _, v := range e.standing {
		isAmbiguous := slices.ContainsFunc(e.edits, func(later edit) bool { return later.code > v.Code && e.hasStood(v.Code, later) })
		if v == e.atMerge(v.Code) && !isAmbiguous {
			merges = append(merges, v.Code)
		}
	}
	return merges
}

// hasStood reports whether a standing version has some code with the value of an edit.
func (e *entry) hasStood(code Number, with edit) bool {
	return slices.ContainsFunc(e.standing, func(v Version) bool { return v.Code == code && v.Settings[with.line] == with.to })
}

func (e *entry) editsAfter(code Number) []edit {
	return slices.DeleteFunc(slices.Clone(e.edits), func(earlier edit) bool { return !earlier.follows(code) })
}

// atMerge returns the version that the merge of some code has.
func (e *entry) atMerge(code Number) Version {
	return Version{code, e.after(e.edits[:len(e.edits)-len(e.editsAfter(code))])}
}

func (e *entry) onMain() Settings { return e.after(e.edits) }

func (e *entry) after(edits []edit) Settings {
	settings := e.initial
	for _, next := range edits {
		settings[next.line] = next.to
	}
	return settings
}

// losesUnmergedHotfix reports whether a version lacks a hotfix that the wanted one has, and main does not.
func (e *entry) losesUnmergedHotfix(v Version) bool {
	zone := e.version.Settings[Zone]
	isMerged := slices.ContainsFunc(e.edits, func(merged edit) bool { return merged.to == zone })
	return v.Settings[Zone] != zone && slices.Contains(e.hotfixes, zone) && !isMerged
}

// revertsPartOf reports whether one of the edits from an index on takes back a setting of a version.
func (e *entry) revertsPartOf(v Version, from int) bool {
	return slices.ContainsFunc(e.edits[from:], func(later edit) bool { return later.isRevert() && later.from == v.Settings[later.line] })
}
