package s3frontend_test

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	ggcr "github.com/google/go-containerregistry/pkg/registry"
	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

const bucket = "site-bucket"

// A fixture is one Unit with a real registry, a real S3 server, and a stand-in for CloudFront that also serves the site.
type fixture struct {
	t        *testing.T
	options  s3frontend.Options
	log      syncBuffer
	blobs    *httptest.Server // the registry
	s3       *s3.Client
	memory   *s3mem.Backend // what the S3 server keeps
	site     *httptest.Server
	cloud    *cloudFront
	revision string
	previous *document.Node // the result of the last publication
	// before answers a request to S3 in place of the server when it returns true.
	before func(http.ResponseWriter, *http.Request) bool
	// writing is held while an object is written or removed; indexes counts the writes of the index.
	writing sync.RWMutex
	indexes int
	mu      sync.Mutex
	control sync.Map // Cache-Control by path
	calls   []string // to S3: method and path, without the listing's query
}

type syncBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *syncBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	f := &fixture{t: t, revision: strings.Repeat("1", 40)}
	f.blobs = httptest.NewServer(ggcr.New(ggcr.Logger(log.New(io.Discard, "", 0))))
	f.memory = s3mem.New()
	backend := gofakes3.New(f.memory, gofakes3.WithTimeSkewLimit(0)).Server()
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		f.mu.Lock()
		before := f.before
		f.calls = append(f.calls, r.Method+" "+r.URL.Path)
		f.mu.Unlock()
		if before != nil && before(w, r) {
			return
		}
		// The server does not keep this header.
		if r.Method == http.MethodPut {
			f.control.Store(r.URL.Path, r.Header.Get("Cache-Control"))
		} else if control, ok := f.control.Load(r.URL.Path); ok {
			w.Header().Set("Cache-Control", fmt.Sprint(control))
		}
		if r.Method == http.MethodGet || r.Method == http.MethodHead {
			backend.ServeHTTP(w, r)
			return
		}
		f.writing.Lock()
		defer f.writing.Unlock()
		backend.ServeHTTP(w, r)
		if strings.HasSuffix(r.URL.Path, "/index.html") {
			f.indexes++
		}
		f.checkIndex(r)
	}))
	f.cloud = &cloudFront{f: f, known: map[string]*invalidation{}}
	cloud := httptest.NewServer(f.cloud)
	f.site = httptest.NewServer(http.HandlerFunc(f.serveSite))
	for _, s := range []*httptest.Server{f.blobs, store, cloud, f.site} {
		t.Cleanup(s.Close)
	}
	keys := credentials.NewStaticCredentialsProvider("key", "secret-key", "")
	config := aws.Config{Region: "eu-central-1", Credentials: keys, BaseEndpoint: &store.URL, RetryMaxAttempts: 2}
	base := &http.Transport{MaxIdleConnsPerHost: 32}
	t.Cleanup(base.CloseIdleConnections)
	config.HTTPClient = &http.Client{Transport: route{store.URL, cloud.URL, base}}
	f.s3 = s3.NewFromConfig(config, func(o *s3.Options) { o.UsePathStyle = true })
	f.options = s3frontend.Options{Pause: time.Millisecond, Options: registry.Options{
		Env: []string{"HOME=" + t.TempDir()},
		AWS: func(context.Context, string) (aws.Config, error) {
			return config, nil
		},
	}}
	if _, err := f.s3.CreateBucket(t.Context(), &s3.CreateBucketInput{Bucket: aws.String(bucket)}); err != nil {
		t.Fatal(err)
	}
	return f
}

// assetName is that of an asset of a release, and of no page that a test puts there by hand.
var assetName = regexp.MustCompile(`src="/(assets/app-[^"]*)"`)

