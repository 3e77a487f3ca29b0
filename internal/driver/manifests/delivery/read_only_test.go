package delivery_test

import (
	"context"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// A policy of the cluster has rewritten the image of each Job here, which leaves the field with the Unit.
func TestReadOnlyPlanOfARewrittenJob(t *testing.T) {
	with := func(image string) string {
		return object("batch/v1", "Job", "j", "spec: {template: {image: "+image+"}}")
	}
	one, two := with("one"), with("two")
	rewritten := func(f *fixture) {
		f.Apply(manager, with("mirror"))
		f.Fail("try", kubetest.ErrDenied)
	}
	// after adds failed releases, newest first.
	after := func(replaced bool, failed ...string) func(*fixture) {
		return func(f *fixture) {
			if replaced {
				f.Delete("Job shop/j")
			}
			rewritten(f)
			payloads := f.unit.History.Payloads(f.t.Context())
			for _, manifests := range slices.Backward(failed) {
				payloads = slices.Insert(payloads, 0, driver.PublishedPayload{Digest: document.SHA256Hex([]byte(manifests)), Files: payload(manifests)})
			}
			drivertest.Wire(&f.unit, drivertest.Stubs{Payloads: func(context.Context) []driver.PublishedPayload { return payloads }})
		}
	}
	passes := func(given func(*fixture), next string) row {
		return row{deployed: one, given: given, next: next + a, run: plan, plan: "update Job j; create ConfigMap a"}
	}
	fails := func(given func(*fixture), next string) row {
		return row{deployed: one, given: given, next: next + a, run: plan, fails: "immutable"}
	}
	runRows(t, map[string]row{
		"another object changes":                  passes(rewritten, one),
		"nothing changes":                         {deployed: one, given: rewritten, next: one, run: plan, plan: "update Job j"},
		"with recreate":                           {settings: "recreate: true", deployed: one, given: rewritten, next: one, run: plan, plan: "update Job j"},
		"the image changes":                       fails(rewritten, two),
		"the revert of a refused release":         passes(after(false, two), one),
		"a refused release again":                 fails(after(false, two), two),
		"the Job that a failed release created":   passes(after(true, two), two),
		"the revert of that release":              fails(after(true, two), one),
		"its exact revert":                        {deployed: one, given: after(true, two), next: one, run: plan, fails: "immutable"},
		"one of two releases that may have it":    fails(after(true, two, with("three")), two),
		"a Job that the same release ran again":   passes(after(true), one),
		"the deployed release is no longer known": fails(func(f *fixture) { after(false, two)(f); forgetDeployed(f) }, two),
		"another manager has the image": fails(func(f *fixture) {
			f.Apply("operator", two)
			f.Fail("try", kubetest.ErrDenied)
		}, one),
	})
}

// forgetDeployed leaves only the newest payload, as a shallow history does.
func forgetDeployed(f *fixture) {
	newest := f.unit.History.Payloads(f.t.Context())[:1]
	drivertest.Wire(&f.unit, drivertest.Stubs{Payloads: func(context.Context) []driver.PublishedPayload { return newest }})
}
