package s3frontend_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

const retainedList = ".gitopsctr-retained.json"

// plainSite is a Unit without CloudFront, a URL or a runtime configuration.
func (f *fixture) plainSite(uri, settings string) driver.Unit {
	return f.with(fmt.Sprintf("{inputs: {bundle: %q, bucket: %s}, deletionPolicy: delete, %s}", uri, bucket, settings))
}

// deploy publishes a Unit and checks that it has no drift afterwards.
func (f *fixture) deploy(u driver.Unit) {
	f.t.Helper()
	d := s3frontend.New(f.options)
	result, err := d.Reconcile(f.t.Context(), u)
	if err != nil {
		f.t.Fatal(err)
	}
	f.previous, u.Previous.Result = result.Result, result.Result
	if drift, err := d.Verify(f.t.Context(), u); err != nil || drift.Drifted {
		f.t.Fatalf("want no drift, got %q, %v", drift.Text, err)
	}
}

func (f *fixture) put(key, text string) {
	f.t.Helper()
	if _, err := f.s3.PutObject(f.t.Context(), &s3.PutObjectInput{Bucket: aws.String(bucket), Key: &key, Body: strings.NewReader(text)}); err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) holds(want ...string) {
	f.t.Helper()
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(f.objects()))); diff != "" {
		f.t.Errorf("objects (-want +got):\n%s", diff)
	}
}

func TestAssetsOutliveTheirRelease(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	version := func(n string) string {
		return f.bundle(map[string]string{"index.html": page(n + ".js"), "assets/" + n + ".js": n, n + ".html": n, n + ".pdf": n})
	}
	for _, n := range []string{"1", "2", "3"} {
		f.deploy(f.plainSite(version(n), ""))
	}
	f.holds(retainedList, "3.html", "3.pdf", "assets/1.js", "assets/2.js", "assets/3.js", "index.html")
	if len(f.cloud.made) > 0 {
		t.Errorf("want no invalidation, got %q", f.cloud.made)
	}

	// A repair removes foreign assets, but lets none expire.
	f.put(retainedList, `{"assets/1.js": "2001-01-01T00:00:00Z", "assets/2.js": "2999-01-01T00:00:00Z"}`)
	f.put("assets/foreign.js", "")
	f.deploy(f.plainSite(version("3"), ""))
	f.holds(retainedList, "3.html", "3.pdf", "assets/1.js", "assets/2.js", "assets/3.js", "index.html")
	f.deploy(f.plainSite(version("4"), ""))
	f.holds(retainedList, "4.html", "4.pdf", "assets/2.js", "assets/3.js", "assets/4.js", "index.html")

	f.deploy(f.plainSite(version("4"), "keepAssets: 0s"))
	f.holds("4.html", "4.pdf", "assets/4.js", "index.html")

	f.put(retainedList, "damaged")
	f.deploy(f.plainSite(version("5"), ""))
	f.holds(retainedList, "5.html", "5.pdf", "assets/4.js", "assets/5.js", "index.html")

	f.put("mine.js", "")
	if _, err := s3frontend.New(f.options).Destroy(t.Context(), f.plainSite(version("5"), "")); err != nil {
		t.Fatal(err)
	}
	f.holds("mine.js")
}

func TestHeaderRulesUpdateExistingObjects(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	uri := f.bundle(map[string]string{"index.html": page("a-B4x9Qm1a.js"), "assets/a-B4x9Qm1a.js": "a", "sw.js": "b", "data/a": "c", "a.html": "d"})
	defaults := map[string]string{"index.html": "text/html no-cache", "a.html": "text/html no-cache", "data/a": "application/octet-stream",
		"sw.js": "text/javascript; charset=utf-8 no-cache", "assets/a-B4x9Qm1a.js": "text/javascript; charset=utf-8 public, max-age=31536000, immutable"}
	custom := maps.Clone(defaults)
	custom["data/a"] = "application/json max-age=1"
	const rules = "headers: [{path: data/a, cacheControl: max-age=1}, {path: 'data/**', cacheControl: max-age=2, contentType: application/json}]"
	for _, step := range []struct {
		settings string
		want     map[string]string
		writes   []string
	}{
		{"", defaults, []string{"PUT /assets/a-B4x9Qm1a.js", "PUT /data/a", "PUT /a.html", "PUT /index.html", "PUT /sw.js"}},
		{rules, custom, []string{"PUT /data/a", "PUT /index.html"}},
		{"", defaults, []string{"PUT /data/a", "PUT /index.html"}},
	} {
		f.deploy(f.plainSite(uri, step.settings))
		if diff := cmp.Diff(step.writes, f.writes()) + cmp.Diff(step.want, f.objects()); diff != "" {
			t.Errorf("with %q (-want +got):\n%s", step.settings, diff)
		}
	}
}

func TestAnUpgradeCausesNoDrift(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	files := map[string]string{"index.html": "page", "assets/a-B4x9Qm1a.js": "a", "sw.js": "b"}
	for key, text := range files { // as older releases uploaded them
		put := &s3.PutObjectInput{Bucket: aws.String(bucket), Key: &key, Body: strings.NewReader(text)}
		if key == "index.html" {
			put.ContentType, put.CacheControl = aws.String("text/html"), aws.String("no-cache")
		}
		if _, err := f.s3.PutObject(t.Context(), put); err != nil {
			t.Fatal(err)
		}
	}
	if drift, err := s3frontend.New(f.options).Verify(t.Context(), f.plainSite(f.bundle(files), "")); err != nil || drift.Drifted {
		t.Errorf("want no drift, got %q, %v", drift.Text, err)
	}
}
