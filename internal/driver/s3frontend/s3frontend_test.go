package s3frontend_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

func page(script string) string {
	return "<!doctype html>\n<script src=\"/assets/" + script + "\"></script>\n"
}

func release(script string) map[string]string {
	return map[string]string{"index.html": page(script), "assets/" + script: "run('" + script + "')\n", "logo.svg": "<svg/>", "runtime-config.json": "{}"}
}

func TestPublication(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	uri := f.bundle(release("app-1.js"))
	f.writes()
	result := f.published(uri)
	_, digest, _ := strings.Cut(uri, "@")
	want := fmt.Sprintf("{\n  \"published\": {\n    \"bundle\": %q,\n    \"artifactDigest\": %q,\n    \"runtimeConfigHash\": %q,\n    \"url\": %q\n  }\n}\n",
		uri, digest, "sha256:52d7634efce25a00af2d9948e6504c6b498e8918c84adf165bbe7ca5469224fa", f.site.URL)
	if diff := cmp.Diff(want, string(document.InspectionJSON(result.Result))); diff != "" {
		t.Errorf("result (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(map[string]string{
		"assets/app-1.js": "text/javascript; charset=utf-8", "logo.svg": "image/svg+xml",
		"index.html": "text/html no-cache", "runtime-config.json": "application/json no-store",
	}, f.objects()); diff != "" {
		t.Errorf("objects (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff([]string{"PUT /assets/app-1.js", "PUT /logo.svg", "PUT /index.html", "PUT /runtime-config.json"}, f.writes()); diff != "" {
		t.Errorf("order (-want +got):\n%s", diff)
	}
	f.published(uri)
	if got := f.writes(); len(got) != 0 {
		t.Errorf("a second run wrote %q", got)
	}
	// Same size, same name, other content. The old asset is listed as retained.
	next := release("app-2.js")
	next["logo.svg"] = "<svG/>"
	f.revision = strings.Repeat("2", 40)
	f.published(f.bundle(next))
	if diff := cmp.Diff([]string{"PUT /assets/app-2.js", "PUT /logo.svg", "PUT /index.html", "PUT /.gitopsctr-retained.json"}, f.writes()); diff != "" {
		t.Errorf("order (-want +got):\n%s", diff)
	}
	if _, there := f.objects()["assets/app-1.js"]; !there {
		t.Error("the old asset is gone")
	}
	if len(f.cloud.made) != 3 {
		t.Errorf("want an invalidation for each run, got %q", f.cloud.made)
	}
}

func TestPlanVerifyAndRepair(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	uri := f.bundle(release("app-1.js"))
	d := s3frontend.New(f.options)
	plan, err := d.Plan(t.Context(), f.unit(uri))
	if err != nil || plan.Changes.Create != 4 || !strings.Contains(plan.Text, `+ "assets/app-1.js" (16 bytes)`) || len(f.objects()) != 0 {
		t.Errorf("plan of a new site: %v, %q", err, plan.Text)
	}
	f.published(uri)
	verify := func() driver.Drift {
		drift, err := d.Verify(t.Context(), f.unit(uri))
		if err != nil {
			t.Fatal(err)
		}
		return drift
	}
	if got := verify(); got.Drifted {
		t.Errorf("a published site has drifted: %q", got.Text)
	}
	put := func(key, text string) {
		if _, err := f.s3.PutObject(t.Context(), &s3.PutObjectInput{Bucket: aws.String(bucket), Key: &key, Body: strings.NewReader(text)}); err != nil {
			t.Fatal(err)
		}
	}
	put("index.html", page("bad-1.js"))
	put("extra.txt", "x")
	if got := verify(); !got.Drifted || got.Changes.String() != "1 to update, 1 to destroy" || !strings.Contains(got.Text, `~ "index.html"`) || !strings.Contains(got.Text, `- "extra.txt" (1 bytes)`) {
		t.Errorf("drift: %v %q", got.Changes, got.Text)
	}
	f.published(uri)
	if got := verify(); got.Drifted {
		t.Errorf("not repaired: %q", got.Text)
	}
	if len(f.cloud.made) != 3 {
		t.Errorf("want invalidations for the release, the repair and its deletion, got %q", f.cloud.made)
	}
	f.blobs.Close()
	plan, err = d.Plan(t.Context(), f.unit(uri))
	if err != nil || !plan.Changes.Any() || !strings.Contains(plan.Text, "The changes are unknown") {
		t.Errorf("a plan that cannot look: %v, %q", err, plan.Text)
	}
}

func TestTeardownTakesWhatTheReceiptNames(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	uri := f.bundle(release("app-1.js"))
	result := f.published(uri)
	if _, err := f.s3.PutObject(t.Context(), &s3.PutObjectInput{Bucket: aws.String(bucket), Key: aws.String("mine.txt"), Body: strings.NewReader("x")}); err != nil {
		t.Fatal(err)
	}
	f.options.EmptyBucket = true
	u := f.unit(uri)
	for _, test := range []struct {
		previous *document.Node
		want     string
		left     int
	}{{nil, "0", 5}, {result.Result, "4", 1}, {result.Result, "0", 1}} {
		u.Previous.Result, u.TempDir = test.previous, t.TempDir()
		evidence, err := s3frontend.New(f.options).Destroy(t.Context(), u)
		if err != nil {
			t.Fatal(err)
		}
		if got := evidence.Get("objectsRemoved").Text; got != test.want || len(f.objects()) != test.left {
			t.Errorf("want %s removed and %d left, got %s and %v", test.want, test.left, got, f.objects())
		}
	}
}

// TestReadersNeverMissAnAsset reads the site all the time while releases come and go. What holds at every moment is checked by the
// fixture after each change of the bucket; the reader sees that the site is there all the time.
func TestReadersNeverMissAnAsset(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	uris := []string{f.bundle(release("app-1.js")), f.bundle(release("app-2.js")), f.bundle(release("app-3.js"))}
	f.published(uris[0])
	get := func(path string) (int, string) {
		response, err := http.Get(f.site.URL + path)
		if err != nil {
			return 0, err.Error()
		}
		defer func() { _ = response.Body.Close() }()
		text, _ := io.ReadAll(response.Body)
		return response.StatusCode, string(text)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan int)
	go func() {
		reads := 0
		for ; ctx.Err() == nil; reads++ {
			before := f.indexesWritten()
			status, text := get("/")
			_, rest, _ := strings.Cut(text, `src="`)
			asset, _, _ := strings.Cut(rest, `"`)
			if status != http.StatusOK {
				t.Errorf("no index: %d %s", status, text)
				continue
			}
			// An asset may be gone only when another index took the place of the one that was read.
			if status, _ := get(asset); status != http.StatusOK && f.indexesWritten() == before {
				t.Errorf("the served index names %s: %d", asset, status)
			}
		}
		ended <- reads
	}()
	for n, which := range []int{1, 2, 1, 0, 2, 0} { // forward, and back again
		f.revision = strings.Repeat(fmt.Sprint(n+2), 40)
		f.published(uris[which])
	}
	stop()
	if reads := <-ended; reads < 6 {
		t.Errorf("only %d reads", reads)
	}
}

func TestFaults(t *testing.T) {
	t.Parallel()
	answer := func(status int, code string) func(http.ResponseWriter, *http.Request) bool {
		return func(w http.ResponseWriter, _ *http.Request) bool {
			w.WriteHeader(status)
			_, _ = fmt.Fprintf(w, `<Error><Code>%s</Code><Message>says no</Message></Error>`, code)
			return true
		}
	}
	for name, test := range map[string]struct {
		sabotage func(*fixture)
		want     []string
		// index is what the site must serve after the fault.
		index string
	}{
		"upload interrupted": {func(f *fixture) {
			f.intercept(func(w http.ResponseWriter, r *http.Request) bool {
				return r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, "logo.svg") && answer(500, "InternalError")(w, r)
			})
		}, []string{"upload logo.svg to s3://site-bucket", "InternalError", "run again"}, "app-1.js"},
		"bucket forbidden": {func(f *fixture) { f.intercept(answer(403, "AccessDenied")) }, []string{"AccessDenied", "call s3:ListBucket"}, "app-1.js"},
		"login expired":    {func(f *fixture) { f.intercept(answer(400, "ExpiredToken")) }, []string{"the AWS login has expired"}, "app-1.js"},
		"clock skew":       {func(f *fixture) { f.intercept(answer(403, "RequestTimeTooSkewed")) }, []string{"RequestTimeTooSkewed", "set the clock"}, "app-1.js"},
		"no bucket":        {func(f *fixture) { f.intercept(answer(404, "NoSuchBucket")) }, []string{"NoSuchBucket", "create the bucket"}, "app-1.js"},
		"checksum refused": {func(f *fixture) { f.intercept(answer(400, "XAmzContentSHA256Mismatch")) },
			[]string{"AWS_REQUEST_CHECKSUM_CALCULATION=when_required"}, "app-1.js"},
		"invalidation refused": {func(f *fixture) { f.cloud.refusal = "AccessDenied" },
			[]string{"invalidate CloudFront distribution E123", "AccessDenied", "cloudfront:CreateInvalidation"}, "app-2.js"},
		"no distribution": {func(f *fixture) { f.cloud.refusal = "NoSuchDistribution" }, []string{"NoSuchDistribution", "inputs.distributionId"}, "app-2.js"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.published(f.bundle(release("app-1.js")))
			next := release("app-2.js")
			next["logo.svg"] = "<svg></svg>"
			uri := f.bundle(next)
			test.sabotage(f)
			f.revision = strings.Repeat("2", 40)
			_, err := f.reconcile(uri)
			if err == nil {
				t.Fatal("want an error")
			}
			for _, want := range test.want {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("want %q in the error, got %q", want, err)
				}
			}
			f.intercept(nil)
			f.cloud.refusal = ""
			if _, old := f.objects()["assets/app-1.js"]; !old {
				t.Error("an asset of the old release was removed before the new one was served")
			}
			f.serves(test.index)
			f.published(uri)
			f.serves("app-2.js")
		})
	}
}

