package rollback

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A rollback selects Units, even if the user names a Stack. For each Stack of a restored Unit, the code in this file then
// decides how much of the Stack to restore.
//
// A Stack's document declares all its Units, and an environment stores only one version of each template for all Stacks that
// use it. So the earlier document and template are restored only if that affects no Unit outside the rollback. Otherwise the
// Stack keeps its document, and only the bindings of the restored Units change; see rebind.

// A stackChoice says which Stacks and templates a rollback restores. It is empty for a full rollback that is not regrouped, which restores
// them all with the rest of the tree.
type stackChoice struct {
	// documents are the Stacks that get their earlier documents, and templates the templates that do.
	documents, templates []string
	// rebound are the Stacks of restored Units that keep their present document and only get new bindings.
	rebound []string
}

// chooseStacks decides for each Stack of the restored Units whether its document and its template are restored, or only bindings.
func chooseStacks(s *states, restored unitSet) (stackChoice, error) {
	now, then, err := s.roots()
	if err != nil {
		return stackChoice{}, err
	}
	var stacks []string
	for _, name := range restored {
		if stack := resource.StackOf(name); stack != "" {
			stacks = append(stacks, stack)
		}
	}
	slices.Sort(stacks)
	judge := stackJudge{states: s, restored: restored, now: now, then: then}
	var chosen stackChoice
	for _, name := range slices.Compact(stacks) {
		verdict, err := judge.decide(name)
		if err != nil {
			return stackChoice{}, err
		}
		if !verdict.document {
			chosen.rebound = append(chosen.rebound, name)
			continue
		}
		chosen.documents = append(chosen.documents, name)
		if verdict.template != "" && !slices.Contains(chosen.templates, verdict.template) {
			chosen.templates = append(chosen.templates, verdict.template)
		}
	}
	return chosen, nil
}

// A stackJudge decides how much of a Stack goes back with the restored Units.
type stackJudge struct {
	states    *states
	restored  unitSet
	now, then observed.RootIndex
}

// A stackVerdict is the decision about one Stack. Its zero value restores only bindings.
type stackVerdict struct {
	// document is set if the Stack gets its earlier document.
	document bool
	// template is the template that goes back with it, or "".
	template string
}

// decide returns whether one Stack gets its earlier document or only new bindings. It fails if a Unit has to
// return to the Stack and the earlier document, which declares that Unit, cannot be restored.
func (j stackJudge) decide(name string) (stackVerdict, error) {
	returning := j.broughtBack(name)
	obstacle := j.documentObstacle(name)
	var others []string // the Stacks that share the changed template and cannot go back with it
	for _, other := range j.states.sharingChangedTemplate(name) {
		if len(j.states.members(other)) > 0 && j.documentObstacle(other) != "" {
			others = append(others, other)
		}
	}
	template := j.states.changedTemplate(name)
	switch {
	case obstacle == "" && len(others) == 0:
		return stackVerdict{document: true, template: template}, nil
	case len(returning) == 0:
		return stackVerdict{}, nil
	case obstacle != "":
		return stackVerdict{}, report.Explain("cannot bring back %s", report.AllNames(returning)).Quoting(obstacle).
			Advising("roll back the other Units with %s, or revert the source instead", report.Option("unit")).Err()
	case sameText(j.now.Template(template), j.then.Template(template)):
		// Only the commit of the template has changed, so the earlier document also fits the present template.
		return stackVerdict{document: true}, nil
	}
	return stackVerdict{}, fmt.Errorf("cannot bring back %s: that needs the earlier text of the template %s, which would also change %s; "+
		"roll those Stacks back too, or revert the template instead", wording.List(returning), template, wording.List(others))
}

// documentObstacle returns the reason why a Stack cannot get the document that it had at the target, or "" if it can.
func (j stackJudge) documentObstacle(name string) string {
	is, was := j.now.Stack(name), j.then.Stack(name)
	switch {
	case j.states.translated[name]:
		return "Units of the Stack " + name + " or their producers were renamed since"
	case was == nil, was.Metadata.UID != is.Metadata.UID, was.Metadata.Deletion != nil:
		return "the Stack " + name + " was created since"
	}
	template := j.now.Template(was.TemplateName())
	if template == nil || template.Metadata.UID != was.TemplateUID() || template.Metadata.Deletion != nil {
		return "the template " + was.TemplateName() + " was deleted since"
	}
	for _, unit := range j.states.historic.Members(name) {
		if !j.restored.has(unit) {
			return "the earlier document of the Stack would also change " + unit
		}
	}
	if joined := j.states.joined(name); len(joined) > 0 && !j.needsDocument(name) {
		return "the earlier document of the Stack does not declare " + wording.List(joined)
	}
	return ""
}

// broughtBack returns the Units that have left a Stack and that this rollback restores, sorted.
func (j stackJudge) broughtBack(stack string) []string {
	return slices.DeleteFunc(j.states.returning(stack), func(name string) bool { return !j.restored.has(name) })
}

// needsDocument reports whether a Stack needs its earlier document because the rollback brings back a Unit that only that
// document declares. It is also true if another Stack brings one back and shares a changed template with this one.
func (j stackJudge) needsDocument(stack string) bool {
	stacks := append(j.states.sharingChangedTemplate(stack), stack)
	return slices.ContainsFunc(stacks, func(name string) bool { return len(j.broughtBack(name)) > 0 })
}
