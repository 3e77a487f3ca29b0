package setup

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/adopt"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
)

// MergeAction says what the workflow does with a merge.
type MergeAction struct {
	Branch string
	// Deployed are the environments that every merge deploys, in order. Promoted are those that deploy only promotions.
	Deployed, Promoted []string
	// Target is the last of Deployed that could take promotions, from Source. Both are "" if there is none, or if Init can no longer change
	// the Environments.
	Target, Source string
	// Assumed are the environments that Init has taken from the files of applications, which it does not beside --promote-from.
	Assumed []string
}

// mergesOf describes a workflow for the existing and the proposed environments. sources has the promotion sources of the latter.
func (op *Operation) mergesOf(ctx context.Context, w workflowfile.Workflow, proposal adopt.Proposal, sources map[string][]string) *MergeAction {
	byPromotion := map[string]bool{}
	for name := range sources {
		byPromotion[name] = true
	}
	existing := op.Validator.Inventories(ctx)
	for _, in := range existing {
		policy := in.Environment.Policy
		byPromotion[in.Environment.Name] = policy.ChangesBy == resource.ChangesByPromotion || policy.Promote == resource.PromoteProven
	}
	m := &MergeAction{Branch: w.Branch, Assumed: proposal.AssumedEnvironments}
	source := "" // an environment of the latest stage that can be one
	for _, stage := range w.Stages {
		earlier := source
		for _, name := range stage {
			if slices.Contains(m.Deployed, name) || slices.Contains(m.Promoted, name) {
				continue
			}
			if byPromotion[name] {
				m.Promoted = append(m.Promoted, name)
				continue
			}
			m.Deployed = append(m.Deployed, name)
			if slices.Contains(proposal.SharedEnvironments, name) {
				continue
			}
			source = name
			if earlier != "" && len(existing) == 0 {
				m.Target, m.Source = name, earlier
			}
		}
	}
	return m
}