func (f *fixture) serves(script string) {
	f.t.Helper()
	response, err := http.Get(f.site.URL)
	if err != nil {
		f.t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	if text, _ := io.ReadAll(response.Body); string(text) != page(script) {
		f.t.Errorf("want the page of %s, got %q", script, text)
	}
}

func TestFaultsOfBundles(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	good := f.bundle(release("app-1.js"))
	bad := filepath.Join(t.TempDir(), "a")
	if err := os.WriteFile(bad, []byte("no archive"), 0o600); err != nil {
		t.Fatal(err)
	}
	repository, digest, _ := strings.Cut(good, "@")
	for uri, want := range map[string]string{
		f.push(bad): "it is not a gzip file",
		f.bundle(map[string]string{"a.html": ""}):         "it has no index.html",
		repository + "@sha256:" + strings.Repeat("0", 64): "404",
		repository + ":tag@" + digest:                     "/inputs/bundle",
		repository + ":tag":                               "/inputs/bundle",
		"oci://" + good:                                   "/inputs/bundle",
		repository + "@" + strings.ToUpper(digest):        "/inputs/bundle",
	} {
		if _, err := f.reconcile(uri); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, got %v", uri, want, err)
		}
	}
	if got := f.objects(); len(got) != 0 {
		t.Errorf("something was published: %v", slices.Collect(maps.Keys(got)))
	}
}

