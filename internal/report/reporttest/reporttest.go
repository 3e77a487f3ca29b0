// Package reporttest has sample runs for the tests of the renderers, and reads the pages that they render.
package reporttest

import (
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Commit IDs of the sample runs.
const (
	RevA = "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
	RevB = "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb"
	RevC = "cccccccccccccccccccccccccccccccccccccccc"
)

// ConvergeRun is a run in which one Unit was applied, one failed, one waits, one was destroyed and one is unchanged.
func ConvergeRun() report.Run {
	return report.Run{
		Operation: report.OpConverge, Environment: "dev", Result: report.RunFailed, Duration: 90 * time.Second,
		DesiredRef: "gitopsctr/desired/dev", DesiredBefore: RevA, DesiredRevision: RevB,
		ObservedRef: "gitopsctr/observed/dev", ObservedBefore: RevA, ObservedRevision: RevC,
		SourceRevision: RevA,
		DriversRan:     []string{"net", "db", "old"},
		Units: []report.UnitResult{
			{Unit: "app", Kind: "Terraform", Outcome: report.Waiting, State: report.Wait, Reason: reason.Parse("receipt does not exist: db"), Position: report.Position{File: "deploy/dev/units/app.yaml", Line: 7, Column: 5, Pointer: "/spec/variables/db"}, Producers: []string{"db"}},
			{Unit: "db", Kind: "Terraform", Outcome: report.Failed, State: report.Ready, Action: report.Apply, Duration: 12 * time.Second, Reason: reason.Parse("terraform apply failed"), Err: "Error: no such zone\n```\n# injected", Position: report.Position{File: "deploy/dev/units/db.yaml", Line: 1, Column: 1}},
			{Unit: "dns", Kind: "Terraform", Outcome: report.Unchanged, State: report.Clean, Reason: reason.Parse("observation matches")},
			{Unit: "net", Kind: "Terraform", Outcome: report.Applied, State: report.Clean, Action: report.Apply, Duration: 3400 * time.Millisecond, Changes: driver.Changes{Create: 2, Resources: []driver.ResourceChange{{Address: "terraform_data.a", Action: "create"}, {Address: "terraform_data.b", Action: "create"}}}, Receipt: "units/net/receipt.yaml", ReceiptRevision: RevC},
			{Unit: "old", Kind: "Terraform", Outcome: report.Destroyed, Action: report.Destroy, Duration: 65 * time.Second, Changes: driver.Changes{Destroy: 3}},
		},
		Problems: []report.Problem{{Severity: report.Warning, Position: report.Position{File: "gitopsctr.yaml", Line: 3, Column: 9, Pointer: "/spec/x|y"}, Message: "unknown <field>", Fix: "remove it"}},
	}
}

// CleanRun is a run with n clean Units.
func CleanRun(n int) report.Run {
	run := report.Run{Operation: report.OpConverge, Environment: "dev", Result: report.RunClean, DesiredRef: "d", DesiredBefore: RevA, DesiredRevision: RevA, ObservedRef: "o", ObservedBefore: RevB, ObservedRevision: RevB}
	for i := range n {
		run.Units = append(run.Units, report.UnitResult{Unit: "u" + strings.Repeat("x", i), Outcome: report.Unchanged, State: report.Clean})
	}
	return run
}
