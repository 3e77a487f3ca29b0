package action

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sethvargo/go-githubactions"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine/changegate"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
)

// An Event describes the trigger of the workflow.
type Event struct {
	Name string // "push", "pull_request", ...
	// SHA is the commit that the workflow runs on. On pull requests it is a merge commit of no branch.
	SHA string
	// ServerURL and Repository ("owner/name") are used to build links.
	ServerURL, Repository string
	// Ref is the Git ref that the workflow runs on, such as "refs/heads/main".
	Ref string
	// Before is the commit that a push has replaced. It is "" for other events, and for a new branch.
	Before string
	// Forced reports a force-push.
	Forced bool
	// Proposal is the event's pull request. For a comment, it is looked up on the forge, and lookupErr is the error of that.
	Proposal Proposal
	// PullRequest is the number of the event's pull request, 0 for none.
	PullRequest int
	// MergeBase is the merge base of the pull request, if the payload has it.
	MergeBase string
	// Candidate holds the head and base of the pull request or merge group.
	Candidate changegate.CandidateCheck
	// APIURL is the base of the forge's REST API.
	APIURL string
	// RunID and Attempt identify the workflow run. Later runs have higher IDs.
	RunID, Attempt int64
	// Run is the other run whose progress triggered a workflow_run event.
	Run WorkflowRun
	// Closed reports a closed pull request, and Deleted a push that deleted its branch or tag.
	Closed, Deleted bool
	// DefaultBranch is empty if the payload omits it.
	DefaultBranch string
	// Public is set if the payload says that the repository is not private.
	Public bool
	// Form is the submitted form of a manual run.
	Form dispatch.Run

	lookupErr error
}

// A WorkflowRun is the run that triggered a workflow_run event.
type WorkflowRun struct {
	ID, Attempt                    int64
	HeadOwner, HeadBranch, HeadSHA string
	// HeadRepository is the repository of the commit, and Repository the one in which the run took place. Both are "owner/name".
	HeadRepository, Repository string
	// Event is that run's trigger.
	Event string
}

// deployedBranch returns the branch that the run deploys from: the branch that it runs on, or else the base of its pull request, or else
// the default branch.
func (e Event) deployedBranch() string {
	if branch, ok := strings.CutPrefix(e.Ref, "refs/heads/"); ok {
		return branch
	}
	return cmp.Or(e.Candidate.BaseRef, e.DefaultBranch)
}

// sourceBranch returns the branch that environments follow, given the input source-branch.
func (e Event) sourceBranch(input string) string {
	return cmp.Or(strings.TrimPrefix(input, "refs/heads/"), e.DefaultBranch)
}

// revision returns the commit that a step deploys by default. On workflow_run, SHA is the head of the default branch, which may be
// untested, and the other run may have added a commit to its own. So the job's checkout decides.
func (e Event) revision() string {
	if e.Name == "workflow_run" {
		return "HEAD"
	}
	return e.SHA
}

// trigger returns the occasion of the run, which decides whether it repeats failed deployments.
func (e Event) trigger() startpolicy.Trigger {
	cause := cmp.Or(e.Run.Event, e.Name) // a workflow_run is as routine as the run that it follows
	switch {
	case e.Attempt > 1:
		return startpolicy.Rerun
	case cause == "push", cause == "schedule":
		return startpolicy.Routine
	}
	return startpolicy.Manual
}

