package frontend

import (
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	ggcr "github.com/google/go-containerregistry/pkg/registry"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

const (
	accessKey, secretKey = "access-key", "secret-access-key"
	region               = "us-east-1" // of the S3 server
)

// A world is what a frontend is delivered to and looked at with.
type world struct {
	t *testing.T
	// registry is the host of the container registry.
	registry string
	s3       *s3.Client
	s3URL    string
	cloud    *cloudFront
	cloudURL string
	browser  string
	// home is the home directory of the program, withoutNode a PATH that has Git and little more.
	home, withoutNode string
}

// newWorld skips the test unless all that it needs was asked for and is there.
func newWorld(t *testing.T) *world {
	t.Helper()
	hosttest.Full(t)
	if os.Getenv("GITOPSCTR_TEST_FRONTEND") != "1" {
		hosttest.Missing(t, "needs the npm registry, Node.js 26, Chromium and versitygw: hack/suites/frontend.sh installs them and runs this test")
	}
	w := &world{t: t, home: t.TempDir(), cloud: &cloudFront{sites: map[string]*site{}}}
	for _, tool := range []string{"node", "npm", "versitygw", "git"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Fatalf("%s is not on PATH: run hack/suites/frontend.sh", tool)
		}
	}
	for _, name := range []string{"chromium", "google-chrome", "chromium-browser"} {
		if path, err := exec.LookPath(name); err == nil && w.browser == "" {
			w.browser = path
		}
	}
	if w.browser == "" {
		t.Fatal("there is no chromium on PATH: run hack/suites/frontend.sh")
	}
	git, err := exec.LookPath("git")
	if err != nil {
		t.Fatal(err)
	}
	w.withoutNode = t.TempDir()
	if err := os.Symlink(git, filepath.Join(w.withoutNode, "git")); err != nil {
		t.Fatal(err)
	}
	blobs := httptest.NewServer(ggcr.New(ggcr.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(blobs.Close)
	w.registry = strings.TrimPrefix(blobs.URL, "http://")
	cloud := httptest.NewServer(w.cloud)
	t.Cleanup(cloud.Close)
	w.cloudURL = cloud.URL
	w.startS3()
	return w
}

// startS3 runs an S3 server until the test ends.
func (w *world) startS3() {
	w.t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		w.t.Fatal(err)
	}
	address := listener.Addr().String()
	if err := listener.Close(); err != nil {
		w.t.Fatal(err)
	}
	w.s3URL = "http://" + address
	server := exec.Command("versitygw", "--port", address, "--region", region, "--quiet", "posix", w.t.TempDir())
	server.Env = []string{"ROOT_ACCESS_KEY=" + accessKey, "ROOT_SECRET_KEY=" + secretKey, "HOME=" + w.home}
	if err := server.Start(); err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait() // it was killed
	})
	w.s3 = s3.New(s3.Options{
		Region: region, BaseEndpoint: &w.s3URL, UsePathStyle: true, Credentials: credentials.NewStaticCredentialsProvider(accessKey, secretKey, ""),
	})
	for deadline := time.Now().Add(5 * time.Minute); time.Now().Before(deadline); {
		if _, err = w.s3.ListBuckets(w.t.Context(), &s3.ListBucketsInput{}); err == nil {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	w.t.Fatalf("the S3 server does not answer: %v", err)
}

// awsEnv leads the AWS SDK to the servers of the test.
func (w *world) awsEnv() []string {
	return []string{
		"AWS_ACCESS_KEY_ID=" + accessKey, "AWS_SECRET_ACCESS_KEY=" + secretKey, "AWS_REGION=" + region, "AWS_EC2_METADATA_DISABLED=true",
		"AWS_ENDPOINT_URL_S3=" + w.s3URL, "AWS_ENDPOINT_URL_CLOUDFRONT=" + w.cloudURL,
	}
}

// npmEnv is what the package managers need to reach their registry from here: its settings, proxies and certificates.
func npmEnv() (env []string) {
	settings := "npm_config_userconfig=" + filepath.Join(os.Getenv("HOME"), ".npmrc")
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		lower := strings.ToLower(name)
		if lower == "npm_config_userconfig" {
			settings = entry
		} else if strings.HasSuffix(lower, "_proxy") || slices.ContainsFunc([]string{"npm_config_", "node_", "yarn_", "corepack_", "ssl_cert_"},
			func(prefix string) bool { return strings.HasPrefix(lower, prefix) }) {
			env = append(env, entry)
		}
	}
	return append(env, settings)
}

// newSite makes a bucket with a distribution before it, and returns the distribution's address.
func (w *world) newSite(bucket, distribution string) string {
	w.t.Helper()
	if _, err := w.s3.CreateBucket(w.t.Context(), &s3.CreateBucketInput{Bucket: &bucket}); err != nil {
		w.t.Fatal(err)
	}
	s := &site{w: w, bucket: bucket}
	server := httptest.NewServer(s)
	w.t.Cleanup(server.Close)
	w.cloud.mu.Lock()
	defer w.cloud.mu.Unlock()
	w.cloud.sites[distribution] = s
	return server.URL
}

