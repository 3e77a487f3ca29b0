package terraform_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestOnlyAGapOfThePlanExcusesItsError(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	d := newDriver(t, nil)
	const host, port = "output \"host\" { value = %s }\n", "output \"port\" { value = 1 }\n"
	producer := newFixture(t, map[string]string{"main.tf": backendBlock + port + fmt.Sprintf(host, `"1"`)})
	mustReconcile(t, d, producer.with(plainSpec))
	planned := func(module string) []driver.PlannedState {
		producer.write(map[string]string{"main.tf": backendBlock + module})
		plan, err := d.Plan(t.Context(), producer.with(plainSpec))
		if err != nil {
			t.Fatal(err)
		}
		return []driver.PlannedState{plan.State}
	}
	known := planned(fmt.Sprintf(host, `"db"`))
	unknown := planned(fmt.Sprintf(host, `"db"`) + `output "id" { value = timestamp() }`)
	sensitive := planned(fmt.Sprintf(host, `"db"`) + "output \"key\" {\nvalue = 1\nsensitive = true\n}")
	partly := planned(fmt.Sprintf(host, `"db"`) + `output "zones" { value = { a = timestamp() } }`)
	const inJSON = `{"//": "terraform_remote_state"}` // such a file cannot get planned outputs, which makes a plan inexact
	producer.write(map[string]string{"more.tf.json": inJSON})
	producer.unit.Upstream.States = known
	inexact := planned(fmt.Sprintf(host, `"db"`))
	const (
		number       = "tonumber(STATE.host)"    // only the stored output is a number
		throughLocal = "tonumber(local.db.host)" // the error does not show that the value is one of the state
	)
	for name, c := range map[string]struct {
		value    string
		upstream driver.Upstream
		guessed  string
		secret   bool
		json     string
		// fails is a part of the error that the merge would have too. It is "" if the plan uses the stored state instead.
		fails string
	}{
		"a removed output":    {value: "local.db.port", upstream: driver.Upstream{States: unknown, Inexact: true}, fails: `infra removes the output "port"`},
		"a removed key":       {value: `local.db["port"]`, upstream: driver.Upstream{States: unknown}, fails: `infra removes the output "port"`},
		"a misspelt output":   {value: "STATE.idd", upstream: driver.Upstream{States: unknown}, fails: "data.terraform_remote_state.db.outputs is object"},
		"a misspelt key":      {value: "STATE.zones.b", upstream: driver.Upstream{States: partly}, fails: "outputs.zones is object"},
		"unchanged outputs":   {value: "STATE.idd", upstream: driver.Upstream{WritesResources: true}, fails: `"idd"`},
		"no gap":              {value: throughLocal, upstream: driver.Upstream{States: known}, guessed: "/inputs/db", fails: "cannot convert"},
		"new resources":       {value: throughLocal, upstream: driver.Upstream{States: known, WritesResources: true}},
		"only the state":      {value: number, upstream: driver.Upstream{States: known, WritesResources: true}, fails: "cannot convert"},
		"an unknown output":   {value: number, upstream: driver.Upstream{States: unknown}},
		"a sensitive output":  {value: number, upstream: driver.Upstream{States: sensitive}},
		"an unknown variable": {value: number, upstream: driver.Upstream{States: known}, guessed: "/terraform/variables/v"},
		"an unknown secret":   {value: number, upstream: driver.Upstream{States: known}, secret: true},
		"an inexact producer": {value: "local.db.port", upstream: driver.Upstream{States: inexact, Inexact: true}},
		"a file in JSON":      {value: number, upstream: driver.Upstream{States: known}, json: inJSON},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			module := fmt.Sprintf("data \"terraform_remote_state\" \"db\" {\nbackend = \"local\"\nconfig = { path = %q }\n}\n"+
				"locals { db = STATE }\noutput \"o\" { value = %s }\n", producer.StateFile, c.value)
			f := newFixture(t, map[string]string{"main.tf": backendBlock + strings.ReplaceAll(module, "STATE", "data.terraform_remote_state.db.outputs")})
			f.write(map[string]string{"more.tf.json": cmp.Or(c.json, "{}")})
			u := f.with(plainSpec)
			u.Upstream, u.Guessed = c.upstream, strings.Fields(c.guessed)
			u.Secrets = driver.Secrets{resource.SecretSource{}: {Unknown: c.secret}}
			plan, err := d.Plan(t.Context(), u)
			said := fmt.Sprint(err, plan.Warnings)
			switch {
			case strings.Contains(said, "gitopsctr_"), strings.Contains(f.Log.String(), "local.gitopsctr_"):
				t.Errorf("want only the user's names, got %s and the log:\n%s", said, f.Log)
			case c.fails == "" && (err != nil || plan.Inexact == ""):
				t.Errorf("want an inexact plan, got %s", said)
			case c.fails != "" && (!plan.FailsAnyway || !strings.Contains(said, c.fails)):
				t.Errorf("want it to fail anyway with %q, got %t and %s", c.fails, plan.FailsAnyway, said)
			}
		})
	}
}