// altered changes a byte of everything that a registry sends of a bundle's archive.
type altered struct{ http.RoundTripper }

func (a altered) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := a.RoundTripper.RoundTrip(r)
	if err != nil || r.Method != http.MethodGet || !strings.Contains(r.URL.Path, "/blobs/") {
		return answer, err
	}
	data, err := io.ReadAll(answer.Body)
	_ = answer.Body.Close()
	data[len(data)/2] ^= 1
	answer.Body = io.NopCloser(bytes.NewReader(data))
	return answer, err
}

func TestBundlesThatAreNone(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	good := f.bundle(release("app-1.js"))
	image, err := random.Image(10, 1)
	if err != nil {
		t.Fatal(err)
	}
	repository, _, _ := strings.Cut(good, "@")
	tag, err := name.NewTag(repository + ":image")
	if err != nil {
		t.Fatal(err)
	}
	if err := remote.Write(tag, image); err != nil {
		t.Fatal(err)
	}
	digest, err := image.Digest()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.reconcile(repository + "@" + digest.String()); err == nil || !strings.Contains(err.Error(), "it is not a frontend bundle") {
		t.Errorf("an image: %v", err)
	}
	f.options.Transport = altered{http.DefaultTransport}
	if _, err := f.reconcile(good); err == nil || !strings.Contains(err.Error(), "other bytes than the manifest names") {
		t.Errorf("a bundle that was tampered with: %v", err)
	}
	if got := f.objects(); len(got) != 0 {
		t.Errorf("something was published: %v", slices.Collect(maps.Keys(got)))
	}
}

