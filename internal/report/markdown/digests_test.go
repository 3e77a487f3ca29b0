package markdown

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// tenantPlan returns the plan of one Unit, with the environment's name in place of ENV.
func tenantPlan(environment, kind, text string) report.Run {
	unit := report.UnitResult{Unit: "app", Kind: kind, Outcome: report.Planned, Action: report.Plan, Changes: driver.Changes{Update: 1},
		PlanText: strings.ReplaceAll(text, "ENV", environment), Document: environment + "/app.yaml", SourceDir: "roots/" + environment}
	return report.Run{Operation: report.OpPlan, Environment: environment, Result: report.RunPlanned, Units: []report.UnitResult{unit}}
}

// The relations of two plans.
const (
	equal        = "equal"
	otherValues  = "other values"
	otherChanges = "other changes"
	notCompared  = "not compared"
)

func relation(a, b Digests) string {
	switch {
	case a == Digests{} || b == Digests{}:
		return notCompared
	case a.Changes != b.Changes:
		return otherChanges
	case a.Values != b.Values:
		return otherValues
	}
	return equal
}

const tenantTerraform = `  # aws_ecs_task_definition.app will be updated in-place
  ~ resource "aws_ecs_task_definition" "app" {
        id       = "task-1"
      ~ arn      = "arn:1" -> (known after apply)
      ~ family   = "ENV-a" -> "ENV_b"
      ~ memory   = 512 -> 768
      ~ output   = {
          - old = "x"
        } -> (known after apply)
      ~ policy   = <<-EOT
            context
          + arn:aws:sns:111111111111:orders
        EOT
      ~ rendered = <<-EOT
            before
        EOT -> (known after apply)
      ~ zones    = [
          + "eu-1",
        ]
        # (3 unchanged attributes hidden)

      ~ rule {
            name = "first"
          ~ days = 1 -> 2
        }
    }

  # aws_instance.app must be replaced
-/+ resource "aws_instance" "app" {
      ~ ami = "ami-1" -> "ami-2" # forces replacement

      ~ root_block_device (known after apply)
      - root_block_device {
          - volume_id = "vol-1" -> null
        }
      - timeouts {
          - create = "5m" -> null
        }
    }

  # aws_iam_policy.old["111111111111"] will be destroyed
  - resource "aws_iam_policy" "old" {
      - policy_id = "ANPA1" -> null
    }

Changes to Outputs:
  ~ url = "one" -> "two"
`

const tenantObjects = `# Deployment ENV/shop: update
@@ -3,2 +3,2 @@ spec.containers[app]
   port: 80
-  image: shop:1
+  image: shop:2
@@ -9,1 +9,1 @@ metadata.annotations
-  checksum: abc
+  checksum: (known after apply)
# ConfigMap ENV/old: destroy
@@ -1,2 +0,0 @@
-data: gone
`

func TestDigestsOfPlanTexts(t *testing.T) {
	t.Parallel()
	texts := map[string]string{"Terraform": tenantTerraform, "HelmRelease": tenantObjects, "Command": "migrates ENV\n  to 7\n"}
	for name, c := range map[string]struct{ kind, old, new, want string }{
		"the environment's name":            {"Terraform", "", "", equal},
		"an unchanged ID":                   {"Terraform", "task-1", "task-2", equal},
		"padding":                           {"Terraform", "memory   =", "memory =", equal},
		"hidden attributes":                 {"Terraform", "(3 unchanged", "(4 unchanged", equal},
		"a value that becomes unknown":      {"Terraform", "arn:1", "arn:2", equal},
		"an object that becomes unknown":    {"Terraform", `old = "x"`, `older = "y"`, equal},
		"a text that becomes unknown":       {"Terraform", "before", "earlier", equal},
		"a block that becomes unknown":      {"Terraform", "vol-1", "vol-2", equal},
		"a destroyed resource's value":      {"Terraform", "ANPA1", "ANPA2", equal},
		"the context in a text":             {"Terraform", "context", "other", equal},
		"an old value":                      {"Terraform", "512", "2048", otherValues},
		"a new value":                       {"Terraform", "768", "769", otherValues},
		"an old value of a replacement":     {"Terraform", "ami-1", "ami-0", otherValues},
		"a removed value of a replacement":  {"Terraform", "5m", "9m", otherValues},
		"an account, also in an address":    {"Terraform", "111111111111", "222222222222", otherValues},
		"an item of a list":                 {"Terraform", "eu-1", "us-1", otherValues},
		"another block":                     {"Terraform", "first", "second", otherValues},
		"an output":                         {"Terraform", `"two"`, `"three"`, otherValues},
		"the name of another environment":   {"Terraform", "ENV_b", "acme_b", otherValues},
		"a word that contains the name":     {"Terraform", "ENV_b", "ENVs_b", otherValues},
		"an attribute":                      {"Terraform", "memory", "cpu", otherChanges},
		"a nested attribute":                {"Terraform", "days", "weeks", otherChanges},
		"a resource":                        {"Terraform", "definition.app", "definition.web", otherChanges},
		"a destroyed resource":              {"Terraform", "policy.old", "policy.older", otherChanges},
		"an object's namespace":             {"HelmRelease", "", "", equal},
		"an object's context":               {"HelmRelease", "port: 80", "port: 81", otherValues},
		"line numbers":                      {"HelmRelease", "-3,2 +3,2", "-4,2 +4,2", equal},
		"a field that becomes unknown":      {"HelmRelease", "abc", "def", otherValues},
		"a destroyed object's value":        {"HelmRelease", "gone", "lost", equal},
		"a field's old value":               {"HelmRelease", "shop:1", "shop:0", otherValues},
		"a field":                           {"HelmRelease", "image", "command", otherChanges},
		"a container":                       {"HelmRelease", "[app]", "[proxy]", otherChanges},
		"the same output of a plan command": {"Command", "", "", equal},
		"other output of a plan command":    {"Command", "7", "8", otherChanges},
	} {
		edited := strings.ReplaceAll(texts[c.kind], c.old, c.new)
		if c.old != "" && edited == texts[c.kind] {
			t.Errorf("%s: the plan has no %q", name, c.old)
		}
		if got := relation(DigestsOf(tenantPlan("acme", c.kind, texts[c.kind])), DigestsOf(tenantPlan("bank", c.kind, edited))); got != c.want {
			t.Errorf("%s: want %s, got %s", name, c.want, got)
		}
	}
}

