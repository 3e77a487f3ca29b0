package s3frontend_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

func (f *fixture) planTeardown(u driver.Unit) driver.Plan {
	f.t.Helper()
	planner, ok := driver.Driver(s3frontend.New(f.options)).(driver.DestroyPlanner)
	if !ok {
		f.t.Fatal("the driver cannot plan a teardown")
	}
	plan, err := planner.PlanTeardown(f.t.Context(), u)
	if err != nil {
		f.t.Fatal(err)
	}
	return plan
}

// releaseTwice leaves two releases and two foreign objects in the bucket, and returns the Unit.
func (f *fixture) releaseTwice() driver.Unit {
	f.t.Helper()
	f.put("before.js", "")
	f.deploy(f.plainSite(f.bundle(map[string]string{"index.html": "1", "one.js": ""}), ""))
	f.put("assets/report.pdf", "")
	uri := f.bundle(map[string]string{"index.html": "2", "two.js": ""})
	f.deploy(f.plainSite(uri, ""))
	f.holds(retainedList, "assets/report.pdf", "before.js", "index.html", "one.js", "two.js")
	return f.plainSite(uri, "")
}

func TestTeardownLeavesForeignAssets(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	evidence, err := s3frontend.New(f.options).Destroy(t.Context(), f.releaseTwice())
	if err != nil {
		t.Fatal(err)
	}
	f.holds("assets/report.pdf", "before.js")
	if got := evidence.Get("objectsRemoved").Text; got != "3" {
		t.Errorf("want 3 objects removed, got %s", got)
	}
}

func TestTeardownPlanNamesTheObjects(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	u := f.releaseTwice()
	f.writes()
	plan := f.planTeardown(u)
	want := driver.Changes{Destroy: 3, Resources: []driver.ResourceChange{
		{Address: "s3://site-bucket/one.js", Action: "destroy"},
		{Address: "s3://site-bucket/index.html", Action: "destroy"},
		{Address: "s3://site-bucket/two.js", Action: "destroy"},
	}}
	if diff := cmp.Diff(want, plan.Changes); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
	if !strings.Contains(plan.Text, `keeps "before.js", not published by this Unit`) {
		t.Errorf("want the foreign assets in the text, got %q", plan.Text)
	}
	if writes := f.writes(); len(writes) > 0 {
		t.Errorf("want no writes, got %q", writes)
	}

	f.blobs.Close()
	if plan = f.planTeardown(u); !plan.Changes.Any() || !strings.Contains(plan.Text, "The objects are unknown") {
		t.Errorf("want unknown deletions without the bundle, got %v and %q", plan.Changes, plan.Text)
	}
}

func TestTeardownPlanFollowsTheDeletionPolicy(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	uri := f.bundle(map[string]string{"index.html": "1"})
	f.deploy(f.plainSite(uri, ""))
	for policy, want := range map[string]struct{ destroyed, warnings int }{
		"deletionPolicy: delete": {1, 0}, "deletionPolicy: orphan": {0, 0}, "deletionPolicy: manual": {0, 0}, "": {1, 1},
	} {
		plan := f.planTeardown(f.with("{inputs: {bundle: '" + uri + "', bucket: " + bucket + "}, " + policy + "}"))
		if plan.Changes.Destroy != want.destroyed || len(plan.Warnings) != want.warnings {
			t.Errorf("with %q: want %+v, got %v and %q", policy, want, plan.Changes, plan.Warnings)
		}
	}
}