// readEvent reads the runner's context. Some runners provide no event file.
func readEvent(gh *githubactions.Action) (Event, error) {
	facts, err := gh.Context()
	if facts == nil {
		return Event{}, fmt.Errorf("the event file that GITHUB_EVENT_PATH names cannot be used: %w", err)
	}
	event := Event{
		Name: facts.EventName, SHA: facts.SHA, Ref: facts.Ref, ServerURL: facts.ServerURL, Repository: facts.Repository,
		APIURL: facts.APIURL, RunID: facts.RunID, Attempt: facts.RunAttempt,
	}
	if event.Name == "push" {
		event.Forced, _ = valueAt(facts.Event, "forced").(bool)
		event.Deleted, _ = valueAt(facts.Event, "deleted").(bool)
		if before := textAt(facts.Event, "before"); strings.Trim(before, "0") != "" {
			event.Before = before
		}
		after := textAt(facts.Event, "after")
		if after != "" && strings.Trim(after, "0") == "" { // Gitea reports a deletion only by a commit ID of zeros
			event.Deleted = true
		}
	}
	event.DefaultBranch = textAt(facts.Event, "repository", "default_branch")
	event.Public = valueAt(facts.Event, "repository", "private") == false
	if event.Name == "workflow_dispatch" {
		event.Form = formOf(facts.Event)
	}
	if event.Name == "workflow_run" {
		event.Run = workflowRun(facts.Event)
	}
	if event.isPullRequest() {
		event.Proposal = proposalOf(facts.Event)
		event.MergeBase = textAt(facts.Event, "pull_request", "merge_base")
		event.PullRequest = numberOf(valueAt(facts.Event, "pull_request", "number"))
		event.Closed = valueAt(facts.Event, "pull_request", "state") == "closed"
	}
	if event.Name == "issue_comment" && valueAt(facts.Event, "issue", "pull_request") != nil {
		event.PullRequest = numberOf(valueAt(facts.Event, "issue", "number"))
		event.Closed = valueAt(facts.Event, "issue", "state") == "closed"
	}
	event.Candidate = candidateOf(facts.Event)
	return event, nil
}

// numberOf returns a pull request number, or 0. Hand-written payloads may have it as a string.
func numberOf(value any) int {
	switch n := value.(type) {
	case float64:
		return int(n)
	case string:
		number, _ := strconv.Atoi(n) // text that is not a number gives 0
		return number
	}
	return 0
}

// candidateOf returns the head and base of the payload's pull request or merge group, or the zero value if it has neither. A pull request
// in one of GitHub's stacks has the base of that stack, into which it will be merged.
func candidateOf(payload map[string]any) changegate.CandidateCheck {
	text := func(keys ...string) string { return strings.TrimPrefix(textAt(payload, keys...), "refs/heads/") }
	if valueAt(payload, "merge_group") != nil {
		return changegate.CandidateCheck{Head: text("merge_group", "head_sha"), Base: text("merge_group", "base_sha"),
			BaseRef: text("merge_group", "base_ref")}
	}
	base := func(key string) string {
		return cmp.Or(text("pull_request", "stack", "base", key), text("pull_request", "base", key))
	}
	return changegate.CandidateCheck{
		Head: text("pull_request", "head", "sha"), HeadRef: text("pull_request", "head", "ref"), Base: base("sha"), BaseRef: base("ref"),
	}
}

func (e Event) isPullRequest() bool {
	return slices.Contains([]string{"pull_request", "pull_request_target", "pull_request_review", "pull_request_review_comment"}, e.Name)
}

func (e Event) hasOpenPullRequest() bool { return e.PullRequest != 0 && !e.Closed }

func workflowRun(payload map[string]any) WorkflowRun {
	run := payload["workflow_run"]
	id, _ := valueAt(run, "id").(float64)
	attempt, _ := valueAt(run, "run_attempt").(float64)
	return WorkflowRun{
		ID: int64(id), Attempt: int64(attempt), HeadOwner: textAt(run, "head_repository", "owner", "login"),
		HeadBranch: textAt(run, "head_branch"), HeadSHA: textAt(run, "head_sha"),
		HeadRepository: textAt(run, "head_repository", "full_name"),
		Repository:     cmp.Or(textAt(run, "repository", "full_name"), textAt(payload, "repository", "full_name")), Event: textAt(run, "event"),
	}
}

// valueAt returns the value at a path of keys in decoded JSON, or nil if there is none.
func valueAt(value any, keys ...string) any {
	for _, key := range keys {
		object, _ := value.(map[string]any)
		value = object[key]
	}
	return value
}

// textAt is valueAt for a string. It returns "" for any other value.
func textAt(value any, keys ...string) string {
	text, _ := valueAt(value, keys...).(string)
	return text
}