const textsOfObjects = `# ConfigMap ENV/app: update
@@ -5,3 +5,3 @@ data.app.ini, line 3
     host = ENV
     [basic]
-    enabled = false
+    enabled = true
@@ -12,2 +12,2 @@ metadata.annotations.checks, line 2
       redis:
-        enabled: false
+        enabled: true
@@ -20,2 +20,2 @@ metadata.labels
     team: shop
-    version: 1
+    version: 2
`

const textsOfTerraform = `  # a.b will be updated in-place
  ~ resource "a" "b" {
        id     = 1
      ~ config = <<-EOT
            [basic]
          + enabled = true
            [anonymous]
        EOT
        name   = 1
      ~ output = jsonencode(
            {
              - old = 1
            }
        ) -> (known after apply)
      ~ policy = jsonencode(
          ~ [
                # (1 unchanged element hidden)
                "allow",
              + "delete",
                "deny",
            ]
        )
        region = 1
      + size   = 2
    }
`

// The sections of a file and the statements of a policy can have equal lines, so the changed lines do not say which one changes.
func TestDigestsOfChangesInMultilineTexts(t *testing.T) {
	t.Parallel()
	const (
		setting, section  = "          + enabled = true\n", "            [anonymous]\n"
		action, statement = "              + \"delete\",\n", "                \"deny\",\n"
		oldKey            = "              - old = 1\n"
	)
	texts := map[string]string{"Terraform": textsOfTerraform, "HelmRelease": textsOfObjects}
	for name, c := range map[string]struct{ kind, old, new, want string }{
		"the same section of a file":       {"HelmRelease", "", "", equal},
		"another section of a file":        {"HelmRelease", "[basic]", "[anonymous]", otherValues},
		"another line of a file":           {"HelmRelease", "line 3", "line 6", otherValues},
		"another section of an annotation": {"HelmRelease", "redis", "nginx", otherValues},
		"a field after a text":             {"HelmRelease", "team: shop", "team: bank", otherValues},
		"another line of a heredoc":        {"Terraform", setting + section, section + setting, otherValues},
		"another line of a policy":         {"Terraform", action + statement, statement + action, otherValues},
		"a later element of a policy":      {"Terraform", "1 unchanged element", "2 unchanged elements", otherValues},
		"JSON that becomes unknown":        {"Terraform", oldKey, oldKey + oldKey, equal},
		"an attribute before a text":       {"Terraform", "        id     = 1\n", "", equal},
		"an attribute between texts":       {"Terraform", "        name   = 1\n", "", equal},
		"an attribute after a text":        {"Terraform", "        region = 1\n", "", equal},
	} {
		edited := strings.ReplaceAll(texts[c.kind], c.old, c.new)
		if c.old != "" && edited == texts[c.kind] {
			t.Errorf("%s: the plan has no %q", name, c.old)
		}
		if got := relation(DigestsOf(tenantPlan("acme", c.kind, texts[c.kind])), DigestsOf(tenantPlan("bank", c.kind, edited))); got != c.want {
			t.Errorf("%s: want %s, got %s", name, c.want, got)
		}
	}
}

