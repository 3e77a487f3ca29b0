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
// promoted state takes nothing new from its source, so it keeps that source even if it is no longer allowed (docs/spec/policy.md,
// "The source of a promotion").

// defaultSource returns the source environment of a request that names none.
func (t *target) defaultSource(r Request, view *environment.View) (string, error) {
	policy, err := t.rules.Policy()
	if err != nil {
		return "", err
	}
	allowed := t.rules.AllowedSources()
	if policy.Proven() && r.wantsLastState() {
		last, err := lastSources(r, view)
		if err != nil {
			return "", err
		}
		if len(last) > 0 {
			firstAllowed := slices.IndexFunc(last, func(name string) bool { return slices.Contains(allowed, name) })
			return last[max(firstAllowed, 0)], nil
		}
	}
	for _, sources := range [][]string{allowed, t.scope.Configuration.AllowedSources} {
		if len(sources) == 1 {
			return sources[0], nil
		}
	}
	return "", &operation.UsageError{Message: fmt.Sprintf("name the source with --from-environment (the input from-environment); %s allows: %s%s",
		r.To, wording.OrNone(allowed), mistakenForTarget(t.tree, t.scope.Project, t.scope.Configuration))}
}

// mistakenForTarget returns a hint if an environment has no source but is the source of others, or else "".
func mistakenForTarget(tree *authored.Tree, p environment.Project, named *resource.Environment) string {
	if len(named.AllowedSources) > 0 {
		return ""
	}
	names, _ := environment.Names(tree, p) // an unreadable environment only costs the hint
	var flags []string
	for _, name := range names {
		if other, _, err := environment.Load(tree, p, name); err == nil && slices.Contains(other.AllowedSources, named.Name) {
			flags = append(flags, "-e "+name)
		}
	}
	if len(flags) == 0 {
		return ""
	}
	return fmt.Sprintf("\n-e (the input to-environment) names the target; to promote from %s, use %s", named.Name, wording.Either(flags))
}

// lastSources returns the environments from which the selected Units were last promoted, sorted.
func lastSources(r Request, view *environment.View) (names []string, err error) {
	record, err := view.Origins().Promotions()
	if err != nil {
		return nil, err
	}
	for name, u := range record.Units {
		if r.selects(name) && u.Promotion.Environment != "" {
			names = append(names, u.Promotion.Environment)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// checkAllowed refuses a source that the target does not allow. A preview of a source that only the specification revision allows gets
// a warning instead, so that the pull request which adds the source can be planned.
func (t *target) checkAllowed(ctx context.Context, r Request, view *environment.View) error {
	refusal := t.sourceRefusal()
	if refusal == nil {
		return nil
	}
	if keeps, err := t.keepsLastState(ctx, r, view); keeps || err != nil {
		return err
	}
	if r.publishes() || !slices.Contains(t.scope.Configuration.AllowedSources, r.From) {
		return refusal
	}
	t.sourceWarnings = []report.Note{report.Notef("WARN", "this promotion cannot be published: %s", refusal.Message).
		Explained(report.Explain("this promotion will be refused").Quoting(refusal.Message))}
	return nil
}

// sourceRefusal returns the error for a source that is not allowed, or nil.
func (t *target) sourceRefusal() *document.Error {
	if slices.Contains(t.rules.AllowedSources(), t.from.Name) {
		return nil
	}
	lists := t.rules.SourceLists()
	allowed := describeLists(lists)
	fix := fmt.Sprintf("promote from an allowed environment, or add %s to the list on %s", t.from.Name, lists[0].Branch)
	switch {
	case len(lists) > 1:
		fix = fmt.Sprintf("both branches must allow it; when you replace a source, keep the old source on %s until the change reaches %s",
			lists[0].Branch, lists[1].Branch)
	case lists[0].Branch == "":
		fix = "add it there in a commit of its own, and promote with that specification revision"
	}
	if len(lists) == 1 && slices.Equal(lists[0].Sources, t.scope.Configuration.AllowedSources) {
		allowed = "allowed: " + wording.OrNone(lists[0].Sources)
	}
	return &document.Error{File: t.scope.Configuration.File, Pointer: "/spec/promotion/allowedSources", Fix: fix,
		Message: fmt.Sprintf("environment %s may not be promoted from %s; %s", t.scope.Environment, t.from.Name, allowed)}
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
func (t *target) keepsLastState(ctx context.Context, r Request, view *environment.View) (bool, error) {
	if !t.policy.Proven() || !r.wantsLastState() {
		return false, nil
	}
	last, err := t.lastPromoted(ctx, r, view)
	if err != nil || last.DesiredRevision == "" {
		return false, err
	}
	return !t.pinned || t.source.Desired.Revision() == last.DesiredRevision, nil
}
