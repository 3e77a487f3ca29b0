package scenarios

import (
	"context"
	"fmt"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A passwordKeeper has the output password in every state. The plan of db lists the output changed, if any, and is inexact if that is "?".
type passwordKeeper struct {
	driver.Driver
	changed string
}

func (d passwordKeeper) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	plan, err := d.Driver.Plan(ctx, u)
	switch {
	case u.QualifiedName != "db":
		for _, secret := range u.Secrets {
			plan.Warnings = append(plan.Warnings, fmt.Sprintf("has the password: %t", !secret.Unknown && secret.Text() == "made-up-password"))
		}
	case d.changed == "?":
		plan.Inexact = "it uses last values"
	case d.changed != "":
		plan.Changes.Outputs, plan.Changes.OutputNames = 1, []string{d.changed}
	}
	return plan, err
}

func (passwordKeeper) ReadOutputs(context.Context, driver.Unit) (*document.Node, error) {
	return document.NewMap(document.NewField("password", document.NewString("made-up-password"))), nil
}

func keepPasswords(w *enginetest.World, changed string) {
	w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = passwordKeeper{c.Drivers["Terraform"], changed} }
}

// db has no Receipt, and app reads its password with fromOutput.
func TestOutputsOfAnAdoptedProducer(t *testing.T) {
	const (
		known   = `prints has the password: true; omits "approximate"; omits made-up-password`
		unknown = `omits has the password: true; stdout "approximate"`
		differs = "drift dev/db v1; var dev/db size 2; set dev/db spec.existing true; "
	)
	row := func(name, given, then string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given + "; push", Succeeds: "plan -e dev -o json", Then: then}
	}
	enginetest.Table{
		Given: `unit dev/db; write modules/db/password.tf output "password" { value = "" }
			unit dev/app; set dev/app spec.secretEnv.PASSWORD {fromOutput: {unit: db, name: password}}`,
		Steps: map[string]enginetest.Step{"changes": keepPasswords},
		Rows: []enginetest.Row{
			row("its plan is empty", "drift dev/db v1; changes", known),
			row("its plan changes something else", differs+"changes size", known),
			row("its plan changes the output", differs+"changes password", unknown),
			row("its plan is inexact", "drift dev/db v1; changes ?", unknown),
			row("it has no state", "changes", unknown),
			row("it lacks the state that it should adopt", "set dev/db spec.existing true; changes", unknown),
		},
	}.Run(t)
}
