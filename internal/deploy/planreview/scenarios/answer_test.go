package scenarios

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// answers is a step that puts a user at the terminal. Each word answers one question: "yes", "no", or "grow" for a yes while a disk
// appears in dev/web. Commands with --yes ask nothing.
func answers(w *enginetest.World, args string) {
	left := strings.Fields(args)
	ask := func(context.Context, report.Preview) error {
		if len(left) == 0 {
			return errors.New("an unexpected question")
		}
		answer := left[0]
		left = left[1:]
		switch answer {
		case "no":
			return errors.New("declined")
		case "grow":
			w.Do("drift dev/web v1 disk=new")
		}
		return nil
	}
	w.Configure = func(c *engine.Config) {
		if c.Confirm != nil {
			c.Confirm, c.ConfirmPlans = ask, ask
		}
	}
}

func TestAnswerApprovesLossOfData(t *testing.T) {
	const names = "this plan deletes data, and answering yes approves that: destroy disk"
	enginetest.Table{
		Given: withData + "unit dev/web; set dev spec.policy.destroy data; deploy dev",
		Steps: map[string]enginetest.Step{"answers": answers},
		Rows: []enginetest.Row{{
			Name:     "of converge",
			Given:    removeDisk + "push; answers yes",
			Succeeds: "converge -e dev",
			Then:     "prints " + names + "; live dev/db v1 size=2; show observed/dev:units/db.yaml; prints approval:…by: operator",
		}, {
			Name:     "of a teardown",
			Given:    "remove dev/db; push; delete unit db -e dev --yes; answers yes",
			Succeeds: "converge -e dev",
			Then:     "prints " + names + "; live dev/db none",
		}, {
			Name:     "of a rollback",
			Given:    "var dev/web disk new; deploy dev; answers yes",
			Succeeds: "rollback -e dev --to previous --reason bad --converge",
			Then:     "prints " + names + "; live dev/web v1",
		}, {
			Name:   "but --yes does not",
			Given:  removeDisk + "push; answers yes",
			Blocks: "converge -e dev --yes",
			Says:   deletesDisk,
			Allows: "reconcile -e dev --unit db; prints " + names + "; live dev/db v1 size=2",
		}, {
			Name:     "but not of data that the plan lacked",
			Given:    "release web v2; push; answers grow no",
			Succeeds: "! converge -e dev",
			Then:     "prints " + names + "; omits approved by; live dev/web v1 disk=new; answers yes; converge -e dev; live dev/web v2",
		}, {
			Name:   "but not beside another objection",
			Given:  removeDisk + "set dev spec.policy.reviewedPlan require; push; answers yes",
			Blocks: "converge -e dev",
			Says:   "the plan has changes that were not reviewed…" + deletesDisk,
			Allows: "deploy dev --approve ${code}; live dev/db v1 size=2",
		}, {
			Name:   "but not under approve",
			Given:  removeDisk + "set dev spec.policy.destroy approve; push; answers yes",
			Blocks: "converge -e dev",
			Says:   "the plan destroys or replaces resources (destroy: approve",
			Allows: "omits answering yes; deploy dev --approve ${code}; live dev/db v1 size=2",
		}},
	}.Run(t)
}
