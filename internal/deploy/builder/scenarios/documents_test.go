package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

var documentSteps = map[string]enginetest.Step{
	// export copies a file of the desired branch to exported.yaml.
	"export": func(w *enginetest.World, file string) { w.Write("exported.yaml", w.At("desired/dev").Files[file]) },
}

func TestInvalidDocument(t *testing.T) {
	enginetest.Table{
		Steps: documentSteps,
		Given: "unit dev/db; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "an Environment",
			Refuses: "apply -e dev -f deployment/environments/dev",
			Says:    "apply takes Units, Stacks and StackTemplates, not gitopsctr.io/v1 Environment",
			Allows:  "apply -e dev -f deployment/environments/dev/units",
		}, {
			Name:    "a Stack whose kind is in lower case",
			Given:   "stack dev/shop; set dev/shop kind stack; push",
			Refuses: "apply -e dev --authored",
			Says:    `/kind…did you mean "Stack"?`,
			Allows: `! validate deployment/environments/dev/stacks/shop.yaml; prints did you mean "Stack"?
				! validate; prints did you mean "Stack"?
				set dev/shop kind Stack; push; apply -e dev --authored`,
		}, {
			Name:    "a misspelt StackTemplate",
			Given:   "stack dev/shop; set template kind StackTempalte; push",
			Refuses: "apply -e dev -f deployment/stack-templates",
			Says:    `/kind…did you mean "StackTemplate"?`,
			Allows:  "set template kind StackTemplate; push; apply -e dev --authored",
		}, {
			Name:    "a Unit with the apiVersion of an Environment",
			Given:   "set dev/db apiVersion gitopsctr.io/v1; push",
			Refuses: "apply -e dev --authored",
			Says:    "/apiVersion…unit.gitopsctr.io/v1",
			Allows:  "set dev/db apiVersion unit.gitopsctr.io/v1; push; apply -e dev --authored",
		}, {
			Name:    "a Stack with the apiVersion of a Unit",
			Given:   "stack dev/shop; set dev/shop apiVersion unit.gitopsctr.io/v1; push",
			Refuses: "apply -e dev --authored",
			Says:    "/apiVersion…gitopsctr.io/v1",
			Allows:  "set dev/shop apiVersion gitopsctr.io/v1; push; apply -e dev --authored",
		}, {
			Name: "a desired Stack with a deletion mark",
			Given: `stack dev/shop; push; apply -e dev --authored; delete stack shop -e dev --yes; export stacks/shop.yaml; push
				delete stack shop -e dev --yes --cancel`,
			Refuses: "apply -e dev -f exported.yaml",
			Says:    "must be a root that is not being deleted",
			Allows:  "unset exported.yaml metadata.deletion; push; apply -e dev -f exported.yaml",
		}, {
			Name:    "a variable that the module lacks",
			Given:   "var dev/db colour red; push",
			Refuses: "apply -e dev --authored",
			Says:    `declares no variable "colour"`,
			Allows:  `write modules/db/more.tf variable "colour" {}; push; apply -e dev --authored`,
		}, {
			Name:    "a number that YAML changes",
			Given:   `write modules/db/more.tf variable "engine" { type = string }; replace dev/db {} {engine: 1.30}; push`,
			Refuses: "apply -e dev --authored",
			Says:    "YAML does not read unquoted 1.30 as one…write '1.30'",
			Allows:  "replace dev/db 1.30 '1.30'; deploy dev; live dev/db v1 engine=1.30",
		}, {
			Name:    "a misplaced field of a new Unit",
			Given:   "unit dev/app; set dev/app dependsOn [db]; push",
			Refuses: "apply -e dev --authored",
			Says:    "/dependsOn",
			Allows:  "unit dev/app; set dev/app spec.dependsOn [db]; push; apply -e dev --authored",
		}, {
			Name:    "a misplaced field of a deployed Unit",
			Given:   "set dev/db timeout 5m; release db v2; push",
			Refuses: "apply -e dev --authored",
			Says:    "/timeout",
			Allows:  "unset dev/db timeout; push; apply -e dev --authored",
		}, {
			Name:    "a template that is no YAML",
			Given:   "stack dev/shop; write template {; push",
			Refuses: "apply -e dev --authored",
			Says:    "stack-templates/service.yaml:1",
			Allows:  "remove dev/shop; push; apply -e dev --authored",
		}, {
			Name:    "a template with an unknown field",
			Given:   "stack dev/shop; set template spec.colour red; push",
			Refuses: "apply -e dev --authored",
			Says:    `unknown field "colour"`,
			Allows:  "unset template spec.colour; push; apply -e dev --authored",
		}, {
			Name:    "a cycle",
			Given:   "unit dev/app web; unit dev/web app; push",
			Refuses: "plan -e dev",
			Says:    "Units wait for each other: app -> web -> app",
			Allows:  "unit dev/web db; push; plan -e dev",
		}, {
			Name:    "a driver that the build omits",
			Given:   "image dev/img; push; omit-driver OciImages",
			Refuses: "apply -e dev --authored",
			Says:    "has no driver for Units of kind OciImages…install the complete build",
			Allows:  "reset-engine; apply -e dev --authored",
		}, {
			Name:    "an omitted driver in a file outside the environment",
			Given:   "image dev/img; copy dev/img other/img.yaml; remove dev/img; push; omit-driver OciImages",
			Refuses: "apply -e dev -f other",
			Says:    "other/img.yaml:2:7: /kind…install the complete build",
			Allows:  "omits RESULT; reset-engine; apply -e dev -f other",
		}, {
			Name: "an omitted driver in a template outside the project",
			Given: `stack dev/shop
				set template spec.unitTemplates.web {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: exit 0}}}
				copy template other/service.yaml; copy dev/shop other/shop.yaml; remove template dev/shop; push
				omit-driver Command`,
			Refuses: "apply -e dev -f other",
			Says:    "other/service.yaml…install the complete build",
			Allows:  "reset-engine; apply -e dev -f other",
		}, {
			Name:    "a replacement without a driver",
			Given:   "image dev/db; push; remove-driver OciImages",
			Refuses: "converge -e dev --yes",
			Says:    "has no driver for Units of kind OciImages, so the existing Unit is not replaced",
			Allows:  "reset-engine; converge -e dev --yes",
		}, {
			Name:    "a replacement with a broken source",
			Given:   "image dev/app; deploy dev; unit dev/app; write modules/app/broken.tf resource {{; push",
			Refuses: "apply -e dev --authored",
			Says:    "Terraform cannot read it",
			Allows:  "remove modules/app/broken.tf; push; apply -e dev --authored",
		}},
	}.Run(t)
}

