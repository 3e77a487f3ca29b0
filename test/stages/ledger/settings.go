package ledger

// Each target has a setting file of its own beside the shared files of a service. An edit of it is a version in that target, and nothing
// in any other environment.

// A setting is one such edit, with the version that the shared files had at its commit.
type setting struct {
	version, shared Version
	state           settingState
}

// A settingState says whether the source branch has a setting.
type settingState int

const (
	merged settingState = iota
	unmerged
	reverted
)

// EditSetting records the merge of a target's setting. The source must run the newest shared files of the service.
func (l *Ledger) EditSetting(environment, service string, v Version) {
	e := l.at(environment, service)
	e.settings = append(e.settings, setting{version: v, shared: l.Version(l.Source, service)})
}

// RevertSetting records the merge that restores the value before a setting.
func (l *Ledger) RevertSetting(environment, service string, v Version) {
	settings := l.at(environment, service).settings
	for i := range settings {
		if settings[i].version == v {
			settings[i].state = reverted
		}
	}
}

// Hotfix asks for a setting on a branch from the version that a service runs.
func (l *Ledger) Hotfix(environment, service string, v Version) Request {
	e := l.at(environment, service)
	e.settings = append(e.settings, setting{version: v, shared: e.sharedOf(e.version), state: unmerged})
	return l.planned(environment, Request{versions: map[string]Version{service: v}})
}

// Settings asks for the newest setting of a service. That must be refused if it would bring shared files too.
func (l *Ledger) Settings(environment, service string) Request {
	e := l.at(environment, service)
	v := e.withoutReverted()
	for _, s := range e.settings {
		if s.state == merged {
			v = max(v, s.version)
		}
	}
	r := l.planned(environment, Request{versions: map[string]Version{service: v}})
	if e.sharedOf(v) != e.sharedOf(e.version) {
		return r.with(obstacle{service: service, reason: "has unreleased changes before its setting", forbids: true})
	}
	return r
}

// offered returns the version that a promotion gives a service: the files that the source runs, with the last setting that was made for them.
func (l *Ledger) offered(environment, service string) Version {
	shared := l.Version(l.Source, service)
	v := shared
	for _, s := range l.at(environment, service).settings {
		if s.shared == shared && s.state == merged {
			v = s.version
		}
	}
	return v
}

// withoutReverted returns the wanted version, or that of its shared files if the source branch has reverted it.
func (e *entry) withoutReverted() Version {
	for _, s := range e.settings {
		if s.version == e.version && s.state == reverted {
			return s.shared
		}
	}
	return e.version
}

// sharedOf returns the version of the shared files in a version.
func (e *entry) sharedOf(v Version) Version {
	for _, s := range e.settings {
		if s.version == v {
			return s.shared
		}
	}
	return v
}
