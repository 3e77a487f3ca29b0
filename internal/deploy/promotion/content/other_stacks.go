package content

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// checkOtherStacks refuses a new template text that would break the Stacks which the promotion leaves out.
//
// An environment stores one text per template. If the Stacks "shop" and "blog" share a template and only "shop" is released, the new text
// is stored for both, but the Units of "blog" keep their desired documents. That works only if the new text gives "blog" the same Units
// and dependencies as before.
func (d *draft) checkOtherStacks() error {
	released := map[string]bool{}
	for name := range d.result.Units {
		released[resource.StackOf(name)] = true
		released[resource.StackOf(d.units[name].formerName())] = true
	}
	for _, t := range d.documents.Templates {
		used := slices.ContainsFunc(d.stacksOf(t.Name), func(s desired.StackInput) bool { return released[s.Name] })
		current := d.storedInTarget(t.Name)
		if !used || current == nil || hasText(current, t) {
			continue
		}
		if err := d.checkUsers(t, current, released); err != nil {
			return err
		}
	}
	return nil
}

// checkUsers is checkOtherStacks for one template whose text changes from current to t. It adds a note about the Stacks that keep
// their text.
func (d *draft) checkUsers(t desired.TemplateInput, current *observed.Root, released map[string]bool) error {
	// regrouped are the Stacks that the new text does not fit, or would give other Units or dependencies. keeping are those whose
	// Units it would change only in their specs.
	var regrouped, keeping []string
	stacks, _ := d.Target.State.Roots.Stacks() // storedInTarget has read them
	for _, s := range stacks {
		if s.TemplateName() != t.Name || s.Metadata.Deletion != nil || d.followsTemplate(s.Name) {
			continue
		}
		environment := environmentOf(d.Target.State, s, d.Target.Configuration)
		before, _ := expand(t.WithText(current), environment, s.Path, s.Name, s.Spec) // a text that does not fit declares nothing
		after, err := expand(t, environment, s.Path, s.Name, s.Spec)
		switch {
		case released[s.Name]:
			// It may change in any way.
		case err != nil || !sameStructure(before, after):
			if !d.makesTemplateWait(s.Name) {
				regrouped = append(regrouped, s.Name)
			}
			d.unfit = append(d.unfit, s.Name)
			continue
		case !slices.EqualFunc(before, after, stack.Unit.Equal):
			keeping = append(keeping, s.Name)
		}
		if name := d.firstWaiting(s.Name, before, after); name != "" {
			return fmt.Errorf("%s waits for its producers, and would then get the new text of the template %s, although this promotion leaves it out; "+
				"converge %s first, or promote them together", name, t.Name, d.Target.Environment)
		}
	}
	if len(regrouped) > 0 {
		slices.Sort(regrouped)
		return fmt.Errorf("the new text of the template %s would also change %s that this promotion leaves out: %s; "+
			"a Stack keeps its text only if the new one accepts its parameters and has the same Units and dependencies, so promote them together; "+
			"to release one alone, let it use a copy of the template under another name in both environments, which recreates nothing, "+
			"or ship a hotfix without the new text",
			t.Name, wording.Count(len(regrouped), "Stack"), wording.List(regrouped))
	}
	if len(keeping) > 0 {
		slices.Sort(keeping)
		d.result.Complete = false
		d.result.Notes = append(d.result.Notes, report.Notef("OMITS", "%s: the text of the template %s stays as it is", wording.Some(keeping, 10), t.Name))
	}
	return nil
}

// makesTemplateWait reports whether a Stack that a new text does not fit is left out, instead of refusing the promotion. The build then
// leaves out the other Stacks of its template too.
func (d *draft) makesTemplateWait(stack string) bool {
	return !d.Selection.Limited() && d.skippedStacks[stack] != ""
}

// followsTemplate reports whether a desired Stack that is not among the documents gets the new text of its template. It does in an
// ordinary promotion without a selection, unless the Stack is skipped.
func (d *draft) followsTemplate(name string) bool {
	releasesAll := !d.Selection.Limited() && !d.isPatch()
	return releasesAll && d.skippedStacks[name] == "" && d.members[name] == nil
}

// firstWaiting returns the first Unit of the Stack owner that waits for values, is not released, and differs between the expansions
// before and after. It returns "" if there is none.
func (d *draft) firstWaiting(owner string, before, after []stack.Unit) string {
	for _, u := range after {
		name := owner + "/" + u.Name
		if !d.result.Has(name) && d.Target.State.Blocks[name] != "" && !slices.ContainsFunc(before, u.Equal) {
			return name
		}
	}
	return ""
}

// sameStructure reports whether two expansions have the same Units, kinds and dependencies.
func sameStructure(before, after []stack.Unit) bool {
	sorted := func(names []string) []string { return slices.Sorted(slices.Values(names)) }
	for _, u := range after {
		i := slices.IndexFunc(before, func(was stack.Unit) bool { return was.Name == u.Name })
		if i < 0 || before[i].Kind != u.Kind || !slices.Equal(sorted(before[i].DependsOn), sorted(u.DependsOn)) {
			return false
		}
	}
	return len(before) == len(after)
}
