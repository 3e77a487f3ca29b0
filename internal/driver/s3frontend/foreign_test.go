package s3frontend_test

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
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
	drivertest.Wire(&u, drivertest.Stubs{ReviewLosses: func(_ context.Context, losses driver.Losses, _ driver.Plan) error {
		got = losses.Addresses
		return nil
	}})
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

func TestOverwritingAKeptUploadIsALoss(t *testing.T) {
	t.Parallel()
	const keep = "keepPaths: [uploads, '**/*.pdf']"
	f := newFixture(t)
	f.put("adopted.pdf", "1") // never uploaded, so it has no metadata
	files := map[string]string{"index.html": "1", "about.html": "1", "terms.pdf": "1", "adopted.pdf": "1", "uploads/avatar.png": "placeholder"}
	f.deploy(f.plainSite(f.bundle(files), keep))
	f.put("about.html", "edited by hand")
	if _, err := f.memory.DeleteObject(bucket, "uploads/avatar.png"); err != nil { // unlike S3, this server would keep the metadata
		t.Fatal(err)
	}
	f.put("uploads/avatar.png", "upload")
	f.put("uploads/logo.png", "upload")
	f.put("uploads/equal.png", "placeholder")

	files["terms.pdf"], files["adopted.pdf"] = "2", "2"
	files["uploads/logo.png"], files["uploads/equal.png"] = "placeholder", "placeholder"
	u := f.plainSite(f.bundle(files), keep+", headers: [{path: 'uploads/**', cacheControl: no-cache}]")
	blocked := errors.New("blocked")
	drivertest.Wire(&u, drivertest.Stubs{ReviewLosses: func(_ context.Context, losses driver.Losses, plan driver.Plan) error {
		want := []string{"s3://site-bucket/uploads/avatar.png", "s3://site-bucket/uploads/logo.png"}
		if diff := cmp.Diff(want, losses.Addresses); diff != "" || plan.Changes.Destroy != 2 || plan.Changes.Superseded != 0 {
			t.Errorf("losses (-want +got):\n%s\nchanges: %+v", diff, plan.Changes)
		}
		return blocked
	}})
	d := s3frontend.New(f.options)
	withUnknownURL := u
	withUnknownURL.Spec = u.Spec.WithAt("/inputs/url", document.NewString("http://127.0.0.1/"))
	withUnknownURL.Unknown = []string{"/inputs/url"}
	for _, planned := range []driver.Unit{u, withUnknownURL} {
		if _, err := d.Plan(t.Context(), planned); !errors.Is(err, blocked) {
			t.Errorf("want the plan to be reviewed, got %v", err)
		}
	}
	if _, err := d.Reconcile(t.Context(), u); !errors.Is(err, blocked) {
		t.Fatalf("want the release to be blocked, got %v", err)
	}
	u.Reviewer = driver.NoReviewer
	f.deploy(u)
}