// checkIndex sees, after every single change of the bucket, that the index names only what is there: no reader can come at a
// moment when it does not.
func (f *fixture) checkIndex(r *http.Request) {
	page, err := f.memory.GetObject(bucket, "index.html", nil)
	if err != nil {
		return // nobody gets an index
	}
	defer func() { _ = page.Contents.Close() }()
	text, err := io.ReadAll(page.Contents)
	if err != nil {
		f.t.Error(err)
	}
	for _, match := range assetName.FindAllSubmatch(text, -1) {
		if _, err := f.memory.HeadObject(bucket, string(match[1])); err != nil {
			f.t.Errorf("after %s %s the index names %s: %v", r.Method, r.URL, match[1], err)
		}
	}
}

// indexesWritten is how often the index was written, now that no write is under way.
func (f *fixture) indexesWritten() int {
	f.writing.RLock()
	defer f.writing.RUnlock()
	return f.indexes
}

// route sends the requests to CloudFront to its stand-in; one configuration serves both.
type route struct {
	store, cloud string
	base         http.RoundTripper
}

func (r route) RoundTrip(request *http.Request) (*http.Response, error) {
	if strings.HasPrefix(request.URL.Path, "/2020-05-31/") {
		request = request.Clone(request.Context())
		request.URL.Host = strings.TrimPrefix(r.cloud, "http://")
	}
	return r.base.RoundTrip(request)
}

// serveSite is what CloudFront does without a cache.
func (f *fixture) serveSite(w http.ResponseWriter, r *http.Request) {
	key := strings.TrimPrefix(r.URL.Path, "/")
	if key == "" {
		key = "index.html"
	}
	o, err := f.s3.GetObject(r.Context(), &s3.GetObjectInput{Bucket: aws.String(bucket), Key: &key})
	if err != nil {
		http.NotFound(w, r)
		return
	}
	defer func() { _ = o.Body.Close() }()
	w.Header().Set("Content-Type", aws.ToString(o.ContentType))
	w.Header().Set("Cache-Control", aws.ToString(o.CacheControl))
	_, _ = io.Copy(w, o.Body)
}

// A cloudFront answers the two calls of the driver.
type cloudFront struct {
	f       *fixture
	mu      sync.Mutex
	refusal string // an error code, "" for none
	known   map[string]*invalidation
	made    []string // caller references of new invalidations, in order
	// status, if set, sees each request to create an invalidation. It returns the HTTP status of a failure, or 0.
	status func() int
}

type invalidation struct {
	XMLName xml.Name `xml:"Invalidation"`
	ID      string   `xml:"Id"`
	Status  string
}

func (c *cloudFront) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.refusal != "" {
		w.WriteHeader(http.StatusForbidden)
		_, _ = fmt.Fprintf(w, `<ErrorResponse><Error><Type>Sender</Type><Code>%s</Code><Message>no</Message></Error></ErrorResponse>`, c.refusal)
		return
	}
	if r.Method == http.MethodPost && c.status != nil {
		if code := c.status(); code != 0 {
			w.WriteHeader(code)
			_, _ = io.WriteString(w, `<ErrorResponse><Error><Code>Busy</Code></Error></ErrorResponse>`)
			return
		}
	}
	var i *invalidation
	if r.Method == http.MethodPost {
		var batch struct {
			CallerReference string
			Path            string `xml:"Paths>Items>Path"`
		}
		if err := xml.NewDecoder(r.Body).Decode(&batch); err != nil || batch.Path != "/*" || r.URL.Path != "/2020-05-31/distribution/E123/invalidation" {
			c.f.t.Errorf("invalidation: %v %+v %s", err, batch, r.URL.Path)
		}
		if i = c.known[batch.CallerReference]; i == nil {
			i = &invalidation{ID: fmt.Sprintf("I%d", len(c.made)), Status: "InProgress"}
			c.known[batch.CallerReference] = i
			c.made = append(c.made, batch.CallerReference)
		}
		w.WriteHeader(http.StatusCreated)
	} else {
		for _, k := range c.known {
			if strings.HasSuffix(r.URL.Path, "/"+k.ID) {
				k.Status, i = "Completed", k
			}
		}
	}
	_ = xml.NewEncoder(w).Encode(i)
}

