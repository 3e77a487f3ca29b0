package s3frontend_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

func TestOnlyALaterReleaseSupersedesFiles(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	first := f.published(f.bundle(release("app-1.js")))
	for want, previous := range []driver.Result{{}, first} {
		u := f.unit(f.bundle(release("app-2.js")))
		u.Previous.Result, u.Spec = previous.Result, u.Spec.With("keepAssets", document.NewString("0s"))
		plan, err := s3frontend.New(f.options).Plan(t.Context(), u)
		if err != nil || plan.Changes.Destroy != 1 || plan.Changes.Superseded != want {
			t.Errorf("want 1 removed and %d superseded, got %#v: %v", want, plan.Changes, err)
		}
		if removal := plan.Changes.Resources[0]; removal.Routine != (want == 1) {
			t.Errorf("want only a superseded file to be routine, got %+v with %d superseded", removal, want)
		}
	}
}

func TestDeployedReleaseLosesNoneOfItsOwnFiles(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	first := f.published(f.bundle(release("app-1.js")))
	u := f.unit(f.bundle(release("app-2.js")))
	u.Previous.Result, u.Spec = first.Result, u.Spec.With("keepAssets", document.NewString("0s"))
	result, err := s3frontend.New(f.options).Reconcile(t.Context(), u)
	if err != nil || result.Changes.Destroy != 1 || result.Changes.WithoutRoutine().Destroy != 0 {
		t.Errorf("want one routine removal, got %#v: %v", result.Changes, err)
	}
}
