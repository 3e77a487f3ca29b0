package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
)

func newRollback(o *globalOptions) *cobra.Command {
	var r engine.RollbackRequest
	var yes bool
	c := &cobra.Command{
		Use:   "rollback --environment E --to-desired-revision REV --reason TEXT",
		Short: "Publish an earlier desired state again, as a new commit",
		Long: `Rollback takes a commit of the desired branch's history that was proven to work, and publishes its content as a new
commit on top of the present one: history only grows. With --unit or --stack only the named Units and Stacks go back, together with every
Unit that reads from them. A Stack goes back whole, and with the other Stacks of its template when that was another one then. The reason becomes part of the commit.

Without --to-desired-revision nothing is done, and the states that can be returned to are named, as by history --complete.

Rolling back changes no authored file. So that the next push does not undo it, a hold is left: until it is lifted (lift-hold), no run
applies documents that change a Unit which went back. Documents that were reverted as well are applied as ever.

No driver runs: converge makes the published state true. In a workflow the operation rollback does that itself.
Where the environment has the change gate pullRequest, the result is proposed and takes effect when it is merged.

Standard output holds the published or proposed commit; with --dry what would be recorded, as JSON.`,
		Example: `  gitopsctr rollback --environment prod --to-desired-revision 4f2a91c --reason "checkout fails since 12:40"
  gitopsctr rollback --environment prod --to-desired-revision 4f2a91c --reason "bad image" --unit web --dry
  gitopsctr rollback --environment prod --to-desired-revision 4f2a91c --reason "slow since then" --stack shop`,
		RunE: func(c *cobra.Command, _ []string) error {
			needed := []string{"environment"}
			if r.ToDesiredRevision != "" { // else the answer is where one can go back to
				needed = append(needed, "reason")
			}
			if err := require(c, needed...); err != nil {
				return err
			}
			r.Units = unitNames(r.Units)
			return o.run(c, o.consent(yes, nil), func(ctx context.Context, e *engine.Engine) (engine.Outcome, error) {
				outcome, err := e.Rollback(ctx, r)
				if err == nil && r.Dry && !o.forPrograms() {
					_, err = o.io.Out.Write(outcome.Provenance)
				}
				if err == nil {
					err = o.printRevision(outcome.Publication.Revision)
				}
				return outcome, err
			})
		},
	}
	targetFlags(c, &r.Target, true)
	f := c.Flags()
	f.StringVar(&r.ToDesiredRevision, "to-desired-revision", "", "commit of the desired branch to go back to (required)")
	f.StringVar(&r.Reason, "reason", "", "why, in one line; it is recorded in the commit (required)")
	f.StringArrayVar(&r.Units, "unit", nil, "qualified name of a Unit to roll back with its consumers; repeatable (default: everything)")
	f.StringArrayVar(&r.Stacks, "stack", nil, "name of a Stack to roll back as a whole; repeatable")
	yesFlag(c, &yes)
	f.BoolVar(&r.Dry, "dry", false, "check everything, show what would change, and publish nothing")
	return c
}
