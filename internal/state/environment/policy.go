package environment

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// A Policy is the strictest combination of a run's own Environment document and those at the heads of the default branch and the
// source branch. An uncommitted edit, an old commit or an unmerged pull request therefore cannot loosen it. Services, ServiceUnits
// and the Execution have no stricter value, so the document on Branch decides them.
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

// combinedPolicy combines the policies on the default branch and the source branch with that of the run's own document.
func (r *Repository) combinedPolicy(ctx context.Context, s *Scope, declared []declaration) (*Policy, error) {
	policy := &Policy{}
	own := s.Configuration.Policy
	for _, d := range declared {
		theirs := d.scope.Configuration.Policy
		policy.add(theirs, d.head.Revision())
		policy.Branch = d.branch
		policy.BranchHead = d.head.Revision()
		policy.tree = authored.Follow(d.head).Of(r.Work.Home())
		policy.ServiceUnits = theirs.ServiceUnits
		policy.Execution = theirs.Execution
		policy.Loosened = theirs.LoosenedBy(own)
	}
	if s.Revision == "" { // the run's own document is that of the worktree
		policy.add(own, "")
	} else {
		revision, err := r.Store.Resolve(ctx, s.Revision)
		if err != nil {
			return nil, err
		}
		policy.add(own, revision)
		policy.ChangesBy = own.ChangesBy // the plan of a pull request must show the changes that its merge deploys
	}
	policy.renames = r.authoredRenames(s, policy)
	return policy, nil
}
