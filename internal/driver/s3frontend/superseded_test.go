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
	}
}
