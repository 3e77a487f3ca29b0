package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// In each row, a Unit reads a value that the current Receipt of its producer lacks.
func TestMissingValueOfAWaitingUnit(t *testing.T) {
	const (
		plan     = "plan -e dev"
		apply    = "apply -e dev --authored"
		converge = "converge -e dev --yes"
		missing  = "{fromReceipt: {unit: net, pointer: /outputs/release/private}}"
		waiting  = "{fromReceipt: {unit: db, pointer: /outputs/release}}"
		fallback = "{fromReceipt: {unit: db, pointer: /outputs/release, dryFallback: v0}}"
		refusal  = "app.yaml:…fromReceipt …net /outputs/release/private cannot be resolved"
		// The values of the first field are read before those of the second.
		first, second = "set dev/app spec.terraform.variables.input ", "set dev/app spec.inputs {value: "
		waitsFirst    = "unit dev/db; unit dev/app; " + first + waiting + "; " + second + missing + "}; "
		waitsLast     = "unit dev/db; unit dev/app; " + first + missing + "; " + second + waiting + "}; "
		alone         = "unit dev/db; unit dev/app; set dev/app spec.dependsOn [db]; " + first + missing + "; "
		corrected     = "replace dev/app /release/private /release; deploy dev; live dev/db v1"
	)
	fails := func(name, given string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given + "push", Refuses: converge, Says: refusal,
			Then: "! " + plan + "; stderr " + refusal, Allows: corrected}
	}
	waits := func(name, given string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given + "push", Succeeds: plan, Then: apply + "; omits cannot be resolved"}
	}
	// The exact plan of the producer shows that its run will not bring the value.
	isForeseen := func(name, given string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given + "push", Succeeds: apply, Then: "omits cannot be resolved; ! " + plan + "; stderr " + refusal}
	}
	enginetest.Table{
		Given: "unit dev/base; unit dev/net; deploy dev",
		Rows: []enginetest.Row{
			fails("after a wait", waitsFirst),
			fails("before a wait", waitsLast),
			fails("the producer only depends on a changed Unit", "set dev/net spec.dependsOn [base]; deploy dev; release base v2; "+waitsFirst),
			fails("the producer follows an unchanged Unit", "set dev/net spec.rerunAfter [base]; deploy dev; "+waitsFirst),
			fails("the producer follows an unchanged Unit that is only published",
				"manifests dev/site; set dev/net spec.rerunAfter [site]; deploy dev; "+waitsFirst),
			fails("no reference waits, and the producer is on hold", "hold -e dev --unit net --reason test; "+alone),
			fails("no reference waits, and the producer follows an unchanged Unit", "set dev/net spec.rerunAfter [base]; deploy dev; "+alone),
			fails("no reference waits, and the producer reads another environment", "unit prod/dns; deploy prod; "+
				"var dev/net input {fromReceipt: {environment: prod, unit: dns, pointer: /outputs/release}}; deploy dev; "+alone),
			fails("no reference waits, and the producer is in another environment", "unit prod/net; deploy prod; "+alone+
				"set dev/app spec.terraform.variables.input.fromReceipt.environment prod; "),
			waits("no reference waits", "set dev/net spec.rerunAfter [base]; deploy dev; release base v2; "+alone),
			isForeseen("no reference waits, and the producer is due to run again", "set dev/net spec.rerunAfter [base]; deploy dev; release base v2; "+
				"deploy dev --unit base; "+alone),
			fails("another Unit is on hold", "hold -e dev --unit base --reason test; "+waitsFirst),
			waits("the producer follows a changed Unit", "set dev/net spec.rerunAfter [base]; deploy dev; release base v2; "+waitsLast),
			waits("the producer reads a Unit that follows a changed Unit", "unit dev/relay; set dev/relay spec.rerunAfter [base]; "+
				"unit dev/net relay; deploy dev; release base v2; "+waitsLast),
			waits("the producer reads a secret of a changed Unit", "set dev/net spec.secretEnv {KEY: {fromOutput: {unit: base, name: release}}}; "+
				"deploy dev; release base v2; "+waitsLast),
			isForeseen("the producer is due to run again", "set dev/net spec.rerunAfter [base]; deploy dev; release base v2; deploy dev --unit base; "+waitsLast),
			waits("the producer is on hold", "hold -e dev --unit net --reason test; "+waitsLast),
			waits("the producer follows a Unit on hold", "set dev/net spec.rerunAfter [base]; deploy dev; hold -e dev --unit base --reason test; "+waitsLast),
			waits("the waiting reference has a dryFallback", "set dev/net spec.rerunAfter [base]; deploy dev; release base v2; "+
				waitsLast+second+fallback+"}; "),
			{
				Name:     "the producer is outside the request",
				Given:    waitsLast + "push",
				Succeeds: "apply -e dev --source-revision HEAD --file deployment/environments/dev/units/app.yaml",
				Says:     "WAIT…receipt does not exist: db",
			}, {
				Name: "a run without documents continues the Stacks of both",
				Given: "stack dev/shop; stack dev/blog; deploy dev; set dev/blog spec.overrides.web.inputs {host: " + waiting +
					", value: {fromReceipt: {unit: shop/api, pointer: /outputs/release/private}}}; push; " +
					"apply -e dev --source-revision HEAD --file deployment/environments/dev/stacks/blog.yaml",
				Succeeds: converge + " --authored=false",
				Says:     "WAIT…receipt does not exist: db",
				Then:     "! " + apply + "; stderr fromReceipt shop/api /outputs/release/private cannot be resolved",
			}, {
				Name:     "the run repairs the producer",
				Given:    "drift dev/net manual; " + waitsLast + "remove dev/db; push",
				Succeeds: converge + " --repair-drift",
				Then:     "live dev/net v1; ! " + converge + "; stderr " + refusal,
			}, {
				Name:     "no reference waits, and the run repairs the producer",
				Given:    "drift dev/net manual; " + alone + "push",
				Succeeds: converge + " --repair-drift",
				Then:     "live dev/net v1; ! " + converge + "; stderr " + refusal,
			}, {
				Name: "the run fails once the producer has run without bringing the value",
				Given: "unit dev/relay; set dev/relay spec.rerunAfter [base]; unit dev/net relay; deploy dev; release base v2; " +
					waitsLast + "remove dev/db; push",
				Succeeds: apply,
				Then:     "! " + converge + "; stderr " + refusal + "; ran dev/base dev/relay",
			}, {
				Name: "another error of a Unit whose producer may still run",
				Given: "set dev/net spec.rerunAfter [base]; deploy dev; release base v2; " + waitsFirst +
					"set dev/app spec.inputs.zone {fromEnvironment: {pointer: /zone}}; push",
				Refuses: converge,
				Says:    "fromEnvironment /zone cannot be resolved",
				Allows:  "unset dev/app spec.inputs.zone; push; " + apply,
			},
		},
	}.Run(t)
}
