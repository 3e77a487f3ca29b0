package scaffold

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// mergeSteps returns the old steps of a job, with the fresh ones in place of their counterparts or inserted in order. action and
// oldAction are the two steps that run gitopsctr.
func (u *update) mergeSteps(fresh, old []*yaml.Node, action, oldAction *yaml.Node) []*yaml.Node {
	merged := slices.DeleteFunc(slices.Clone(old), checksNeeds)
	at := 0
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
		*field(old, "uses") = *uses
	}
	if field(old, "name") == nil {
		old.Content = slices.Concat(step.Content[:2], old.Content)
	}
	if sameValue(step, old) {
		return withEdits(step, old)
	}
	old.Style = 0 // block style
	return old
}

// keepVersions gives a job's steps the versions that the team pinned or raised.
func (u *update) keepVersions(job *yaml.Node) {
	for _, step := range stepsOf(job) {
		uses := field(step, "uses")
		name, ref, _ := strings.Cut(textOf(uses), "@")
		old := regexp.MustCompile(`uses: ["']?` + regexp.QuoteMeta(name) + `@([\w.-]+)["']?(?: +(#.*))?`).FindStringSubmatch(u.existing)
		if uses == nil || old == nil {
			continue
		}
		if step == generatedStep(job) { // its ref is chosen already
			if old[1] == ref {
				uses.LineComment = old[2]
			}
			continue
		}
		var major, oldMajor int
		_, _ = fmt.Sscanf(ref, "v%d", &major) // a ref without a version counts as 0
		if _, err := fmt.Sscanf(old[1]+"@", "v%d@", &oldMajor); err != nil || oldMajor > major {
			uses.Value = name + "@" + old[1]
			uses.LineComment = old[2]
		}
	}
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

// isOwnStep reports whether a step handles a cache or an artifact of gitopsctr.
func isOwnStep(step *yaml.Node) bool {
	return strings.HasPrefix(textOf(cmp.Or(field(step, "with", "key"), field(step, "with", "name"))), "gitopsctr-") &&
		!strings.HasPrefix(textOf(field(step, "with", "name")), "gitopsctr-plan-") // the example for forks adds this one
}

func sameStep(a, b *yaml.Node) bool {
	sameCommand := actionOf(a) == actionOf(b) && textOf(field(a, "run")) == textOf(field(b, "run"))
	return sameCommand && isOwnStep(a) == isOwnStep(b) && checksNeeds(a) == checksNeeds(b)
}
