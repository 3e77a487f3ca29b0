//go:build !light

package scripts

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/tools/txtar"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A contractFixture is the infrastructure for one kind. Its files are in contract/KIND.txtar.
type contractFixture struct {
	// teardown is the script condition that holds for the kind: removes or retains.
	teardown string
	// start sets the variables that the files use, and returns a function that describes the live infrastructure.
	start func(*contractRun) (live func() string)
}

var contractFixtures = map[string]contractFixture{
	"Command":              {"removes", (*contractRun).localFile},
	"Terraform":            {"removes", (*contractRun).localFile},
	"OciImages":            {"retains", (*contractRun).registry},
	"ViteOciBundle":        {"retains", (*contractRun).registry},
	"FrontendS3Cloudfront": {"removes", (*contractRun).bucket},
	"HelmRelease":          {"removes", (*contractRun).cluster},
	"KubernetesManifests":  {"removes", (*contractRun).cluster},
}

// contractSecret is the value of $HIDDEN, a name that does not look like a secret.
const contractSecret = "made-up-4711"

// TestDriverContract runs contract/contract.txtar for every kind.
func TestDriverContract(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for _, kind := range resource.UnitKinds() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			fixture, ok := contractFixtures[kind]
			if !ok {
				t.Fatal("the kind has no entry in contractFixtures")
			}
			params := scriptParams(t)
			params.Dir, params.Files = "", []string{"contract/contract.txtar"}
			params.Condition = func(name string) (bool, error) { return name == fixture.teardown, nil }
			r := &contractRun{T: t, vars: map[string]string{"HIDDEN": contractSecret, "STATE": t.TempDir()}}
			live := fixture.start(r)
			params.Cmds["live"] = func(ts *testscript.TestScript, _ bool, args []string) {
				ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(live()), 0o644))
			}
			setup := params.Setup
			params.Setup = func(env *testscript.Env) error { return errors.Join(setup(env), r.install(env, kind)) }
			testscript.Run(t, params)
		})
	}
}

type contractRun struct {
	*testing.T
	vars map[string]string
}

// install writes the files of a kind, with the variables expanded.
func (r *contractRun) install(env *testscript.Env, kind string) error {
	archive, err := txtar.ParseFile("contract/" + kind + ".txtar")
	if err != nil {
		return err
	}
	env.Setenv("PATH", filepath.Join(env.WorkDir, "bin")+string(filepath.ListSeparator)+env.Getenv("PATH"))
	var pairs []string
	for name, value := range r.vars {
		env.Setenv(name, value)
		pairs = append(pairs, "$"+name, value)
	}
	for _, f := range archive.Files {
		path, text := filepath.Join(env.WorkDir, f.Name), strings.NewReplacer(pairs...).Replace(string(f.Data))
		if strings.Contains(text, "version-1") {
			env.Setenv("INPUT", path)
		}
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if strings.HasPrefix(text, "#!") {
			gittest.Program(r, path, text)
		} else {
			gittest.Write(r, path, text)
		}
	}
	return nil
}

// serve starts a server and returns its host.
func (r *contractRun) serve(h http.Handler) string {
	server := httptest.NewServer(h)
	r.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// serveFaulty starts a server whose writes fail while $STATE/fail exists, and hang while $STATE/hang exists. errorFormat is
// the API's error response.
func (r *contractRun) serveFaulty(h http.Handler, errorFormat string) string {
	state := r.vars["STATE"]
	return r.serve(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		// Before a build, the driver of images checks its access by opening an upload and cancelling it.
		opensOrCancels := request.Method == http.MethodPost || request.Method == http.MethodDelete
		onlyChecks := request.URL.Query().Has("dryRun") || (opensOrCancels && strings.Contains(request.URL.Path, "/blobs/uploads/"))
		writes := request.Method != http.MethodGet && request.Method != http.MethodHead && !onlyChecks
		switch _, err := os.Stat(filepath.Join(state, "fail")); {
		case writes && err == nil:
			w.Header().Set("Content-Type", "application/json") // client-go needs it, and the AWS SDK ignores it
			w.WriteHeader(http.StatusBadRequest)
			_, _ = fmt.Fprintf(w, errorFormat, "rejected "+contractSecret)
		case writes && os.WriteFile(filepath.Join(state, "hang", "reached"), nil, 0o644) == nil:
			_, _ = io.Copy(io.Discard, request.Body) // the server notices a disconnect only after the body
			<-request.Context().Done()
		default:
			h.ServeHTTP(w, request)
		}
	}))
}