func TestASiteThatServesSomethingElse(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.published(f.bundle(release("app-1.js")))
	f.site.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "old") })
	f.writes()
	_, err := f.reconcile(f.bundle(release("app-2.js")))
	var e *driver.Error
	if !errors.As(err, &e) || !strings.Contains(e.Detail, "serves another text") || e.Fix == "" {
		t.Errorf("got %v", err)
	}
	if slices.ContainsFunc(f.writes(), func(c string) bool { return strings.HasPrefix(c, "POST") }) {
		t.Error("something was removed although the new index is not served")
	}
}

// TestOneOfManyFiles changes one file of 5,000: one listing and one upload.
func TestOneOfManyFiles(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	files := release("app-1.js")
	for i := range 5000 {
		key, text := fmt.Sprintf("assets/f-%04d.txt", i), fmt.Sprint(i)
		files[key] = text
		if _, err := f.memory.PutObject(bucket, key, map[string]string{}, strings.NewReader(text), int64(len(text)), nil); err != nil {
			t.Fatal(err)
		}
	}
	f.published(f.bundle(files))
	files["assets/f-2500.txt"] = "changed"
	f.revision = strings.Repeat("2", 40)
	uri := f.bundle(files)
	f.writes()
	f.published(uri)
	f.mu.Lock()
	calls := slices.Clone(f.calls)
	f.mu.Unlock()
	// Six pages of the listing, two looks at the headers of the index and the runtime configuration, the upload, and the site's two pages.
	if len(calls) > 11 {
		t.Errorf("%d calls: %q", len(calls), calls)
	}
	if diff := cmp.Diff([]string{"PUT /assets/f-2500.txt"}, f.writes()); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
}

func TestDeletionPolicy(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	uri := f.bundle(release("app-1.js"))
	result := f.published(uri)
	for _, test := range []struct {
		policy      string
		emptyBucket bool
		want        error
		left        int
	}{{"", false, driver.ErrUnsupported, 4}, {"manual", true, driver.ErrUnsupported, 4}, {"orphan", true, nil, 4}, {"delete", false, nil, 0}} {
		u := f.unit(uri)
		u.Spec, u.Previous.Result, f.options.EmptyBucket = u.Spec.With("deletionPolicy", document.NewString(test.policy)), result.Result, test.emptyBucket
		_, err := s3frontend.New(f.options).Destroy(t.Context(), u)
		if !errors.Is(err, test.want) || len(f.objects()) != test.left {
			t.Errorf("policy %q: want %v and %d objects left, got %v and %v", test.policy, test.want, test.left, err, f.objects())
		}
	}
}
