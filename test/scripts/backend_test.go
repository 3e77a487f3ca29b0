package scripts

import (
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"

	"github.com/rogpeppe/go-internal/testscript"
)

// cmdHTTPBackend starts a Terraform http backend and puts its address into $BACKEND. The state is $STATE/stored; while there is a
// file $STATE/refuse, nothing is stored.
func cmdHTTPBackend(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 0 {
		ts.Fatalf("usage: http-backend")
	}
	stored, refuse := filepath.Join(ts.Getenv("STATE"), "stored"), filepath.Join(ts.Getenv("STATE"), "refuse")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, refused := os.Stat(refuse)
		switch {
		case r.Method == http.MethodGet:
			data, err := os.ReadFile(stored)
			if errors.Is(err, fs.ErrNotExist) {
				http.NotFound(w, r)
				return
			}
			_, _ = w.Write(data)
		case r.Method == http.MethodPost && refused != nil:
			data, err := io.ReadAll(r.Body)
			if err == nil {
				err = os.WriteFile(stored, data, 0o600)
			}
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
		default:
			http.Error(w, "refused", http.StatusForbidden)
		}
	}))
	ts.Defer(server.Close)
	ts.Setenv("BACKEND", server.URL)
}

// cmdS3Backend starts a server for Terraform's s3 backend, and directs all of the script's requests for AWS to it. An object is the file
// $STATE/BUCKET/KEY. The libraries of the drivers' S3 server are not part of the light build.
func cmdS3Backend(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 0 {
		ts.Fatalf("usage: s3-backend")
	}
	buckets := ts.Getenv("STATE")
	routes := http.NewServeMux()
	routes.HandleFunc("POST /{$}", answer(callerIdentity))
	routes.HandleFunc("GET /{bucket}", answer("<ListBucketResult/>")) // no further workspaces
	routes.Handle("GET /{bucket}/{key...}", http.FileServer(http.Dir(buckets)))
	routes.HandleFunc("PUT /{bucket}/{key...}", func(w http.ResponseWriter, r *http.Request) {
		if err := store(filepath.Join(buckets, r.PathValue("bucket"), r.PathValue("key")), r.Body); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
	})
	server := httptest.NewServer(routes)
	ts.Defer(server.Close)
	ts.Setenv("AWS_ENDPOINT_URL", server.URL)
	ts.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	ts.Setenv("AWS_REGION", "eu-central-1")
	ts.Setenv("AWS_ACCESS_KEY_ID", "key-of-the-script")
	ts.Setenv("AWS_SECRET_ACCESS_KEY", "secret-of-the-script")
}

// callerIdentity is the response of STS by which the s3 backend checks its credentials.
const callerIdentity = `<GetCallerIdentityResponse><GetCallerIdentityResult>
<Arn>arn:aws:iam::123456789012:user/script</Arn><Account>123456789012</Account>
</GetCallerIdentityResult></GetCallerIdentityResponse>`

func answer(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }
}

func store(file string, content io.Reader) error {
	data, err := io.ReadAll(content)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return err
	}
	return os.WriteFile(file, data, 0o600)
}
