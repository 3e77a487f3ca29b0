package environment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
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
	// Gated reports that the default branch or the source branch gives the environment a change gate.
	Gated bool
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

// Policy returns the policy in force, and caches it in the scope. Once a view has been read, it needs the network only if HEAD
// differs from the head of the default branch or the source branch.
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
	var heads map[string]string
	if !r.Offline { // an offline run deploys nothing
		if heads, err = r.Store.Remote.Branches(ctx, ""); err != nil {
			return nil, err
		}
	}
	policy := &Policy{}
	own := s.Configuration.Policy
	defaultBranch := cmp.Or(r.Store.Remote.DefaultBranch(), r.Store.Clone.KnownDefaultBranch(r.Remote), r.Store.Clone.CurrentBranch())
	for _, branch := range slices.Compact([]string{defaultBranch, r.SourceBranch}) {
		if heads[branch] == "" {
			continue
		}
		head, known := r.Store.Known(ctx, "HEAD")
		if !known || head.Revision() != heads[branch] {
			fetched, err := r.Store.Remote.Fetch(ctx, branch)
			if err != nil {
				return nil, err
			}
			head = orEmpty(fetched[branch])
		}
		env, err := r.lastValid(ctx, head, s.Environment)
		if err != nil {
			return nil, fmt.Errorf("branch %s: %w", branch, err)
		}
		if env != nil {
			policy.add(env.Policy, head.Revision())
			policy.Branch = branch
			policy.BranchHead = head.Revision()
			policy.tree = authored.Follow(head).Of(r.Work.Home())
			policy.Services = env.Policy.Services
			policy.ServiceUnits = env.Policy.ServiceUnits
			policy.Gated = policy.Gated || env.ChangeGate == resource.PullRequestGate
			policy.Loosened = env.Policy.LoosenedBy(own)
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

// maxInvalid limits the commits with invalid configuration that lastValid skips.
const maxInvalid = 50

// lastValid returns the Environment at a commit, or nil if there is none. For an invalid document it returns the version before,
// so that a typo neither lifts the policy nor prevents its own fix or a rollback.
func (r *Repository) lastValid(ctx context.Context, commit *gitstate.Snapshot, name string) (*resource.Environment, error) {
	for skipped := 0; ; skipped++ {
		env, err := loadIfPresent(authored.Follow(commit).Of(r.Work.Home()), name)
		if err == nil || skipped == maxInvalid {
			return env, err
		}
		if len(commit.Parents()) == 0 {
			return nil, nil
		}
		if commit, err = r.Store.SourceSnapshot(ctx, commit.Parents()[0]); err != nil {
			return nil, err
		}
	}
}

// loadIfPresent returns the named Environment of a tree, or nil if the tree has no Project or no such environment.
func loadIfPresent(tree *authored.Tree, name string) (*resource.Environment, error) {
	if _, _, err := resource.FindProject(tree, tree.Home()); errors.Is(err, resource.ErrNoProject) {
		return nil, nil
	}
	project, err := LoadProject(tree)
	if err != nil {
		return nil, err
	}
	env, _, err := Load(tree, project, name)
	if errors.As(err, new(*missingEnvironmentError)) {
		return nil, nil
	}
	return env, err
}
