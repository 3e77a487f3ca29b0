package s3frontend_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

func TestInvalidationFollowsTheDeletionOfAFile(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, file string
		// refuse is the number of the request that fails, after which the release is repeated.
		refuse int
		// want says for each request whether the bucket had the file.
		want []bool
	}{
		{name: "a document", file: "prices.pdf", want: []bool{true, false}},
		{name: "a page", file: "prices.html", want: []bool{true, false}},
		{name: "an asset", file: "assets/old.js", want: []bool{true}},
		{name: "a retry that has nothing left to delete", file: "prices.pdf", refuse: 2, want: []bool{true, false, false}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			site := func(files map[string]string) driver.Unit {
				return f.with("{inputs: {bundle: '" + f.bundle(files) + "', bucket: " + bucket + ", distributionId: E123}, keepAssets: 0s}")
			}
			f.deploy(site(map[string]string{"index.html": "one", tt.file: "withdrawn"}))
			var got []bool
			f.cloud.status = func() int {
				_, err := f.memory.HeadObject(bucket, tt.file)
				if got = append(got, err == nil); len(got) == tt.refuse {
					return http.StatusBadRequest
				}
				return 0
			}
			f.revision = strings.Repeat("2", 40)
			next := site(map[string]string{"index.html": "two"})
			if tt.refuse > 0 {
				if _, err := s3frontend.New(f.options).Reconcile(t.Context(), next); err == nil {
					t.Fatal("want the refusal to fail the release")
				}
			}
			before := len(f.cloud.made)
			f.deploy(next)
			if diff := cmp.Diff(tt.want, got); diff != "" || len(f.cloud.made) == before {
				t.Errorf("%d new invalidations; requests (-want +got):\n%s", len(f.cloud.made)-before, diff)
			}
		})
	}
}

func TestBusyCloudFrontGetsTenAttempts(t *testing.T) {
	t.Parallel()
	for failures, wantSuccess := range map[int]bool{9: true, 10: false} {
		f := newFixture(t)
		attempts := 0
		f.cloud.status = func() int {
			if attempts++; attempts <= failures {
				return http.StatusServiceUnavailable
			}
			return 0
		}
		if _, err := f.reconcile(f.bundle(release("app-1.js"))); (err == nil) != wantSuccess || attempts != 10 {
			t.Errorf("%d failures: want success %t after 10 attempts, got %v after %d", failures, wantSuccess, err, attempts)
		}
	}
}
