package action

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// An Origin says whether an event's code is trusted, which means that a user with write access pushed it to a branch or tag. Only trusted
// code may run drivers, because they run with the job's credentials. Code of unknown origin is untrusted.
//
// The event's name alone proves nothing, because a workflow can check out any commit; enforceTrust compares the checkout with Commits.
// Nor is it enough that a pull request's head is in this repository. On Gitea and Forgejo, a user with only read access can open such a
// pull request by pushing to refs/for/….
type Origin struct {
	// Untrusted is nil for trusted code.
	Untrusted *driver.UntrustedSource
	// Fork reports that the code is known to come from outside, not merely of unknown origin.
	Fork bool
	// Commits are trusted, with their history. It is empty if the event names none.
	Commits []string
}

// Origin classifies the event's code. A merged pull request is trusted, also from a fork.
func (e Event) Origin() Origin {
	switch {
	case e.hasProposal():
		return e.Proposal.origin(e)
	case e.Name == "workflow_run":
		return e.Run.origin(e)
	case slices.Contains([]string{"push", "workflow_dispatch", "schedule", "release"}, e.Name):
		if e.Ref != "" && !strings.HasPrefix(e.Ref, "refs/heads/") && !strings.HasPrefix(e.Ref, "refs/tags/") {
			return Origin{Untrusted: &driver.UntrustedSource{Reason: "the workflow runs on " + e.Ref + ", which is neither a branch nor a tag of this repository"}}
		}
		return Origin{Commits: knownCommits(e.SHA)}
	case e.Name == "":
		return Origin{Untrusted: &driver.UntrustedSource{Reason: "the commit's origin is unknown without an event (GITHUB_EVENT_NAME is not set)"}}
	case e.Name == "merge_group":
		return Origin{Untrusted: &driver.UntrustedSource{Reason: "a merge group may contain pull requests from forks, and the event merge_group does not identify them"}}
	}
	return Origin{Untrusted: &driver.UntrustedSource{Reason: "the event " + e.Name + " does not say whose commit is checked out"}}
}

// hasProposal reports whether the event's pull request is known, from the payload or from the forge.
func (e Event) hasProposal() bool {
	return e.isPullRequest() || (e.Name == "issue_comment" && e.Proposal.SHA != "")
}

// A Proposal is the pull request in an event payload.
type Proposal struct {
	// Head and Base are repositories ("owner/name"). Head is empty for a deleted fork.
	Head, Base string
	// Ref is the head branch, or a name below refs/ after a push to refs/for/….
	Ref string
	// SHA is the head's commit. Merge is the commit that merges it into the base.
	SHA, Merge string
	Merged     bool
}

func proposalOf(payload map[string]any) Proposal {
	pull := payload["pull_request"]
	merged, _ := valueAt(pull, "merged").(bool)
	ref := textAt(pull, "head", "ref")
	label, hasLabel := valueAt(pull, "head", "label").(string)
	if hasLabel && label == "" { // Gitea sends an empty label if the head is not a branch
		ref = ""
	}
	return Proposal{
		Head: textAt(pull, "head", "repo", "full_name"), Base: textAt(pull, "base", "repo", "full_name"), Ref: ref,
		SHA: textAt(pull, "head", "sha"), Merge: textAt(pull, "merge_commit_sha"), Merged: merged,
	}
}

// origin trusts a pull request if it is merged or comes from a branch of this repository.
func (p Proposal) origin(e Event) Origin {
	foreignBase := e.Repository != "" && !sameRepository(p.Base, e.Repository)
	switch {
	case p.Merged:
		return Origin{Commits: knownCommits(e.SHA, p.Merge)}
	case p.Head == "" && p.Base != "":
		return Origin{Untrusted: &driver.UntrustedSource{Reason: "the pull request's repository is gone"}, Fork: true}
	case p.Head == "" || p.Base == "":
		return Origin{Untrusted: &driver.UntrustedSource{Reason: "the event " + e.Name + " does not say which repository the pull request comes from"}}
	case !sameRepository(p.Head, p.Base) || foreignBase:
		return Origin{Untrusted: &driver.UntrustedSource{Reason: "the pull request comes from another repository, " + p.Head}, Fork: true}
	case !isBranch(p.Ref):
		return Origin{Untrusted: &driver.UntrustedSource{Reason: "the pull request's head is not a branch of this repository, so its author may not be allowed to write here"}, Fork: true}
	}
	return Origin{Commits: knownCommits(e.SHA, p.SHA, p.Merge)}
}

// origin trusts a workflow_run only if the triggering run was trusted.
func (r WorkflowRun) origin(e Event) Origin {
	switch {
	case r.HeadRepository == "" || r.Repository == "":
		return Origin{Untrusted: &driver.UntrustedSource{Reason: "the event workflow_run does not say which repository its run's commit comes from"}}
	case !sameRepository(r.HeadRepository, r.Repository):
		return Origin{Untrusted: &driver.UntrustedSource{Reason: "the workflow run that this one follows was for another repository, " + r.HeadRepository}, Fork: true}
	case !slices.Contains([]string{"push", "workflow_dispatch", "schedule", "release"}, r.Event) || !isBranch(r.HeadBranch):
		return Origin{Untrusted: &driver.UntrustedSource{Reason: "the workflow run that this one follows was for the event " + r.Event + ", which does not identify the origin of its commit"}}
	}
	return Origin{Commits: knownCommits(e.SHA, r.HeadSHA)}
}

func sameRepository(a, b string) bool { return strings.EqualFold(a, b) }

// isBranch reports whether a head ref is a branch, which only users with write access can create.
func isBranch(ref string) bool {
	return ref != "" && !strings.HasPrefix(strings.ToLower(strings.TrimLeft(ref, "/")), "refs/")
}

// knownCommits returns the commits that are not empty.
func knownCommits(commits ...string) []string {
	return slices.DeleteFunc(commits, func(c string) bool { return c == "" })
}
