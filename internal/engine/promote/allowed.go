package promote

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// The default branch and a named source branch decide which environments may be promoted from. A hotfix or setting that keeps the last
// promoted state takes nothing new from its source, so it keeps that source even if it is no longer allowed.

// defaultSource returns the source environment of an order that names none.
func defaultSource(o order, tree *authored.Tree, view *environment.View) (string, error) {
	policy, err := view.Rules.Policy()
	if err != nil {
		return "", err
	}
	allowed := view.Rules.AllowedSources()
	if policy.Proven() && o.wantsLastState() {
		last, err := lastSources(o, view)
		if err != nil {
			return "", err
		}
		if len(last) > 0 {
			firstAllowed := slices.IndexFunc(last, func(name string) bool { return slices.Contains(allowed, name) })
			return last[max(firstAllowed, 0)], nil
		}
	}
	for _, sources := range [][]string{allowed, view.Configuration.AllowedSources} {
		if len(sources) == 1 {
			return sources[0], nil
		}
	}
	e := report.Explain("name the source with %s; `%s` allows: %s", report.Option("from-environment"), o.To, wording.List(allowed))
	if len(allowed) == 0 {
		e = report.Explain("`%s` allows no promotion until its Environment names a source in `spec.promotion.allowedSources`", o.To)
	}
	if targets := promotedFrom(tree, view.Project, view.Configuration); len(targets) > 0 {
		e = e.Advising("%s names the target; to promote from `%s`, set it to %s", report.Option("environment"), o.To, wording.Either(targets))
	}
	return "", operation.Usage(e)
}

// promotedFrom returns the targets of an environment that has no source itself, and so was probably named by mistake.
func promotedFrom(tree *authored.Tree, p environment.Project, named *resource.Environment) (targets []string) {
	if len(named.AllowedSources) > 0 {
		return nil
	}
	names, _ := environment.Names(tree, p) // an unreadable environment only costs the hint
	for _, name := range names {
		if other, _, err := environment.Load(tree, p, name); err == nil && slices.Contains(other.AllowedSources, named.Name) {
			targets = append(targets, name)
		}
	}
	return targets
}

// lastSources returns the environments from which the selected Units were last promoted, sorted.
func lastSources(o order, view *environment.View) (names []string, err error) {
	record, err := view.Origins().Promotions()
	if err != nil {
		return nil, err
	}
	for name, u := range record.Units {
		if o.selects(name) && u.Promotion.Environment != "" {
			names = append(names, u.Promotion.Environment)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// checkAllowed refuses a source that the target does not allow. A preview of a source that only the specification revision allows gets
// a warning instead, so that the pull request which adds the source can be planned.
func (s sourcePicker) checkAllowed(ctx context.Context) (warnings []report.Note, _ error) {
	refusal := s.envs.sourceRefusal()
	if refusal == nil {
		return nil, nil
	}
	if keeps, err := s.keepsLastState(ctx); keeps || err != nil {
		return nil, err
	}
	if s.order.publishes() || !slices.Contains(s.envs.target.Configuration.AllowedSources, s.envs.source.Environment) {
		return nil, refusal
	}
	return []report.Note{report.Explain("this promotion will be refused").Quoting(refusal.Message).Note("WARN")}, nil
}

// sourceRefusal returns the error for a source that is not allowed, or nil.
func (e environments) sourceRefusal() *document.Error {
	if slices.Contains(e.rules.AllowedSources(), e.source.Environment) {
		return nil
	}
	lists := e.rules.SourceLists()
	allowed := describeLists(lists)
	fix := fmt.Sprintf("promote from an allowed environment, or add %s to the list on %s", e.source.Environment, lists[0].Branch)
	switch {
	case len(lists) > 1:
		fix = fmt.Sprintf("both branches must allow it; when you replace a source, keep the old source on %s until the change reaches %s",
			lists[0].Branch, lists[1].Branch)
	case lists[0].Branch == "":
		fix = "add it there in a commit of its own, and promote with that specification revision"
	}
	if len(lists) == 1 && slices.Equal(lists[0].Sources, e.target.Configuration.AllowedSources) {
		allowed = "allowed: " + wording.OrNone(lists[0].Sources)
	}
	return &document.Error{File: e.target.Configuration.File, Pointer: "/spec/promotion/allowedSources", Fix: fix,
		Message: fmt.Sprintf("environment %s may not be promoted from %s; %s", e.target.Environment, e.source.Environment, allowed)}
}

// describeLists names the sources that each branch allows.
func describeLists(lists []environment.SourceList) string {
	var parts []string
	for _, list := range lists {
		parts = append(parts, fmt.Sprintf("allowed on %s: %s", list.Branch, wording.OrNone(list.Sources)))
	}
	return strings.Join(parts, "; ")
}

// keepsLastState reports whether a proven hotfix or setting reads the source at the commit that its Units were last promoted from. The
// commit of a plan or candidate is untrusted, so it is compared.
func (s sourcePicker) keepsLastState(ctx context.Context) (bool, error) {
	if !s.policy.Proven() || !s.order.wantsLastState() {
		return false, nil
	}
	last, err := s.lastPromoted(ctx, s.view)
	if err != nil || last.DesiredRevision == "" {
		return false, err
	}
	return !s.order.basis.isRecorded() || s.envs.pinned.Desired.Revision() == last.DesiredRevision, nil
}
