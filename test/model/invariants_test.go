package model

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A monitor checks the invariants of one environment.
type monitor struct {
	*world
	env string
	// seen is the last desired commit that was checked, and good are those at which every Unit was clean.
	seen string
	good []string
	// restored are the versions that rollbacks brought back, by Unit, until they are lifted or reverted.
	restored map[string]string
	// inspected are the desired and observed commits at the last check of status and history.
	inspected [2]string
}

func (m *monitor) inspect() {
	head := m.head(desiredRef(m.env))
	m.checkHistory(head)
	m.seen = head.Revision()
	m.checkInspection()
	if len(m.checkClean()) > 0 {
		return
	}
	m.checkCurrent()
	m.checkTested()
	if !slices.Contains(m.good, m.seen) {
		m.good = append(m.good, m.seen)
	}
}

// checkCurrent checks that status does not call a consumer clean unless it has its producer's live values. An ID that a rollback
// pinned may differ, if status says so.
func (m *monitor) checkCurrent() {
	for _, name := range m.outdated(m.env) {
		live, _ := m.cloud.credentials(m.env + "/" + producers[name])
		_, used := m.cloud.credentials(m.env + "/" + name)
		u := m.status(m.env)[m.presentName(name)]
		pinned := name == "app" && m.isAppPinned() && used.password == live.password && len(u.Warnings) > 0
		if u.State == report.Clean && !pinned {
			m.t.Fatalf("clean means current: %s/%s is clean with %v, but its producer has %v", m.env, name, used, live)
		}
	}
}

// isAppPinned reports whether a rollback holds app without its producer. The hold precedes the rollback's commit, which may never follow.
func (m *monitor) isAppPinned() bool {
	ref := desiredRef(m.env)
	inForce, err := holds.InForce(m.t.Context(), m.git, m.head(holds.Ref(ref)), m.head(ref).Revision())
	m.check(err)
	return slices.ContainsFunc(inForce, func(h holds.Hold) bool { return h.Restores("app") && !h.Restores("net") })
}

// presentName returns the desired name of a Unit that may have been renamed.
func (m *monitor) presentName(unit string) string {
	names := m.state(m.env).Names()
	if i := slices.IndexFunc(names, func(name string) bool { return identity(name) == unit }); i >= 0 {
		return names[i]
	}
	return unit
}

// outdated returns the live consumers that do not have their producer's ID and password.
func (w *world) outdated(env string) (names []string) {
	for name, producer := range producers {
		live, _ := w.cloud.credentials(env + "/" + producer)
		_, used := w.cloud.credentials(env + "/" + name)
		if _, exists := w.cloud.values()[env+"/"+name]; exists && used != live {
			names = append(names, name)
		}
	}
	return names
}

// checkClean checks that the live value of every clean Unit is its desired value. It returns the other Units.
func (m *monitor) checkClean() (unsettled []observed.Status) {
	state, live := m.state(m.env), m.cloud.values()
	statuses, err := state.Statuses(append(state.Names(), state.Blocks.Units()...))
	m.check(err)
	for _, status := range statuses {
		if status.Condition != observed.Clean {
			unsettled = append(unsettled, status)
			continue
		}
		want := valueOf(state.Unit(status.Unit).Spec)
		if got := live[m.env+"/"+identity(status.Unit)]; got != [2]string{want, want} {
			m.t.Fatalf("clean means deployed: %s/%s is clean at %s, but %q is live", m.env, status.Unit, want, got)
		}
	}
	return unsettled
}

// checkHistory checks every new commit up to the given one: none but a rollback changes a restored version.
// It returns the versions at that commit.
func (m *monitor) checkHistory(commit *gitstate.Snapshot) versions {
	state := m.load(commit, gitstate.EmptySnapshot())
	now := versionsIn(state)
	if commit.Revision() == m.seen || len(commit.Parents()) == 0 {
		return now
	}
	before := m.checkHistory(m.at(commit.Parents()[0]))
	m.check(state.CheckGraph())
	for name, version := range now {
		if version != before[name] && strings.HasPrefix(commit.Subject(), "Rollback ") {
			m.restored[name] = version
		}
	}
	for name, version := range m.restored {
		switch now[name] {
		case version:
		case "": // deleted
			delete(m.restored, name)
		default:
			m.t.Fatalf("a rollback stays: %.12s (%s) changes %s/%s from %s to %s",
				commit.Revision(), commit.Subject(), m.env, name, version, now[name])
		}
	}
	return now
}

// noteAuthored ends the rollback of each Unit whose source was reverted to the restored version.
func (m *monitor) noteAuthored(authored versions) {
	for name, version := range m.restored {
		if authored.of(name) == version {
			delete(m.restored, name)
		}
	}
}

// versionsIn returns the desired versions by Unit.
func versionsIn(state *observed.State) versions {
	out := versions{}
	for _, name := range state.Names() {
		out[identity(name)] = versionOf(state.Unit(name).Spec)
	}
	return out
}
