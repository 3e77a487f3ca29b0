package promote

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A plan pins the commits of the source and of the specification. The content that a promotion chooses from them also depends on the
// target's state, its policy and the release of gitopsctr. So the plan records that choice, and its publication compares it.

// contentRules returns the version of the rules that choose the content of a proven promotion. Raise it if they change in a way that
// checkContent cannot see. A range has its own, because a program that ignores its start would ship all of its end.
func contentRules(s resource.PromotionSelection) int {
	if s.Since != "" {
		return 2
	}
	return 1
}

// checkRules refuses a plan that does not record its content, or whose content was chosen by other rules.
func checkRules(planned *changeset.Promotion) error {
	if planned.Content == nil || (planned.Proven && planned.Rules != contentRules(planned.Selection)) {
		return &OutdatedError{errors.New("the reviewed plan is outdated: another version of gitopsctr made it by other rules; plan and promote again")}
	}
	return nil
}

// chosenCommits returns the commits that a proven promotion has chosen for each released Unit. It is empty under another policy.
func (p *promotion) chosenCommits() map[string]changeset.Content {
	content := map[string]changeset.Content{}
	if p.content.release == nil {
		return content
	}
	for name, u := range p.content.release.Promoted(*p.record()) {
		content[name] = changeset.Content{Files: u.Revision, Documents: u.Promotion.SpecificationRevision}
	}
	return content
}

// checkContent refuses a reviewed plan if a Unit would get files or documents that it neither has nor got in that plan.
func (k planCheck) checkContent(ctx context.Context, in *incoming) error {
	planned := k.plan.Promotion
	if planned.Proven != in.policy.Proven() {
		return fmt.Errorf("the reviewed plan is outdated: since it was made, spec.policy.promote of %s has changed; plan and promote again",
			k.view.Environment)
	}
	content := k.promotion.chosenCommits()
	if err := k.checkProducers(content); err != nil {
		return err
	}
	var differing, kept []string
	for _, name := range slices.Sorted(maps.Keys(in.units)) {
		gets, shown := content[name], planned.Content[name]
		if gets == shown {
			continue
		}
		has, err := k.view.Origins().Of(name)
		if err != nil {
			return err
		}
		files := sourceenv.Content{Commit: gets.Files, Changed: func(ctx context.Context, from, to string) ([]string, error) {
			return in.files.Changed(ctx, inputs.OfAuthored(k.view.Environment, in.units[name].Unit), from, to)
		}}
		documents := in.op.Sources.Documents(gets.Documents, in.documentsOf(name))
		if !sameAtAny(ctx, files, shown.Files, has.Files) || !sameAtAny(ctx, documents, shown.Documents, has.Document) {
			differing = append(differing, name)
		} else if shown.Files != "" && !sameAtAny(ctx, files, shown.Files) {
			kept = append(kept, name)
		}
	}
	if len(differing) == 0 {
		return k.checkKept(ctx, kept)
	}
	return fmt.Errorf("the reviewed plan is outdated: %s would get other files or documents than it showed; plan and promote again",
		wording.Some(differing, 5))
}

// checkKept refuses the reviewed plan of a setting or a hotfix that would finish another promotion. kept are the Units that keep their
// present files, which are not those of the plan.
func (k planCheck) checkKept(ctx context.Context, kept []string) error {
	p, selected := k.promotion, k.plan.Promotion.Selection
	if isPatch := selected.Setting || selected.Hotfix; !isPatch || len(kept) == 0 {
		return nil
	}
	unfinished, err := p.op.Apply.Unfinished(ctx, k.view)
	if err != nil {
		return err
	}
	for _, u := range unfinished {
		if finishes := !selected.PatchesAll() || p.continues(u); finishes && slices.Contains(kept, u.Unit) {
			return fmt.Errorf("the reviewed plan is outdated: a later promotion of %s is unfinished; plan and promote again", u.Unit)
		}
	}
	return nil
}

// checkProducers refuses the reviewed plan of a hotfix that no longer adds a producer which still lacks the fix. That happens if
// an image has gained another reader.
func (k planCheck) checkProducers(content map[string]changeset.Content) error {
	planned := k.plan.Promotion
	if !planned.Selection.Hotfix || !planned.Selection.Limited() {
		return nil
	}
	units := slices.Sorted(maps.Keys(planned.Content))
	named := selection.Named(units, planned.Selection.Units, planned.Selection.Stacks)
	for _, name := range units {
		if _, released := content[name]; released || slices.Contains(named, name) {
			continue
		}
		has, err := k.view.Origins().Of(name)
		if err != nil {
			return err
		}
		if planned.Content[name] != (changeset.Content{Files: has.Files, Documents: has.Document}) {
			return fmt.Errorf("the reviewed plan is outdated: the hotfix no longer includes %s; select that Unit too, and plan and promote again", name)
		}
	}
	return nil
}

// sameAtAny reports whether one of the commits has a Content. A commit that is "" or cannot be read does not.
func sameAtAny(ctx context.Context, c sourceenv.Content, commits ...string) bool {
	if c.Commit == "" || slices.Contains(commits, c.Commit) {
		return true
	}
	return slices.ContainsFunc(commits, func(commit string) bool {
		if commit == "" {
			return false
		}
		changed, err := c.Changed(ctx, commit, c.Commit)
		return err == nil && len(changed) == 0
	})
}
