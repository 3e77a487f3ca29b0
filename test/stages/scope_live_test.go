package stages

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// This file compares the status of all environments with the versions that the ledger has seen drivers deploy.

// checkLive checks each cell of the table, and the state of each merge in each service.
func (c *company) checkLive() {
	c.T.Helper()
	list, err := c.Engine().Inspect.Get(c.T.Context(),
		inspect.Query{Selector: "environments", Output: inspect.Table, Overview: true, Screen: console.Screen{Brief: true}})
	c.Check(err)
	for _, cell := range list.Changes.Cells {
		if cell.Service == "legacy" { // its deletion is no version
			continue
		}
		if fault := c.faultOf(cell, list.Changes.Commits); fault != "" {
			c.T.Fatalf("%s runs %v of %s, but %s:\n%s", cell.Environment, c.ledger.Running(cell.Environment, cell.Service), cell.Service, fault,
				console.Screen{Brief: true}.Changes(*list.Changes, list.Overview))
		}
	}
}

func (c *company) read(revision string) gittest.Content {
	commit, err := c.Remote.Read(revision)
	c.Check(err)
	return commit
}

// versionIn reads the version of a cell's service from a commit.
func (c *company) versionIn(revision string, cell report.Cell) ledger.Version {
	files := c.read(revision).Files
	v := ledger.Version{Code: newestOf(files["modules/"+cell.Service+"/release"])}
	if slices.Contains(shops, cell.Service) {
		v.Code = max(v.Code, newestOf(files["modules/"+sharedModule+"/release"]))
		v.Settings = parseSettings(files[varFile(cell.Environment, cell.Service)])
	}
	return v
}

// faultOf returns the first disagreement of a cell with the ledger, or "". commits are newest first.
func (c *company) faultOf(cell report.Cell, commits []report.Change) string {
	running := c.ledger.Running(cell.Environment, cell.Service)
	allRun := func(has func(ledger.Version) bool) bool {
		return !slices.ContainsFunc(running, func(v ledger.Version) bool { return !has(v) })
	}
	var versions []ledger.Version // of each commit, and then of the parent of the last
	for _, change := range commits {
		versions = append(versions, c.versionIn(change.Commit, cell))
	}
	versions = append(versions, c.versionIn(c.read(commits[len(commits)-1].Commit).Parents[0], cell))
	for i, change := range commits {
		place, after, before := change.At(cell.Service, cell.Environment), versions[i], versions[i+1]
		if before.Code == 0 || after == before {
			continue
		}
		hasIt := allRun(func(v ledger.Version) bool { return includes(v, before, after, versions[i:i+1]) })
		mayHaveIt := allRun(func(v ledger.Version) bool {
			return includes(v, before, after, append(slices.Clip(versions[:i+1]), editsAfter(v, after)))
		})
		if fault := c.faultOfState(cell, place.State, hasIt, mayHaveIt); fault != "" {
			return fmt.Sprintf("the merge of %v after %v is %q: %s", after, before, place.State, fault)
		}
	}
	named := c.versionIn(cell.Runs[0].Commit, cell)
	switch {
	case !allRun(func(v ledger.Version) bool { return v.Code >= named.Code }):
		return fmt.Sprintf("its cell names %v", named)
	case cell.Flag == "" && (named.Code != versions[0].Code || !allRun(func(v ledger.Version) bool { return v.Code == named.Code })):
		return fmt.Sprintf("its cell names %v without a flag, and main has %v", named, versions[0])
	}
	return ""
}

// includes reports whether a version has the change from before to after. An edited line must have its value in one of some versions.
func includes(v, before, after ledger.Version, values []ledger.Version) bool {
	for line := range after.Settings {
		hasValue := slices.ContainsFunc(values, func(other ledger.Version) bool { return other.Settings[line] == v.Settings[line] })
		if after.Settings[line] != before.Settings[line] && !hasValue {
			return false
		}
	}
	return after.Code == before.Code || v.Code >= after.Code
}

// editsAfter returns a version with the settings of v that are newer than those of a merge. A hotfix may have made them.
func editsAfter(v, merge ledger.Version) ledger.Version {
	for line := range v.Settings {
		v.Settings[line] = max(v.Settings[line], merge.Settings[line])
	}
	return v
}

// faultOfState judges the state of a merge. hasIt is set if its own values run, and mayHaveIt also if those of a later merge do.
func (c *company) faultOfState(cell report.Cell, state report.ChangeState, hasIt, mayHaveIt bool) string {
	switch {
	case state == "", state == report.ChangeUnknown:
		return "it has changed the service"
	case state.Runs() && !mayHaveIt:
		return "it does not run"
	case !state.Runs() && hasIt:
		return "it runs"
	case state.Pending() && cell.Flag == "":
		return "the cell has no flag"
	case state == report.ChangeFailed && !c.ledger.HasFailed(cell.Environment, cell.Service):
		return "no driver has failed"
	case state == report.ChangeHeld && !c.ledger.IsHeld(cell.Environment, cell.Service):
		return "it is not held"
	case state == report.ChangeRolledBack && !c.ledger.WasRolledBack(cell.Environment, cell.Service):
		return "nothing was rolled back"
	}
	return ""
}
