package workflowfile

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// mergeSteps merges the freshly generated steps of a job into the steps that it has in the existing file. The old steps keep their order,
// so the team's own steps stay where they are. A fresh step is merged with its old counterpart or, if it has none, inserted after the
// previous fresh step. action and oldAction are the steps in fresh and old that run gitopsctr.
func (u *update) mergeSteps(fresh, old []*yaml.Node, action, oldAction *yaml.Node) []*yaml.Node {
	// The step that checks the needs is always generated anew.
	merged := slices.DeleteFunc(slices.Clone(old), checksNeeds)
	at := 0 // the position after the previous fresh step
	for _, step := range fresh {
		i := slices.Index(merged, oldAction)
		if step != action {
			i = slices.IndexFunc(merged, func(o *yaml.Node) bool { return sameStep(step, o) })
		}
		switch {
		case i < 0:
			merged = slices.Insert(merged, at, step)
			i = at
		case step == action:
			merged[i] = u.mergeAction(step, oldAction)
		case isOwnStep(step):
			if copiesState(step) { // its version differs from that of the other uploads
				*field(step, "uses") = *field(merged[i], "uses")
			}
			if passesPlan(step) { // only the jobs of a matrix have these
				remove(merged[i], "continue-on-error")
				remove(field(merged[i], "with"), "if-no-files-found")
			}
			keepAnchor(field(step, "uses"), field(merged[i], "uses"))
			remove(merged[i], "uses", "if")
			remove(field(merged[i], "with"), keys(field(step, "with"))...)
			merged[i] = withEdits(step, merged[i])
		default:
			merged[i] = mergeSetup(step, merged[i])
		}
		at = i + 1
	}
	return merged
}

// An addedStep is a generated step that an update adds to some jobs.
type addedStep struct {
	// description names the step, and remark is a risk of it or "".
	description, remark string
	jobs                []string
}

// recordAdded records the fresh steps of a job that have no counterpart among its old ones. action is the step that runs gitopsctr.
func (u *update) recordAdded(id string, fresh, old []*yaml.Node, action *yaml.Node) {
	for _, step := range fresh {
		if step == action || slices.ContainsFunc(old, func(o *yaml.Node) bool { return sameStep(step, o) }) {
			continue
		}
		added := addedStep{description: describeStep(step), remark: unpinnedRemark(step)}
		i := slices.IndexFunc(u.added, func(a addedStep) bool { return a.description == added.description && a.remark == added.remark })
		if i < 0 {
			i = len(u.added)
			u.added = append(u.added, added)
		}
		u.added[i].jobs = slices.Compact(append(u.added[i].jobs, id))
	}
}

// stepWarnings names each added step, because it may change what the team's own steps do.
func (u *update) stepWarnings() (warnings []string) {
	for _, step := range u.added {
		warnings = append(warnings, "the update adds the step "+step.description+" to "+wording.All(step.jobs)+step.remark)
	}
	return warnings
}

// describeStep names a step by its name or command, and by its action.
func describeStep(step *yaml.Node) string {
	name, _, _ := strings.Cut(textOf(cmp.Or(field(step, "name"), field(step, "run"))), "\n")
	switch uses := textOf(field(step, "uses")); {
	case name == "":
		return uses
	case uses != "":
		return fmt.Sprintf("%q (%s)", name, uses)
	}
	return strconv.Quote(name)
}

// unpinnedRemark returns the end of a warning about a step that installs Terraform or OpenTofu without a version, or "".
func unpinnedRemark(step *yaml.Node) string {
	for _, s := range setups {
		installs := strings.HasPrefix(s.steps[0].Uses, actionOf(step)+"@")
		if installs && s.optionalInput != "" && field(step, "with", s.optionalInput) == nil {
			return "; it puts the latest release first on PATH, unless you set its input " + s.optionalInput
		}
	}
	return ""
}

// mergeAction returns the step that runs gitopsctr, with the team's inputs. Each job keeps its own repository and ref.
func (u *update) mergeAction(step, old *yaml.Node) *yaml.Node {
	if kept := field(old, "uses"); kept != nil && !u.replacesAction {
		uses := field(step, "uses")
		uses.Value = splitUses(kept.Value).uses(u.data().Host())
		uses.LineComment = kept.LineComment
	}
	if field(step, "id") != nil { // the job's outputs name it
		remove(old, "id")
	}
	keepAnchor(field(step, "uses"), field(old, "uses"))
	remove(old, "uses")
	remove(field(old, "with"), "operation", "environment")
	return withEdits(step, old)
}

