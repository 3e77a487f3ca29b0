package cli

import (
	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/engine"
)

// reviewOptions are the flags that record plans and set conditions for applying them.
type reviewOptions struct {
	policy review.Policy
	files  []string
	out    string
}

func (r *reviewOptions) planFlags(c *cobra.Command) {
	c.Flags().StringVar(&r.policy.Check, "plan-check", "", "")
	c.Flags().StringVar(&r.out, "out", "", "")
}

func (r *reviewOptions) applyFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&r.policy.Check, "plan-check", "", "")
	f.StringArrayVar(&r.files, "reviewed", nil, "")
	f.StringSliceVar(&r.policy.Approvals, "approve", nil, "")
	f.BoolVar(&r.policy.ForbidDestroy, "fail-on-destroy", false, "block Units whose plan destroys or replaces resources")
}

// enforce reads the reviewed plans and gives the policy to the engine.
func (r *reviewOptions) enforce(e *engine.Engine, environment string) (err error) {
	if len(r.files) > 0 || r.out != "" {
		r.policy.Mode = review.Require
	}
	if err := r.policy.CheckApprovals(); err != nil {
		return &engine.UsageError{Message: "--approve: " + err.Error()}
	}
	if r.policy.Files, err = review.ReadFiles(e.Directory, r.files, environment); err != nil {
		return &engine.UsageError{Message: "--reviewed: " + err.Error()}
	}
	e.Enforce(r.policy)
	return nil
}

// write stores the record of a plan in the file of --out.
func (r *reviewOptions) write(e *engine.Engine, environment string, plan engine.Outcome) error {
	if r.out == "" {
		return nil
	}
	return review.WriteFile(e.Directory, r.out, e.Workspace, environment, plan.Record)
}
