package environment

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// A Policy is the strictest combination of a run's own Environment document and those at the heads of the default branch and the
// source branch. An uncommitted edit, an old commit or an unmerged pull request therefore cannot loosen it. Services and ServiceUnits
// have no stricter value, so the document on Branch decides them.
type Policy struct {
	resource.Policy
	// Checks are the plan checks of all these documents.
	Checks []PlanCheck
	// Branch is the source branch if it has the environment, or else the default branch if that has it, or "".
	Branch string
	// BranchHead is the present commit of Branch, or "".
	BranchHead string
	// Loosened lists the fields in which the run's own document allows more than the one on Branch.
	Loosened []string

	// declared has the environment on the default branch and on the source branch.
	declared []declaration
	// gateBranch is the first of these branches that has a change gate, or "".
	gateBranch string
	// tree has the files of BranchHead, or is nil.
	tree *authored.Tree
	// renames has the new names of direct Units that have movedFrom, by former name. It is read only if services are declared.
	renames map[string]string
}

// A PlanCheck is a shell command that must accept each plan.
type PlanCheck struct {
	Command string
	// Revision is the commit that the command runs in, "" for the worktree.
	Revision string
}

// Declared reports whether any of the documents sets a rule.
func (p *Policy) Declared() bool { return !p.IsZero() || len(p.Checks) > 0 }

// ByPromotion reports whether only promotions may release new documents.
func (p *Policy) ByPromotion() bool { return p.ChangesBy == resource.ChangesByPromotion }

// Proven reports whether a promotion brings the files that its source environment runs.
func (p *Policy) Proven() bool { return p.Promote == resource.PromoteProven }

// add tightens the policy with that of one more document, and adds its plan check. revision is the commit of the document, or ""
// for the worktree.
func (p *Policy) add(next resource.Policy, revision string) {
	if p.Branch == "" { // this is the first document
		p.Policy = next
	}
	p.Policy = p.Tighten(next)
	// The same command runs once for each commit that declares it. The worktree adds only a command that no commit has.
	covers := func(c PlanCheck) bool {
		return c.Command == next.PlanCheck && (revision == "" || revision == c.Revision)
	}
	if next.PlanCheck != "" && !slices.ContainsFunc(p.Checks, covers) {
		p.Checks = append(p.Checks, PlanCheck{next.PlanCheck, revision})
	}
}

// Policy returns the policy in force, and caches it in the scope. Once a view has been read, it needs the network only for a head
// of the default branch or the source branch that the clone lacks.
func (r *Repository) Policy(ctx context.Context, s *Scope) (_ *Policy, err error) {
	if s.policy == nil {
		if s.policy, err = r.readPolicy(ctx, s); err != nil {
			return nil, fmt.Errorf("read the policy of %s: %w", s.Environment, err)
		}
		s.policy.renames = r.authoredRenames(s)
	}
	return s.policy, nil
}

// readPolicy combines the policies on the default branch and the source branch with that of the run's own document.
func (r *Repository) readPolicy(ctx context.Context, s *Scope) (_ *Policy, err error) {
	policy := &Policy{}
	if !r.Offline { // an offline run deploys nothing
		if policy.declared, err = r.declarations(ctx, s.Environment); err != nil {
			return nil, err
		}
	}
	own := s.Configuration.Policy
	for _, d := range policy.declared {
		theirs := d.scope.Configuration.Policy
		policy.add(theirs, d.head.Revision())
		policy.Branch = d.branch
		policy.BranchHead = d.head.Revision()
		policy.tree = authored.Follow(d.head).Of(r.Work.Home())
		policy.Services = theirs.Services
		policy.ServiceUnits = theirs.ServiceUnits
		policy.Loosened = theirs.LoosenedBy(own)
		if d.scope.ownGate() && d.branch != r.PullRequestBase {
			policy.gateBranch = cmp.Or(policy.gateBranch, d.branch)
		}
	}
	if s.Revision == "" { // the run's own document is that of the worktree
		policy.add(own, "")
		return policy, nil
	}
	revision, err := r.Store.Resolve(ctx, s.Revision)
	if err != nil {
		return nil, err
	}
	policy.add(own, revision)
	policy.ChangesBy = own.ChangesBy // the plan of a pull request must show the changes that its merge deploys
	return policy, nil
}