// withEdits returns a fresh step with the entries and the comment of an old one.
func withEdits(step, old *yaml.Node) *yaml.Node {
	overlay(step, old, "")
	step.HeadComment = cmp.Or(old.HeadComment, step.HeadComment)
	return step
}

// mergeSetup merges a generated set-up step with its old counterpart. If the team changed the old step, it gets only the new version
// and a missing name, because other inputs might conflict with the team's.
func mergeSetup(step, old *yaml.Node) *yaml.Node {
	if uses := field(step, "uses"); uses != nil {
		keepAnchor(uses, field(old, "uses"))
		*field(old, "uses") = *uses
	}
	if field(old, "name") == nil {
		old.Content = slices.Concat(step.Content[:2], old.Content) // the name is the first entry of a generated step
	}
	if sameValue(step, old) {
		return withEdits(step, old)
	}
	old.Style = 0 // block style
	return old
}

// keepVersions gives the generated steps of a job the versions of their actions that the team pinned or raised in the existing file.
func (u *update) keepVersions(job, oldJobs *yaml.Node) {
	for _, step := range stepsOf(job) {
		uses := field(step, "uses")
		name, ref, _ := strings.Cut(textOf(uses), "@")
		old := firstUse(oldJobs, name)
		if uses == nil || old == nil || copiesState(step) {
			continue
		}
		_, oldRef, _ := strings.Cut(old.Value, "@")
		if step == generatedStep(job) { // newUpdate has chosen the ref of the gitopsctr Action, so only its comment is kept
			if oldRef == ref {
				uses.LineComment = old.LineComment
			}
			continue
		}
		var major, oldMajor int
		_, _ = fmt.Sscanf(ref, "v%d", &major) // a ref without a version counts as 0
		_, err := fmt.Sscanf(oldRef+"@", "v%d@", &oldMajor)
		isPinned := err != nil // the ref is more than a major version, such as v4.1.0 or a commit
		if isPinned || oldMajor > major {
			uses.Value = name + "@" + oldRef
			uses.LineComment = old.LineComment
		}
	}
}

// firstUse returns the value of "uses" in the first step of some jobs that runs a version of an action, or nil.
func firstUse(jobs *yaml.Node, action string) *yaml.Node {
	for _, id := range keys(jobs) {
		for _, step := range stepsOf(field(jobs, id)) {
			if uses := field(step, "uses"); strings.HasPrefix(textOf(uses), action+"@") {
				return uses
			}
		}
	}
	return nil
}

func stepsOf(job *yaml.Node) []*yaml.Node { return cmp.Or(field(job, "steps"), &yaml.Node{}).Content }

func actionOf(step *yaml.Node) string {
	name, _, _ := strings.Cut(textOf(field(step, "uses")), "@")
	return name
}

// checksNeeds reports whether a step is the generated one that stops a stage after a job that did not pass.
func checksNeeds(step *yaml.Node) bool {
	return textOf(field(step, "run")) == "exit 1" && strings.Contains(textOf(field(step, "if")), needsResults)
}

// isOwnStep reports whether a step is a generated one for a cache or an artifact, whose key or name starts with gitopsctr-. Artifacts
// named gitopsctr-plan-… do not count: the team adds that step by following the example for pull requests from forks.
func isOwnStep(step *yaml.Node) bool {
	return strings.HasPrefix(textOf(cmp.Or(field(step, "with", "key"), field(step, "with", "name"))), "gitopsctr-") &&
		!strings.HasPrefix(textOf(field(step, "with", "name")), "gitopsctr-plan-")
}

// sameStep reports whether two steps are counterparts: they have the same action or command and the same role, whatever their versions.
func sameStep(a, b *yaml.Node) bool {
	sameCommand := actionOf(a) == actionOf(b) && textOf(field(a, "run")) == textOf(field(b, "run"))
	samePurpose := isOwnStep(a) == isOwnStep(b) && checksNeeds(a) == checksNeeds(b) && copiesState(a) == copiesState(b)
	return sameCommand && samePurpose
}

// copiesState reports whether a step is the generated one that uploads an unsaved state a second time, in the format that Gitea's API serves.
func copiesState(step *yaml.Node) bool {
	return isOwnStep(step) && strings.HasSuffix(textOf(field(step, "with", "name")), ".copy")
}

// passesPlan reports whether a step is a generated one that uploads or downloads the plan of a promotion.
func passesPlan(step *yaml.Node) bool {
	return strings.HasPrefix(textOf(field(step, "with", "name")), "gitopsctr-promotion")
}