// defaultOperations are the defaults of all events.
var defaultOperations = []params.Operation{params.Converge, params.Verify, params.Plan}

// defaults returns the operations to run if the step's operation input is empty.
func (e Event) defaults() ([]params.Operation, error) {
	switch e.Name {
	case "push", "workflow_dispatch":
		return []params.Operation{params.Converge}, nil
	case "schedule":
		return []params.Operation{params.Converge, params.Verify}, nil
	case "pull_request", "pull_request_target", "pull_request_review", "merge_group": // not merged yet
		return []params.Operation{params.Plan}, nil
	}
	fix := map[string]string{
		"workflow_run":  "set it: comment posts the plan that the other run left, plan makes one of its commit, converge deploys the checkout",
		"issue_comment": "set it, for example to plan, which plans the pull request that the comment is on",
		"release":       "set it, for example to converge, which applies the documents of the release's commit",
		"":              "set it, or start the step in a workflow",
	}[e.Name]
	return nil, &params.InputError{Input: "operation", Problem: fmt.Sprintf("is empty, and the event %q has no default operation", e.Name), Fix: cmp.Or(fix, "set it")}
}

// idleReason returns the reason why the step has nothing to do on this event, or "". byEvent reports that the input operation is empty,
// so that the operations are the event's defaults. A push then deploys only the source branch, whereas a named operation runs on any.
func (e Event) idleReason(operations []params.Operation, byEvent bool, sourceBranch string) string {
	follows := e.sourceBranch(sourceBranch)
	branch, isBranch := strings.CutPrefix(e.Ref, "refs/heads/")
	readsDocuments := slices.ContainsFunc(operations, func(op params.Operation) bool { return appliesDocuments(op) || op == params.Plan })
	defaultOnPush := e.Name == "push" && byEvent
	otherBranch := follows != "" && isBranch && branch != follows
	switch {
	case e.Name == "push" && e.Deleted && readsDocuments:
		return "the push deleted " + e.Ref + ", so there are no documents to apply"
	case defaultOnPush && e.Ref != "" && !isBranch:
		return e.Ref + " is not a branch; to converge anyway, set operation to converge"
	case defaultOnPush && otherBranch:
		return "the push was to " + notFollowed(branch, follows)
	case e.Closed && slices.Contains(operations, params.Plan):
		return fmt.Sprintf("pull request #%d is closed, so there is nothing to plan", e.PullRequest) + e.adviceAfterMerge(follows)
	}
	return ""
}

// notFollowed names a branch that is not the source branch, and says how an environment can follow it.
func notFollowed(branch, sourceBranch string) string {
	return branch + ", and environments follow " + sourceBranch + "; if this one follows " + branch + ", set source-branch to it"
}

// adviceAfterMerge returns the clause that says how a step deploys the event's pull request, or "" if that is not merged.
func (e Event) adviceAfterMerge(sourceBranch string) string {
	const advice = "; to deploy the merged change, set operation to converge"
	switch {
	case !e.Proposal.Merged:
		return ""
	case e.Candidate.BaseRef != sourceBranch: // a desired branch has no documents
		return advice
	}
	return advice + ` and authored to "true", in a job that runs only for merged pull requests`
}

// appliesDocuments reports whether an operation publishes desired state from the documents of a commit.
func appliesDocuments(op params.Operation) bool {
	return op == params.Apply || op == params.Converge || op == params.Promote
}

// formOf returns the inputs of a workflow_dispatch event. A workflow without inputs has no form.
func formOf(payload map[string]any) dispatch.Run {
	inputs, _ := valueAt(payload, "inputs").(map[string]any)
	if len(inputs) == 0 {
		return dispatch.Run{}
	}
	text := func(name string) string { return strings.TrimSpace(textAt(inputs, name)) }
	var entries []dispatch.Entry
	for _, field := range dispatch.Fields() {
		entries = append(entries, dispatch.Entry{Field: field, Value: text(string(field))})
	}
	return dispatch.New(dispatch.Operation(text("operation")), text("environment"), entries...)
}
