package s3frontend_test

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

func TestOnlyForeignObjectsAreLosses(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.put("adopted.txt", "same") // never uploaded, so it has no metadata
	f.put("assets/before.js", "")
	f.deploy(f.plainSite(f.bundle(map[string]string{"index.html": "1", "adopted.txt": "same", "assets/one.js": ""}), ""))
	f.deploy(f.plainSite(f.bundle(map[string]string{"index.html": "2", "adopted.txt": "same"}), ""))
	f.put("uploads/photo.jpg", "")
	f.put("kept/report.pdf", "")

	u := f.plainSite(f.bundle(map[string]string{"index.html": "3"}), "keepAssets: 0s, keepPaths: ['kept/**']")
	var got []string
	u.ReviewLosses = func(_ context.Context, losses driver.Losses, _ driver.Plan) error {
		got = losses.Addresses
		return nil
	}
	plan, err := s3frontend.New(f.options).Plan(t.Context(), u)
	if err != nil || plan.Changes.Destroy != 4 || plan.Changes.Superseded != 2 {
		t.Errorf("want 4 removed and 2 superseded, got %#v: %v", plan.Changes, err)
	}
	if diff := cmp.Diff([]string{"s3://site-bucket/assets/before.js", "s3://site-bucket/uploads/photo.jpg"}, got); diff != "" {
		t.Errorf("losses (-want +got):\n%s", diff)
	}
	f.deploy(u)
	f.holds("index.html", "kept/report.pdf")
}