// publish packs files, pushes them as a bundle, and returns its URI.
func (f *fixture) bundle(files map[string]string) string {
	f.t.Helper()
	dir := f.t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			f.t.Fatal(err)
		}
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		f.t.Fatal(err)
	}
	defer func() { _ = root.Close() }()
	archive := filepath.Join(f.t.TempDir(), "a")
	to, err := os.Create(archive)
	if err != nil {
		f.t.Fatal(err)
	}
	if err := errors.Join(bundle.Pack(f.t.Context(), to, root), to.Close()); err != nil {
		f.t.Fatal(err)
	}
	return f.push(archive)
}

func (f *fixture) push(archive string) string {
	f.t.Helper()
	r, err := registry.ParseRepository(strings.TrimPrefix(f.blobs.URL, "http://") + "/team/front")
	if err != nil {
		f.t.Fatal(err)
	}
	s := registry.New(registry.Options{Env: f.options.Env}).Open(false)
	s.LogIn(f.t.Context(), []registry.Repository{r}, func(string) {})
	tag := "t" + filepath.Base(filepath.Dir(archive))
	b, err := bundle.New(archive, bundle.Origin{Revision: f.revision, InputHash: "sha256:x"})
	if err != nil {
		f.t.Fatal(err)
	}
	if err := b.Push(f.t.Context(), s, r, tag); err != nil {
		f.t.Fatal(err)
	}
	return r.At(b.Digest())
}

func (f *fixture) unit(uri string) driver.Unit {
	return f.with(fmt.Sprintf(`{source: null, inputs: {bundle: %q, bucket: %s, distributionId: E123, url: %q,
 runtimeConfig: {schema: 1, apiBase: https://api.example.test/ü, auth: {mode: cognito, issuer: https://issuer.example.test, clientId: cid}}}, pull: null}`, uri, bucket, f.site.URL))
}

func (f *fixture) with(spec string) driver.Unit {
	f.t.Helper()
	n, err := document.Decode("unit.yaml", []byte(spec))
	if err != nil {
		f.t.Fatal(err)
	}
	return drivertest.Unit(driver.Unit{
		QualifiedName: "site", UID: "d1-5539e497743f83ed06d6ed79aec75e73", DesiredRevision: f.revision, Spec: n,
		Previous: driver.Previous{Result: f.previous}, TempDir: f.t.TempDir(), Log: &f.log,
	})
}

func (f *fixture) reconcile(uri string) (driver.Result, error) {
	f.t.Helper()
	return s3frontend.New(f.options).Reconcile(f.t.Context(), f.unit(uri))
}

func (f *fixture) published(uri string) driver.Result {
	f.t.Helper()
	result, err := f.reconcile(uri)
	if err != nil {
		f.t.Fatal(err)
	}
	f.previous = result.Result
	return result
}

// writes are the calls to S3 that change something, since the last time.
func (f *fixture) writes() (calls []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, c := range f.calls {
		if strings.HasPrefix(c, "PUT /"+bucket+"/") || strings.HasPrefix(c, "POST") {
			calls = append(calls, strings.TrimSuffix(strings.Replace(c, "/"+bucket, "", 1), "/"))
		}
	}
	f.calls = nil
	return calls
}

func (f *fixture) intercept(before func(http.ResponseWriter, *http.Request) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.before = before
}

// objects describes what is in the bucket.
func (f *fixture) objects() map[string]string {
	f.t.Helper()
	all := map[string]string{}
	list, err := f.s3.ListObjectsV2(f.t.Context(), &s3.ListObjectsV2Input{Bucket: aws.String(bucket)})
	if err != nil {
		f.t.Fatal(err)
	}
	for _, o := range list.Contents {
		head, err := f.s3.HeadObject(f.t.Context(), &s3.HeadObjectInput{Bucket: aws.String(bucket), Key: o.Key})
		if err != nil {
			f.t.Fatal(err)
		}
		all[*o.Key] = strings.TrimSpace(aws.ToString(head.ContentType) + " " + aws.ToString(head.CacheControl))
	}
	return all
}
