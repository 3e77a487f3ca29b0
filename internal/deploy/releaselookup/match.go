package releaselookup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A matchResult is the result of comparing one desired Unit with a release.
type matchResult int

const (
	exact     matchResult = iota + 1 // it has the release's document and files
	inherited                        // it was promoted from the release, with the target's documents of another commit
	local                            // it was promoted, but takes nothing from the source, and so is part of no release
	undefined                        // the environment's directory has no document for it
	different
)

// A comparison is the result of comparing a state with a release.
type comparison struct {
	// units are the compared Units. The waiting ones among them have no verdict.
	units, waiting, differing, undefined []string
	// confirmed is set if at least one Unit has the release.
	confirmed bool
	// distance counts the differences that do not rule the state out.
	distance int
}

func (c comparison) matches() bool { return c.confirmed && len(c.differing) == 0 }

// A matcher compares states with one release.
type matcher struct {
	Search
	name Name
	// checkout is the commit of HEAD.
	checkout string
	files    *inputs.Comparer
	finder   observed.CounterpartFinder

	definitions map[[2]string]definitions // by environment and commit
	sources     map[string]*history.State // the states that were promoted from, by desired commit
	verdicts    map[version]matchResult
}

// A version has everything that the verdict on a Unit depends on.
type version struct {
	environment, unit, blob string
	// source and sourceRevision identify the state that the Unit was promoted from, if any.
	source, sourceRevision string
	hotfix                 bool
}

func (s Search) newMatcher(ctx context.Context, name Name) (m *matcher, err error) {
	m = &matcher{Search: s, name: name, definitions: map[[2]string]definitions{}, sources: map[string]*history.State{}, verdicts: map[version]matchResult{}}
	if m.checkout, err = s.Reader.Store.Resolve(ctx, "HEAD"); err != nil {
		return nil, err
	}
	m.files = s.Reader.NewComparer()
	m.finder = s.newCounterpartFinder(ctx)
	return m, nil
}

func versionOf(at *history.State, u *observed.Unit) version {
	v := version{environment: at.Environment, unit: u.Name, blob: u.Blob}
	if at.Promoted {
		o, _ := at.Origins.Of(u.Name) // with an invalid record, only the Unit's own content can match
		v.source = o.Promotion.Environment
		v.sourceRevision = o.Promotion.DesiredRevision
		v.hotfix = o.Unproven != ""
	}
	return v
}

// compare is compareAll, but returns at once if a Unit is already known to differ. Most states thus cost no comparison of files.
func (m *matcher) compare(ctx context.Context, at *history.State, s scope) (comparison, error) {
	for _, name := range s.Named(at.State) {
		if u := at.Unit(name); u != nil && at.Blocks[name] == "" && m.verdicts[versionOf(at, u)] == different {
			return comparison{differing: []string{name}}, nil
		}
	}
	return m.compareAll(ctx, at, s)
}

// compareAll compares the Units of a state with the release. A waiting Unit does not have its new document yet, and is not judged.
func (m *matcher) compareAll(ctx context.Context, at *history.State, s scope) (comparison, error) {
	defined := m.definitionsAt(ctx, at.Environment, m.name.Commit)
	c := comparison{units: s.compared(at), distance: defined.editedTemplates(at)}
	for _, name := range c.units {
		if at.Blocks[name] != "" {
			c.waiting = append(c.waiting, name)
			continue
		}
		v, err := m.judge(ctx, at, at.Unit(name))
		if err != nil {
			return c, fmt.Errorf("compare %s with %s: %w", name, m.name.Text, err)
		}
		switch v {
		case different:
			c.differing = append(c.differing, name)
		case undefined:
			c.undefined = append(c.undefined, name)
		case exact, inherited:
			c.confirmed = true
		}
		if v != exact {
			c.distance++
		}
	}
	for name := range defined.units {
		if _, has := slices.BinarySearch(c.units, name); has || !s.Covers(name) {
			continue
		}
		c.distance++
		if !at.Promoted { // a promoted environment may not have been given every service
			c.differing = append(c.differing, name)
		}
	}
	slices.Sort(c.differing)
	return c, nil
}

// judge returns the verdict on one Unit.
func (m *matcher) judge(ctx context.Context, at *history.State, u *observed.Unit) (result matchResult, err error) {
	v := versionOf(at, u)
	if known, ok := m.verdicts[v]; ok {
		return known, nil
	}
	if result, err = m.judgeContent(ctx, at, u); err != nil {
		return 0, err
	}
	if v.source != "" {
		if result, err = m.judgePromoted(ctx, at, u, result); err != nil {
			return 0, err
		}
	}
	m.verdicts[v] = result
	return result, nil
}

// judgeContent compares a Unit's own document and files.
func (m *matcher) judgeContent(ctx context.Context, at *history.State, u *observed.Unit) (matchResult, error) {
	defined := m.definitionsAt(ctx, at.Environment, m.name.Commit)
	d := defined.units[u.Name]
	if d == nil {
		addedLater := defined.documents.Defines(u.Name) || m.definitionsAt(ctx, at.Environment, m.checkout).documents.Defines(u.Name)
		if addedLater || defined.incomplete {
			return different, nil
		}
		return undefined, nil
	}
	if !builtFrom(u.Unit, at.Origins.Recorded(u), d.Unit, defined.environment.ReferenceValue()) {
		return different, nil
	}
	if u.Source() == nil {
		return exact, nil
	}
	changed, err := m.files.Changed(ctx, inputs.OfDesired(at.Environment, u.Unit), u.SourceRevision(), cmp.Or(d.SourceRevision(), m.name.Commit))
	if err != nil || len(changed) > 0 {
		return different, unlessLost(err)
	}
	return exact, nil
}

// unlessLost drops the error for a commit that no longer exists, such as that of a deleted branch. It must not hide earlier states.
func unlessLost(err error) error {
	if errors.Is(err, gitstate.ErrNoCommit) {
		return nil
	}
	return err
}