// A script has no plan, so its files and its settings stand for one.
func TestDigestsOfScripts(t *testing.T) {
	t.Parallel()
	const diff = "--- units/app.yaml\n+++ units/app.yaml\n+    inputHash: sha256:0123456789abcdef0123456789abcdef\n     cwd: here\n+    apply: migrate ENV\n"
	script := func(environment, file, diff string) Digests {
		run := tenantPlan(environment, "Command", "")
		u := &run.Units[0]
		u.Changes.Unplanned = "it has no plan command"
		u.Reason = reason.Text(strings.ReplaceAll(file, "ENV", environment) + " changed")
		u.Forecast = &report.Forecast{Certainty: report.Exact, Diff: strings.ReplaceAll(diff, "ENV", environment)}
		return DigestsOf(run)
	}
	for name, c := range map[string]struct{ file, old, new, want string }{
		"a shared file":              {"run.sh", "", "", equal},
		"another input hash":         {"run.sh", "0123", "3210", equal},
		"an unchanged setting":       {"run.sh", "here", "there", equal},
		"another command":            {"run.sh", "migrate", "drop", otherValues},
		"a file of each environment": {"ENV/run.sh", "", "", otherValues},
	} {
		if got := relation(script("acme", c.file, diff), script("bank", c.file, strings.ReplaceAll(diff, c.old, c.new))); got != c.want {
			t.Errorf("%s: want %s, got %s", name, c.want, got)
		}
	}
}

func TestWhichPlansAreComparedAndFolded(t *testing.T) {
	t.Parallel()
	type edit = func(r *report.Run, u *report.UnitResult)
	problem := func(severity report.Severity) edit {
		return func(r *report.Run, _ *report.UnitResult) {
			r.Problems = []report.Problem{{Severity: severity, Message: "look"}}
		}
	}
	for name, c := range map[string]struct {
		edit  edit
		want  string
		folds bool
	}{
		"an update": {func(*report.Run, *report.UnitResult) {}, equal, true},
		"an unchanged Unit": {func(r *report.Run, _ *report.UnitResult) {
			r.Units = append(r.Units, report.UnitResult{Unit: "db", Outcome: report.Unchanged})
		}, equal, true},
		"a warning":          {problem(report.Warning), otherChanges, true},
		"a hold":             {func(r *report.Run, _ *report.UnitResult) { r.Stopped = true }, otherChanges, true},
		"the next promotion": {func(r *report.Run, _ *report.UnitResult) { r.Units, r.NextPromotion = nil, r.Units }, otherChanges, true},
		"a check's output":   {func(_ *report.Run, u *report.UnitResult) { u.CheckOutput = "1 warning" }, otherValues, true},
		"a loss":             {func(_ *report.Run, u *report.UnitResult) { u.Changes.Replace = 1 }, otherChanges, false},
		"a later loss":       {func(r *report.Run, _ *report.UnitResult) { r.AfterLift = []report.UnitResult{lossOf("db")} }, otherChanges, false},
		"no changes":         {func(r *report.Run, _ *report.UnitResult) { r.Units = nil }, otherChanges, false},
		"an error":           {problem(report.Error), notCompared, false},
		"a failure":          {func(_ *report.Run, u *report.UnitResult) { u.Outcome = report.Failed }, notCompared, false},
		"a blocked plan":     {func(_ *report.Run, u *report.UnitResult) { u.Outcome = report.Blocked }, notCompared, false},
		"a waiting Unit":     {func(_ *report.Run, u *report.UnitResult) { u.Outcome = report.Waiting }, notCompared, false},
		"no driver": {func(_ *report.Run, u *report.UnitResult) {
			u.Forecast = &report.Forecast{Certainty: report.DocumentOnly}
		}, notCompared, false},
		"too long for a page": {func(_ *report.Run, u *report.UnitResult) { u.PlanText = strings.Repeat("x", SummaryLimit+1) }, notCompared, false},
		"a change outside Git": {func(_ *report.Run, u *report.UnitResult) {
			u.Changes.External = []driver.ResourceChange{{Address: "a.b"}}
		}, otherChanges, true},
	} {
		bank := tenantPlan("bank", "Command", "migrates")
		c.edit(&bank, &bank.Units[0])
		got, folds := relation(DigestsOf(tenantPlan("acme", "Command", "migrates")), DigestsOf(bank)), FoldedComment(bank, Options{}) != ""
		if got != c.want || folds != c.folds {
			t.Errorf("%s: want %s (folded: %t), got %s (%t)", name, c.want, c.folds, got, folds)
		}
	}
}

func lossOf(unit string) report.UnitResult {
	return report.UnitResult{Unit: unit, Outcome: report.Planned, Changes: driver.Changes{Destroy: 1}}
}