func TestPullRequestReadsNoUndefinedProducer(t *testing.T) {
	t.Setenv("PATH", "")
	w := enginetest.New(t)
	w.Do("unit dev/db; deploy dev; checkout topic main; unit dev/app cache; push")
	request := plan.Request{Unmerged: true, Base: "main",
		ApplyRequest: apply.Request{Target: environment.Target{Environment: "dev"}, Authored: true, SourceRevision: "HEAD"}}
	outcome, _ := w.Engine().Plan(t.Context(), request) // the error only names the Unit
	if want, got := `neither the documents nor the desired state have the Unit "cache"`, outcome.Run.Units[0].Err; !strings.Contains(got, want) {
		t.Fatalf("want %q, got %q", want, got)
	}
	w.Do("unit dev/cache; push")
	_, err := w.Engine().Plan(t.Context(), request)
	w.Check(err)
}

func TestSharedState(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "two documents",
			Given:   "unit dev/app; replace dev/app /state/dev/app /state/dev/db; push",
			Refuses: "apply -e dev --authored",
			Says:    "Unit db of environment dev…also has",
			Allows:  "unit dev/app; push; apply -e dev --authored",
		}, {
			Name:    "a Unit whose document was removed",
			Given:   "rename dev/db data; unset dev/data spec.movedFrom; push",
			Refuses: "apply -e dev --authored",
			Says:    "if db was renamed, add movedFrom: db",
			Allows:  "set dev/data spec.movedFrom db; deploy dev; live dev/db v1",
		}, {
			Name: "a state that is handed on in one commit",
			Given: `unit dev/app; replace dev/app /state/dev/app /state/dev/db; replace dev/db /state/dev/db /state/dev/moved; push
				! plan -e dev; prints also has`,
			Refuses: "converge -e dev --yes",
			Says:    "units/app.yaml:4…Unit db of environment dev (units/db.yaml on gitopsctr/desired/dev) also has",
			Allows:  "unit dev/app; unit dev/db; deploy dev",
		}, {
			Name:    "a document of another environment",
			Given:   "unit dev/app; copy dev/app deployment/environments/prod/units/app.yaml; push",
			Refuses: "apply -e dev --authored",
			Says:    "Unit app of environment prod…also has",
			Allows:  "unit prod/app; push; apply -e dev --authored",
		}, {
			Name:    "a desired Unit of another environment",
			Given:   "copy dev/db deployment/environments/prod/units/db.yaml; remove dev/db; push",
			Refuses: "apply -e prod --authored",
			Says:    "Unit db of environment dev (units/db.yaml on gitopsctr/desired/dev) also has",
			Allows:  "delete unit db -e dev --yes --keep-resources; apply -e prod --authored",
		}},
	}.Run(t)
}