// objects are those of a bucket, with what they say of their content.
func (w *world) objects(bucket string) map[string]string {
	w.t.Helper()
	list, err := w.s3.ListObjectsV2(w.t.Context(), &s3.ListObjectsV2Input{Bucket: &bucket})
	if err != nil {
		w.t.Fatal(err)
	}
	all := map[string]string{}
	for _, o := range list.Contents {
		head, err := w.s3.HeadObject(w.t.Context(), &s3.HeadObjectInput{Bucket: &bucket, Key: o.Key})
		if err != nil {
			w.t.Fatal(err)
		}
		all[*o.Key] = strings.TrimSpace(aws.ToString(head.ContentType) + " " + aws.ToString(head.CacheControl))
	}
	return all
}

func (w *world) put(bucket, key, text string) {
	w.t.Helper()
	if _, err := w.s3.PutObject(w.t.Context(), &s3.PutObjectInput{Bucket: &bucket, Key: &key, Body: strings.NewReader(text)}); err != nil {
		w.t.Fatal(err)
	}
}

// browse opens a page in the browser and returns what its scripts made of it.
func (w *world) browse(url string) string {
	w.t.Helper()
	profile := w.t.TempDir()
	ctx, cancel := context.WithTimeout(w.t.Context(), 10*time.Minute)
	defer cancel()
	args := []string{
		"--headless", "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run", "--disable-background-networking",
		"--user-data-dir=" + profile, "--virtual-time-budget=10000", "--dump-dom", url,
	}
	if os.Geteuid() == 0 { // Chromium has no sandbox for root
		args = append([]string{"--no-sandbox"}, args...)
	}
	c := exec.CommandContext(ctx, w.browser, args...)
	c.Env = []string{"HOME=" + profile, "PATH=" + os.Getenv("PATH")}
	var stderr strings.Builder
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		w.t.Fatalf("open %s: %v\n%s", url, err, &stderr)
	}
	return string(out)
}

// A cloudFront is CloudFront's interface: an invalidation is over, and the caches are empty, when somebody asks for it.
type cloudFront struct {
	mu    sync.Mutex
	sites map[string]*site // by distribution
	known map[string]*invalidation
}

type invalidation struct {
	XMLName   xml.Name `xml:"Invalidation"`
	ID        string   `xml:"Id"`
	Status    string
	reference string
}

func (c *cloudFront) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	parts := strings.Split(strings.Trim(r.URL.Path, "/"), "/") // VERSION/distribution/ID/invalidation[/ID]
	if len(parts) < 4 || parts[1] != "distribution" || parts[3] != "invalidation" || c.sites[parts[2]] == nil || r.Header.Get("Authorization") == "" {
		w.WriteHeader(http.StatusNotFound)
		_, _ = io.WriteString(w, `<ErrorResponse><Error><Code>NoSuchDistribution</Code></Error></ErrorResponse>`)
		return
	}
	i, err := c.answer(r, parts)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if r.Method == http.MethodPost {
		w.WriteHeader(http.StatusCreated)
	}
	_ = xml.NewEncoder(w).Encode(i)
}

func (c *cloudFront) answer(r *http.Request, parts []string) (*invalidation, error) {
	if r.Method == http.MethodPost {
		var batch struct{ CallerReference string }
		if err := xml.NewDecoder(r.Body).Decode(&batch); err != nil {
			return nil, err
		}
		for _, i := range c.known {
			if i.reference == parts[2]+batch.CallerReference {
				return i, nil
			}
		}
		if c.known == nil {
			c.known = map[string]*invalidation{}
		}
		i := &invalidation{ID: fmt.Sprintf("I%d", len(c.known)), Status: "InProgress", reference: parts[2] + batch.CallerReference}
		c.known[i.ID] = i
		return i, nil
	}
	i := c.known[parts[len(parts)-1]]
	if i == nil {
		return nil, errors.New("there is no such invalidation")
	}
	i.Status = "Completed"
	c.sites[parts[2]].forget()
	return i, nil
}

// A site is one distribution: it keeps what it served until it is told to forget it, unless the object forbids that.
type site struct {
	w      *world
	bucket string
	mu     sync.Mutex
	kept   map[string]page
}

type page struct {
	kind string
	text []byte
}

func (s *site) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.kept = nil
}

func (s *site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := strings.TrimPrefix(r.URL.Path, "/")
	if key == "" {
		key = "index.html" // the distribution's default root object
	}
	p, ok := s.kept[key]
	if !ok {
		o, err := s.w.s3.GetObject(r.Context(), &s3.GetObjectInput{Bucket: &s.bucket, Key: &key})
		if err != nil {
			http.NotFound(w, r)
			return
		}
		defer func() { _ = o.Body.Close() }()
		p.kind = aws.ToString(o.ContentType)
		if p.text, err = io.ReadAll(o.Body); err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		if control := aws.ToString(o.CacheControl); control == "" {
			if s.kept == nil {
				s.kept = map[string]page{}
			}
			s.kept[key] = p
		}
	}
	w.Header().Set("Content-Type", p.kind)
	_, _ = w.Write(p.text)
}
