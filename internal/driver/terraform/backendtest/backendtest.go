// Package backendtest serves one bucket on loopback to the s3, gcs and http backends of the real Terraform and OpenTofu. It enforces the
// rights of a few identities, so that a test can give a job only the rights that the manual grants it.
package backendtest

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
)

// Bucket is the name of the server's bucket.
const Bucket = "states"

// An Identity is an access key of AWS, an access token of Google Cloud and a password of the backend http.
type Identity string

// The identities. Any other is refused like Expired.
const (
	// Deployer may do everything.
	Deployer Identity = "identity-that-deploys"
	// Reader may read and list objects.
	Reader Identity = "identity-that-reads"
	// Getter may read objects, but not list them.
	Getter Identity = "identity-that-cannot-list"
	// Expired is a login that has ended.
	Expired Identity = "identity-that-expired"
)

func (i Identity) valid() bool    { return i.mayList() || i == Getter }
func (i Identity) mayList() bool  { return i.mayWrite() || i == Reader }
func (i Identity) mayWrite() bool { return i == Deployer }

// A Server holds the objects of the bucket in memory. All backends see the same objects.
type Server struct {
	url     string
	mu      sync.Mutex
	objects map[string][]byte
	// expiry is the file of ExpireAfter, or "".
	expiry string
}

// Start starts a server that stops when the test ends.
func Start(t testing.TB) *Server {
	s := &Server{objects: map[string][]byte{}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		switch authorization := r.Header.Get("Authorization"); {
		case r.Method == http.MethodConnect:
			t.Errorf("a tool tried to reach %s", r.Host)
			w.WriteHeader(http.StatusForbidden)
		case r.URL.Path == httpPath:
			_, password, _ := r.BasicAuth()
			s.serveHTTP(w, r, s.identify(password))
		case strings.HasPrefix(authorization, "AWS4"):
			_, credential, _ := strings.Cut(authorization, "Credential=")
			key, _, _ := strings.Cut(credential, "/")
			s.serveS3(w, r, s.identify(key))
		default:
			s.serveGCS(w, r, s.identify(strings.TrimPrefix(authorization, "Bearer ")))
		}
	}))
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

// identify returns the identity of a request's credential.
func (s *Server) identify(credential string) Identity {
	if _, err := os.Stat(s.expiry); err == nil {
		return Expired
	}
	return Identity(credential)
}

// ExpireAfter makes all logins expire as soon as a file exists, which a provisioner can create during an apply. Removing the file
// renews them.
func (s *Server) ExpireAfter(file string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.expiry = file
}

// Env returns the variables that log a tool in to all backends. They also direct its requests for any other host to the server, which
// fails the test.
func (s *Server) Env(identity Identity) []string {
	return []string{
		"AWS_ENDPOINT_URL=" + s.url, "AWS_ENDPOINT_URL_S3=" + s.url, "AWS_REGION=eu-central-1", "AWS_EC2_METADATA_DISABLED=true",
		"AWS_ACCESS_KEY_ID=" + string(identity), "AWS_SECRET_ACCESS_KEY=secret-of-the-test",
		"GOOGLE_STORAGE_CUSTOM_ENDPOINT=" + s.url + "/storage/v1/", "GOOGLE_OAUTH_ACCESS_TOKEN=" + string(identity),
		"GCE_METADATA_HOST=" + strings.TrimPrefix(s.url, "http://"), "HTTPS_PROXY=" + s.url, "https_proxy=" + s.url,
		"TF_HTTP_ADDRESS=" + s.url + httpPath, "TF_HTTP_LOCK_ADDRESS=" + s.url + httpPath, "TF_HTTP_UNLOCK_ADDRESS=" + s.url + httpPath,
		"TF_HTTP_USERNAME=job", "TF_HTTP_PASSWORD=" + string(identity),
	}
}

// Arguments returns the arguments that a block of the backend "s3", "gcs" or "http" needs besides its key or prefix, in HCL.
func Arguments(backend string) string {
	if backend == "http" {
		return ""
	}
	arguments := fmt.Sprintf("bucket = %q\n", Bucket)
	if backend != "s3" {
		return arguments
	}
	arguments += "region = \"eu-central-1\"\n"
	for _, name := range []string{"use_lockfile", "use_path_style", "skip_credentials_validation", "skip_requesting_account_id",
		"skip_metadata_api_check", "skip_s3_checksum"} {
		arguments += name + " = true\n"
	}
	return arguments
}

// Names returns the names of all objects, sorted.
func (s *Server) Names() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.list("")
}

// Object returns the content of an object, or "" if it does not exist.
func (s *Server) Object(name string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(s.objects[name])
}

// Put stores an object.
func (s *Server) Put(name, content string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.objects[name] = []byte(content)
}

func (s *Server) list(prefix string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.objects)), func(name string) bool { return !strings.HasPrefix(name, prefix) })
}
