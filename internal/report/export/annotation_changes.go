package export

import (
	"cmp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// namedResources limits the addresses in the remark on one Unit.
const namedResources = 10

// blockRemarks returns a remark for each block of code that is responsible for some changes of a Unit, and one without a position for
// the Unit's other losses. It returns nil if no change has a place of its own.
func blockRemarks(u report.UnitResult) (remarks []remark) {
	if !slices.ContainsFunc(u.Changes.Resources, isPlaced) {
		return nil
	}
	var blocks []report.Position
	changes := map[report.Position][]driver.ResourceChange{}
	for _, c := range u.Changes.Resources {
		if !isInBlock(c) {
			continue
		}
		block := report.Position{File: c.Site.File, Line: c.Site.Start}
		if changes[block] == nil {
			blocks = append(blocks, block)
		}
		changes[block] = append(changes[block], c)
	}
	for _, block := range blocks {
		remarks = append(remarks, blockRemark(u, block, changes[block]))
	}
	rest := u
	rest.Changes = u.Changes.WithoutLosses(isInBlock)
	if !phrase.IsDestructive(rest) {
		return remarks
	}
	message := phrase.Plain().Losses(rest, namedResources)
	if needsApproval(u, rest.Changes.Resources) || !needsApproval(u, u.Changes.Resources) { // a very large plan does not list every loss
		message += approvalText(u)
	}
	return append(remarks, lossRemark(message))
}

// isPlaced reports whether a change is annotated by its Site. Only a loss needs no edit there.
func isPlaced(c driver.ResourceChange) bool { return c.Site != nil && (c.Site.Edit > 0 || c.IsLoss()) }

func isInBlock(c driver.ResourceChange) bool { return isPlaced(c) && c.Site.File != "" }

func blockRemark(u report.UnitResult, block report.Position, changes []driver.ResourceChange) remark {
	message := phrase.Plain().Effect(u, changes, namedResources)
	if needsApproval(u, changes) {
		message += approvalText(u)
	}
	r := remark{level: report.Notice, one: "changes resources", many: "change resources", message: message}
	if slices.ContainsFunc(changes, driver.ResourceChange.IsLoss) {
		r = lossRemark(message)
	}
	forced := slices.IndexFunc(changes, func(c driver.ResourceChange) bool { return c.ForcedBy != "" })
	r.block = block
	r.at = report.Position{File: block.File, Line: cmp.Or(changes[max(0, forced)].Site.Edit, block.Line)}
	return r
}

func lossRemark(message string) remark {
	return remark{level: report.Warning, isLoss: true, one: "loses resources", many: "lose resources", message: message}
}

// needsApproval reports whether the policy guards one of some changes of a Unit.
func needsApproval(u report.UnitResult, changes []driver.ResourceChange) bool {
	warning := phrase.LossApproval(u)
	return warning != nil && slices.ContainsFunc(changes, func(c driver.ResourceChange) bool { return slices.Contains(warning.Approval.Losses, c.Address) })
}

// approvalText returns the sentences that follow a guarded loss of a Unit, or "" if it has none.
func approvalText(u report.UnitResult) string {
	warning := phrase.LossApproval(u)
	if warning == nil {
		return ""
	}
	return " That will need an approval." + phrase.Plain().ApprovalAdvice(warning)
}

// hasLossRemark reports whether a Unit gets a warning about its planned losses.
func hasLossRemark(u report.UnitResult) bool {
	hasNoOther := !u.Is(report.Failed, report.Drifted) && !u.NeedsRecovery()
	return hasNoOther && u.Forecast != nil && phrase.IsDestructive(u)
}
