package workflows

import (
	"slices"
	"strings"
)

// An event starts a workflow run. A re-run keeps it.
type event struct {
	name, ref, sha, actor string
	payload               map[string]any
	// form has the inputs of a manual run.
	form map[string]string
}

const (
	labRepository = "example/lab"
	// pullBranch is the head of the only pull request, which goes into main. pullMerge is its test merge.
	pullBranch, pullMerge = "change", "refs/pull/1/merge"
)

// newEvent returns the event for the remote as it is now. A trigger is the event's name, and then one of these:
//
//	workflow_dispatch NAME=VALUE...    the fields of the form
//	pull_request [ACTION [ACTOR]]      the action is opened by default
func (r *workflowRun) newEvent(trigger string) event {
	words := strings.Fields(trigger)
	repository := map[string]string{"default_branch": "main", "full_name": labRepository}
	e := event{name: words[0], ref: "refs/heads/main", sha: r.inRemote("rev-parse", "main"), actor: "test",
		payload: map[string]any{"repository": repository}, form: map[string]string{}}
	switch e.name {
	case "workflow_dispatch":
		e.form = r.fillForm(words[1:])
		e.payload["inputs"] = e.form
	case "pull_request":
		head := r.inRemote("rev-parse", pullBranch)
		e.payload["action"] = "opened"
		if len(words) > 1 {
			e.payload["action"] = words[1]
		}
		if len(words) > 2 {
			e.actor = words[2]
		}
		e.payload["pull_request"] = map[string]any{
			"number": 1,
			"head":   map[string]any{"ref": pullBranch, "sha": head, "repo": repository},
			"base":   map[string]any{"ref": "main", "sha": e.sha, "repo": repository},
		}
		e.ref, e.sha = pullMerge, r.testMerge(head)
	}
	return e
}

// testMerge returns the commit that merges the pull request into main. As on GitHub for up to twelve hours, it stays the same until the
// head changes, even if main moves.
func (l *lab) testMerge(head string) string {
	existing := strings.Fields(l.inRemote("for-each-ref", "--format=%(objectname) %(parent)", pullMerge))
	if slices.Contains(existing, head) {
		return existing[0]
	}
	merge := l.inRemote("commit-tree", "-m", "Test merge", "-p", "main", "-p", head, l.inRemote("merge-tree", "--write-tree", "main", head))
	l.inRemote("update-ref", pullMerge, merge)
	return merge
}

func (l *lab) inRemote(args ...string) string {
	l.t.Helper()
	return l.git(append([]string{"-C", "../remote"}, args...)...)
}

// starts reports whether the workflow runs on the event.
func (e event) starts(w workflow) bool {
	trigger, listed := w.On.Others[e.name]
	if e.name == "workflow_dispatch" {
		return w.On.Form.Inputs != nil
	}
	if e.name != "push" && e.name != "pull_request" {
		return listed
	}
	filter := struct{ Branches, Types []string }{[]string{"main"}, []string{"opened", "synchronize", "reopened"}}
	action, hasAction := e.payload["action"].(string)
	return listed && trigger.Decode(&filter) == nil && slices.Contains(filter.Branches, "main") && (!hasAction || slices.Contains(filter.Types, action))
}

// contexts returns those that every expression of a run may read.
func (e event) contexts() contexts {
	github := map[string]any{"event_name": e.name, "event": e.payload, "ref": e.ref, "sha": e.sha, "actor": e.actor, "repository": labRepository}
	return contexts{"github": github, "inputs": e.form, "vars": contexts{}}
}

// fillForm returns the form's defaults with the given fields. A revision is resolved to its commit, and the ID TOKEN to that of the
// only lease. In the environment, "+" is a space.
func (r *workflowRun) fillForm(fields []string) map[string]string {
	form := map[string]string{}
	for name, input := range r.file.On.Form.Inputs {
		form[name] = input.Default
	}
	for _, field := range fields {
		name, value, _ := strings.Cut(field, "=")
		if _, offered := form[name]; !offered {
			r.t.Fatalf("the form has no field %s", name)
		}
		if name == "id" && value == "TOKEN" {
			value = r.shell(`git -C ../remote grep -ho 'lease-[0-9a-f]\{64\}' gitopsctr/leases | tr -d '\n'`)
		}
		if name == "revision" && value != "previous" {
			value = r.git("rev-parse", value)
		}
		if name == "environment" {
			value = strings.ReplaceAll(value, "+", " ")
		}
		if options := r.file.On.Form.Inputs[name].Options; options != nil && !slices.Contains(options, value) {
			r.t.Fatalf("the field %s has no choice %q", name, value)
		}
		form[name] = value
	}
	return form
}
