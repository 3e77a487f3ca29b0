package scenarios

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// An upstreamReporter adds a warning about the producers of each Unit that it plans. The plan of the Unit inexact is not exact.
type upstreamReporter struct {
	driver.Driver
	inexact string
}

func (d upstreamReporter) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	plan, err := d.Driver.Plan(ctx, u)
	if u.QualifiedName == d.inexact {
		plan.Inexact = "it uses last values"
	}
	plan.Warnings = append(plan.Warnings, fmt.Sprintf("%s: inexact=%t writes=%t", u.QualifiedName, u.Upstream.Inexact, u.Upstream.WritesResources))
	return plan, err
}

func TestChangesOfProducersThatNoStateShows(t *testing.T) {
	const external = "unit prod/dns; deploy prod; var dev/db input {fromReceipt: {environment: prod, unit: dns, pointer: /outputs/release}}"
	row := func(name, steps, want string) enginetest.Row {
		return enginetest.Row{Name: name, Given: "release app v2; report-upstream; " + steps + "; push", Succeeds: "plan -e dev", Says: "app: " + want}
	}
	enginetest.Table{
		Given: "unit dev/net; unit dev/db; unit dev/app; set dev/db spec.dependsOn [net]; set dev/app spec.dependsOn [db]; deploy dev",
		Steps: map[string]enginetest.Step{"report-upstream": func(w *enginetest.World, inexact string) {
			w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = upstreamReporter{c.Drivers["Terraform"], inexact} }
		}},
		Rows: []enginetest.Row{
			row("an unrelated Unit", "unit dev/other", "inexact=false writes=false"),
			row("an indirect producer", "release net v2", "inexact=false writes=true"),
			row("an inexact plan", "release net v2; report-upstream net", "inexact=true"),
			row("a producer without a plan", "unit dev/queue later; var dev/app input {fromReceipt: {unit: queue, pointer: /outputs/release, dryFallback: a}}", "inexact=true"),
			row("another environment", external, "inexact=false"),
			row("an inexact plan in another environment", external+"; release dns v2; report-upstream dns", "inexact=true"),
		},
	}.Run(t)
}

func TestRenamedOutputIsReportedInEachDocument(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; unit dev/app db; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "the producer and its reader",
			Given:   `replace modules/db/main.tf "release" "version"; push`,
			Refuses: "plan -e dev",
			Says:    `db.yaml…declares no output "release"…app.yaml…/input/fromReceipt/pointer: Unit db declares no output "release"`,
			Allows: "set dev/db spec.terraform.observeOutputs [version]; var dev/app input {fromReceipt: {unit: db, pointer: /outputs/version}}; push; " +
				"plan -e dev",
		}, {
			Name:     "another error of the producer",
			Given:    "set dev/db spec.terraform.observeOutputs [release, typo]",
			Succeeds: "push",
			Then:     `! plan -e dev; prints declares no output "typo"; omits Unit db declares`,
		}},
	}.Run(t)
}

func TestAnnotationsAreOnTheLinesOfTheHead(t *testing.T) {
	// The head has an error on line 4. Each row writes the file as the merge has it.
	document := func(lines string) string {
		return `write deployment/environments/dev/units/bad.yaml apiVersion: unit.gitopsctr.io/v1\nkind: Terraform\nmetadata: {name: bad}\n` + lines + `\n`
	}
	row := func(name, merged, want string) enginetest.Row {
		return enginetest.Row{Name: name, Succeeds: "checkout merge main", Then: merged + "; check-merge; stdout ::error …units/bad.yaml," + want}
	}
	const mergeOf = "; commit; merge-commit proposed"
	enginetest.Table{
		Given: "unit dev/app; deploy dev; checkout topic main; " + document("spec: 1") + "; push; write notes text; push; mark proposed HEAD",
		Steps: map[string]enginetest.Step{"check-merge": func(w *enginetest.World, _ string) {
			repository := map[string]any{"full_name": "acme/shop"}
			pull := map[string]any{"number": 1, "base": map[string]any{"ref": "main", "repo": repository},
				"head": map[string]any{"ref": "topic", "sha": w.Revision("proposed"), "repo": repository}}
			runCheck(w, "pull_request", map[string]any{"pull_request": pull}, "")
		}, "lose": func(w *enginetest.World, revision string) { // as in a shallow checkout, after a force-push
			id := w.Revision(revision)
			w.Remote.Drop(id)
			w.Check(os.Remove(filepath.Join(w.Dir, ".git", "objects", id[:2], id[2:])))
		}},
		Rows: []enginetest.Row{
			row("the base has added a line", document(`# new\nspec: 1`)+mergeOf, "line=4,title"),
			row("the head lacks the line", document("spec: 2")+mergeOf, "title"),
			row("the head cannot be fetched", document(`# new\nspec: 1`)+mergeOf+"; lose proposed", "title"),
			row("the commit is no merge of the head", document(`# new\nspec: 1`)+"; push", "line=5,title"),
		},
	}.Run(t)
}
