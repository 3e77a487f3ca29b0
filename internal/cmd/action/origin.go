package action

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// An Origin says whose code an event is about. Code is vouched for when somebody who may write to the repository put its
// commit there: by a push to one of its branches or tags. Nothing else proves that: not the name of the event, which may
// come with any checkout; and not that a pull request's head lies in the same repository, since Gitea and Forgejo keep the
// heads of pull requests that readers make by pushing to refs/for/… there. What cannot be told is a stranger's.
type Origin struct {
	// Untrusted is nil for trusted code.
	Untrusted *driver.Distrust
	// Fork tells that it is known to be a stranger's, not only unknown.
	Fork bool
	// Commits are what is vouched for, with their histories. Empty: the event names none.
	Commits []string
}

// Origin decides by the payload. A pull request from another repository that is merged has been accepted.
func (e Event) Origin() Origin {
	switch {
	case e.isPullRequest(), e.Name == "issue_comment" && e.Proposal.SHA != "": // as the forge said
		return e.Proposal.origin(e)
	case e.Name == "workflow_run":
		return e.Run.origin(e)
	case slices.Contains([]string{"push", "workflow_dispatch", "schedule", "release"}, e.Name):
		if e.Ref != "" && !strings.HasPrefix(e.Ref, "refs/heads/") && !strings.HasPrefix(e.Ref, "refs/tags/") {
			return Origin{Untrusted: &driver.Distrust{Reason: "the workflow runs on " + e.Ref + ", which is neither a branch nor a tag of this repository"}}
		}
		return Origin{Commits: known(e.SHA)}
	case e.Name == "":
		return Origin{Untrusted: &driver.Distrust{Reason: "the commit's origin is unknown without an event (GITHUB_EVENT_NAME is not set)"}}
	case e.Name == "merge_group":
		return Origin{Untrusted: &driver.Distrust{Reason: "a merge group may hold pull requests from other repositories, and the event merge_group does not say whose"}}
	}
	return Origin{Untrusted: &driver.Distrust{Reason: "the event " + e.Name + " does not say whose commit is checked out"}}
}

// A Proposal is what a payload says of a pull request.
type Proposal struct {
	// Head and Base are the repositories, "owner/name"; "" when the payload has none, as of a deleted fork.
	Head, Base string
	// Ref is the head's branch. Below refs/ it is no branch, but what the forge keeps of a push to refs/for/….
	Ref string
	// SHA is the head's commit, Merge the one that merges it into the base.
	SHA, Merge string
	Merged     bool
}

func proposalOf(payload map[string]any) Proposal {
	text := func(keys ...string) string {
		s, _ := valueAt(payload, append([]string{"pull_request"}, keys...)...).(string)
		return s
	}
	merged, _ := valueAt(payload, "pull_request", "merged").(bool)
	ref := text("head", "ref")
	if label, ok := valueAt(payload, "pull_request", "head", "label").(string); ok &&
		label == "" { // Gitea has none for a head that is no branch
		ref = ""
	}
	return Proposal{
		Head: text("head", "repo", "full_name"), Base: text("base", "repo", "full_name"), Ref: ref,
		SHA: text("head", "sha"), Merge: text("merge_commit_sha"), Merged: merged,
	}
}

func (p Proposal) origin(e Event) Origin {
	switch {
	case p.Merged:
		return Origin{Commits: known(e.SHA, p.Merge)}
	case p.Head == "" && p.Base != "":
		return Origin{Untrusted: &driver.Distrust{Reason: "the pull request's repository is gone"}, Fork: true}
	case p.Head == "" || p.Base == "":
		return Origin{Untrusted: &driver.Distrust{Reason: "the event " + e.Name + " does not say which repository the pull request comes from"}}
	case !sameRepository(p.Head, p.Base) || e.Repository != "" && !sameRepository(p.Base, e.Repository):
		return Origin{Untrusted: &driver.Distrust{Reason: "the pull request comes from another repository, " + p.Head}, Fork: true}
	case !isBranch(p.Ref):
		return Origin{Untrusted: &driver.Distrust{Reason: "the pull request's head is not a branch of this repository, so its author may not be allowed to write here"}, Fork: true}
	}
	return Origin{Commits: known(e.SHA, p.SHA, p.Merge)}
}

// origin of a workflow_run: the run that it follows must itself have been for a commit that somebody vouches for.
func (r WorkflowRun) origin(e Event) Origin {
	switch {
	case r.HeadRepository == "" || r.Repository == "":
		return Origin{Untrusted: &driver.Distrust{Reason: "the event workflow_run does not say which repository its run's commit comes from"}}
	case !sameRepository(r.HeadRepository, r.Repository):
		return Origin{Untrusted: &driver.Distrust{Reason: "the workflow run that this one follows was for another repository, " + r.HeadRepository}, Fork: true}
	case !slices.Contains([]string{"push", "workflow_dispatch", "schedule", "release"}, r.Event) || !isBranch(r.HeadBranch):
		return Origin{Untrusted: &driver.Distrust{Reason: "the workflow run that this one follows was for the event " + r.Event + ", which does not identify the origin of its commit"}}
	}
	return Origin{Commits: known(e.SHA, r.HeadSHA)}
}

// sameRepository compares as forges do.
func sameRepository(a, b string) bool { return strings.EqualFold(a, b) }

// isBranch tells whether a head's ref is the name of a branch, which only those who may write can make.
func isBranch(ref string) bool {
	return ref != "" && !strings.HasPrefix(strings.ToLower(strings.TrimLeft(ref, "/")), "refs/")
}

func known(commits ...string) []string {
	return slices.DeleteFunc(commits, func(c string) bool { return c == "" })
}
