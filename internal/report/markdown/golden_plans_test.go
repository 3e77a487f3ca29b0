package markdown

import (
	"fmt"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// hostile is what no part of a page may let through.
const hostile = "```\n~~~\n</details><details open>\n@canary #4711 GH-4711 <script>alert(1)</script> <!-- gitopsctr:end -->\n| x | y |\n::error::x\n##[error]x\n\x1b[31m\u202Ered `@canary` ``#4711``\n[x](https://evil.test)"

type samplePage struct {
	run   report.Run
	limit int // 0 for that of a comment
	graph string
}

// pages are the plans that have golden files.
var pages = map[string]samplePage{
	"no_change":           {run: planRun(cleanUnit("app"), cleanUnit("network"))},
	"destroy_and_replace": {run: losingPlan(), graph: "graph LR\n  database --> app"},
	"waiting":             {run: waitingPlan()},
	"failed_driver":       {run: failedPlan()},
	"many_units":          {run: manyUnits(300), limit: 12_000},
	"large_plan":          {run: planRun(resized("app"), largePlan()), limit: 12_000},
	"chart_upgrade":       {run: planRun(chartUpgrade())},
	"hostile_output":      {run: hostilePlan()},
}

const planIntro = "\nTerraform used the selected providers to generate the following execution\nplan. Resource actions are indicated with the following symbols:\n"

func resized(name string) report.UnitResult {
	changes := driver.Changes{Update: 1, Resources: []driver.ResourceChange{{Address: "aws_instance.web", Action: "update"}}}
	return plannedUnit(name, changes, planIntro+`  ~ update in-place

Terraform will perform the following actions:

  # aws_instance.web will be updated in-place
  ~ resource "aws_instance" "web" {
        id            = "i-0a1b2c3d"
      ~ instance_type = "t3.small" -> "t3.medium"
        # (12 unchanged attributes hidden)
    }

Plan: 0 to add, 1 to change, 0 to destroy.
`)
}

func losingPlan() report.Run {
	database := plannedUnit("database", driver.Changes{Replace: 1, Destroy: 2, Resources: []driver.ResourceChange{
		{Address: `aws_ebs_volume.data["a"]`, Action: "destroy"}, {Address: "aws_ebs_volume.log", Action: "destroy"}, {Address: "aws_db_instance.main", Action: "replace", ForcedBy: "engine"},
	}}, planIntro+`  - destroy
-/+ destroy and then create replacement

Terraform will perform the following actions:

  # aws_db_instance.main must be replaced
-/+ resource "aws_db_instance" "main" {
      ~ engine_version = "15.4" -> "16.1" # forces replacement
      ~ id             = "db-1" -> (known after apply)
    }

  # aws_ebs_volume.data["a"] will be destroyed
  # (because key ["a"] is not in for_each map)
  - resource "aws_ebs_volume" "data" {
      - id   = "vol-1" -> null
      - size = 100 -> null
    }

  # aws_ebs_volume.log will be destroyed
  # (because aws_ebs_volume.log is not in configuration)
  - resource "aws_ebs_volume" "log" {
      - id = "vol-2" -> null
    }

Plan: 1 to add, 0 to change, 3 to destroy.
`)
	created := plannedUnit("app", driver.Changes{Create: 1, Resources: []driver.ResourceChange{{Address: "aws_instance.web", Action: "create"}}}, planIntro+`  + create

Terraform will perform the following actions:

  # aws_instance.web will be created
  + resource "aws_instance" "web" {
      + id            = (known after apply)
      + instance_type = "t3.small"
    }

Plan: 1 to add, 0 to change, 0 to destroy.
`)
	old := report.UnitResult{Unit: "old", Kind: "Terraform", Outcome: report.Waiting, State: report.Wait, Reason: reason.Parse("deletion pending"), Forecast: &report.Forecast{Certainty: report.Exact, Teardown: true, AlreadyMarked: true}}
	return planRun(created, database, old)
}

func waitingPlan() report.Run {
	app := report.UnitResult{Unit: "app", Kind: "Terraform", Outcome: report.Waiting, State: report.Wait, Reason: reason.Parse("waits on network.id (known after apply of network)"), Forecast: &report.Forecast{
		Certainty: report.Deferred, Changed: true, Awaited: []report.Awaited{{Value: "network.id", At: "/spec/terraform/variables/id", Cause: reason.Parse("known after apply of network")}}}}
	site := resized("site")
	site.Reason = reason.Parse("new Unit")
	site.Forecast = &report.Forecast{Certainty: report.WithFallbacks, Fallbacks: []report.Fallback{{At: "/spec/terraform/variables/zone", Reference: "fromReceipt network /outputs/zone"}}}
	return planRun(app, resized("network"), site)
}

func failedPlan() report.Run {
	app := report.UnitResult{Unit: "app", Kind: "Terraform", Outcome: report.Failed, State: report.Ready, Action: report.Plan, Reason: reason.Parse("source inputs changed"), Forecast: &report.Forecast{Certainty: report.Exact},
		Err: "terraform plan: exit status 1\n\nError: Unsupported argument\n\n  on main.tf line 3, in resource \"aws_instance\" \"web\":\n   3:   size = 2\n\nAn argument named \"size\" is not expected here."}
	site := report.UnitResult{Unit: "site", Kind: "Terraform", Outcome: report.Skipped, State: report.Ready, Reason: reason.Parse("its producer app failed"), Forecast: &report.Forecast{Certainty: report.Exact}}
	run := planRun(app, cleanUnit("network"), site)
	run.Result = report.RunFailed
	run.Problems = []report.Problem{
		{Severity: report.Error, Unit: "app", Position: report.Position{File: "deploy/dev/units/app.yaml", Line: 7, Column: 5, Pointer: "/spec/terraform/variables"}, Message: "the driver failed", Fix: "correct main.tf"},
		{Severity: report.Warning, Message: "input \"x\" is ignored"},
	}
	return run
}

// manyUnits has a loss in every fiftieth Unit, and every seventh waits.
func manyUnits(n int) report.Run {
	run := planRun()
	for i := range n {
		u := resized(fmt.Sprintf("team-%d/unit-%03d", i/100, i))
		switch {
		case i%50 == 17:
			u.Changes = driver.Changes{Destroy: 1, Resources: []driver.ResourceChange{{Address: fmt.Sprintf("aws_ebs_volume.d%d", i), Action: "destroy"}}}
		case i%3 == 0:
			u = cleanUnit(u.Unit)
		case i%7 == 0:
			u.Outcome, u.State, u.Changes, u.PlanText, u.Reason = report.Waiting, report.Wait, driver.Changes{}, "", reason.Parse("waits on network.id (known after apply of network)")
			u.Forecast = &report.Forecast{Certainty: report.Deferred, Awaited: []report.Awaited{{Value: "network.id", At: "/spec/terraform/variables/id", Cause: reason.Parse("known after apply of network")}}}
		}
		run.Units = append(run.Units, u)
	}
	return run
}

// largePlan has a plan of 2 MiB, with one loss in its middle.
func largePlan() report.UnitResult {
	const resources = 12_500
	var text strings.Builder
	text.WriteString(planIntro + "  + create\n  - destroy\n\nTerraform will perform the following actions:\n")
	for i := range resources {
		if i == resources/2 {
			text.WriteString("\n  # aws_ebs_volume.data will be destroyed\n  - resource \"aws_ebs_volume\" \"data\" {\n      - id = \"vol-1\" -> null\n    }\n")
			continue
		}
		fmt.Fprintf(&text, "\n  # aws_route53_record.r[%d] will be created\n  + resource \"aws_route53_record\" \"r\" {\n      + id   = (known after apply)\n      + name = \"r%d.example.test\"\n      + ttl  = 300\n    }\n", i, i)
	}
	fmt.Fprintf(&text, "\nPlan: %d to add, 0 to change, 1 to destroy.\n", resources-1)
	return plannedUnit("records", driver.Changes{Create: resources - 1, Destroy: 1, Resources: []driver.ResourceChange{{Address: "aws_ebs_volume.data", Action: "destroy"}}}, text.String())
}

// chartUpgrade changes a label of twelve Roles and the type of a Service, and replaces a Job.
func chartUpgrade() report.UnitResult {
	u := plannedUnit("web", driver.Changes{Update: 13, Replace: 1}, "")
	u.Kind = "HelmRelease"
	add := func(address, action, hunks string) {
		u.Changes.Resources = append(u.Changes.Resources, driver.ResourceChange{Address: address, Action: action})
		u.PlanText += "# " + address + ": " + action + "\n" +
			"@@ -4,3 +4,3 @@ metadata.labels\n   labels:\n     app: web\n-    chart: web-1.8.0\n+    chart: web-1.8.1\n" + hunks
	}
	for i := range 12 {
		add(fmt.Sprint("Role shop/web-", i), "update", "")
	}
	add("Service shop/web", "update", "@@ -9,3 +9,3 @@ spec\n   ports:\n   - port: 80\n-  type: ClusterIP\n+  type: LoadBalancer\n")
	add("Job shop/setup", "replace", "@@ -9,2 +9,2 @@ spec\n spec:\n-  completions: 1\n+  completions: 2\n")
	return u
}

// hostilePlan has foreign text wherever a page shows some.
func hostilePlan() report.Run {
	forecast := &report.Forecast{Certainty: report.WithFallbacks, Diff: hostile, Awaited: []report.Awaited{{Value: hostile, At: hostile, Cause: reason.Parse(hostile)}}, Fallbacks: []report.Fallback{{At: hostile, Reference: hostile}}}
	app := plannedUnit("app", driver.Changes{Destroy: 1, Resources: []driver.ResourceChange{{Address: hostile, Action: "destroy"}}}, hostile)
	app.Reason = reason.Parse(hostile)
	named := plannedUnit(hostile, driver.Changes{Update: 1}, hostile)
	named.Forecast = forecast
	run := planRun(
		app, named,
		report.UnitResult{Unit: "bad", Outcome: report.Failed, Err: hostile, Forecast: &report.Forecast{Certainty: report.Exact, Diff: hostile}},
		report.UnitResult{Unit: "late", Outcome: report.Waiting, Reason: reason.Parse(hostile), Forecast: &report.Forecast{Certainty: report.Deferred, Awaited: forecast.Awaited}},
		cleanUnit("x"+hostile),
	)
	run.Environment, run.DesiredRef, run.ObservedRef, run.ObservedRevision = "dev"+hostile, hostile, hostile, hostile
	run.Problems = []report.Problem{{Severity: report.Error, Unit: hostile, Position: report.Position{File: hostile, Line: 1}, Message: hostile, Fix: hostile}}
	return run
}

func hostileConverge() report.Run {
	return report.Run{
		Operation: "converge", Environment: "dev" + hostile, Result: report.RunFailed, DesiredRef: hostile, DesiredRevision: hostile, ObservedRef: hostile, ObservedRevision: reporttest.RevC,
		Units: []report.UnitResult{
			{Unit: "app" + hostile, Outcome: report.Failed, Action: report.Apply, Reason: reason.Parse(hostile), Err: hostile, Receipt: hostile, ReceiptRevision: hostile},
			{Unit: "late", Outcome: report.Waiting, Reason: reason.Parse(hostile)},
			{Unit: "site", Outcome: report.Drifted, Action: report.Verify, Changes: driver.Changes{Update: 1}, PlanText: hostile},
		},
		Problems: []report.Problem{{Severity: report.Error, Message: hostile}},
	}
}

// mixedRun is a converge with whatever a Unit can come to without failing.
func mixedRun() report.Run {
	run := reporttest.ConvergeRun()
	run.Result, run.Problems = report.RunWaiting, nil
	run.Units = []report.UnitResult{
		{Unit: "dns", Kind: "Terraform", Outcome: report.Unchanged, State: report.Clean},
		{Unit: "mail", Kind: "Terraform", Outcome: report.Stuck, State: report.Ready, Reason: reason.LeasedByEndedWorkflow.Of(reason.Lease{Owner: "ci"})},
		{Unit: "mx", Kind: "Terraform", Outcome: report.Restamped, State: report.Clean, Reason: reason.Parse("same values as before; its result stands")},
		{Unit: "net", Kind: "Terraform", Outcome: report.Applied, State: report.Clean, Action: report.Apply, Duration: 3400 * time.Millisecond, Tool: "terraform 1.11.4",
			PlanText: "Terraform will perform the following actions:\n\n  + resource \"terraform_data\" \"a\" {}\n", Receipt: "units/net.yaml", ReceiptRevision: reporttest.RevC,
			Changes: driver.Changes{Create: 1, Outputs: 2, OutputNames: []string{"id", "url"}, Resources: []driver.ResourceChange{{Address: "terraform_data.a", Action: "create"}}}},
	}
	return run
}
