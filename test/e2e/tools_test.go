//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// The image has neither Terragrunt nor sops.
func TestContainerDownloadsTools(t *testing.T) {
	hosttest.Full(t)
	// The key pair is the test vector of the age specification.
	const (
		key       = "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX"
		recipient = "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj"
		secret    = "e2e-licence-5d1e77"
	)
	_, image := images(t)
	r := newRemote(t)
	repo := newRepository(t, r, image)
	repo.write(t, "modules/licensed/main.tf", `variable "licence" { sensitive = true }
resource "terraform_data" "licence" { input = var.licence }
`)
	repo.write(t, "live/terragrunt.hcl", `terraform { source = "${get_repo_root()}/modules/licensed" }
remote_state {
  backend  = "http"
  generate = { path = "backend.tf", if_exists = "overwrite" }
  config   = { address = "`+r.url+`/state/licensed" }
}
`)
	repo.write(t, "live/secrets.yaml", "licence: "+secret+"\n")
	runCommand(t, repo.path, hosttest.Tool(t, "sops"), "--encrypt", "--in-place", "--age", recipient, "live/secrets.yaml")
	repo.write(t, "deployment/environments/dev/units/licensed.yaml", `apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: licensed}
spec:
  source: {path: live}
  terraform: {terragrunt: {}, backend: {}, variables: {}, observeOutputs: []}
  secretEnv:
    TF_VAR_licence: {fromSops: {file: secrets.yaml, pointer: /licence}}
`)
	repo.commit(t, r, "Add a Terragrunt unit")

	code, log := startAction(t, repo, r, image, "--env", "GITOPSCTR_GITHUB_MIRROR="+serveReleases(t), "--env", "SOPS_AGE_KEY="+key).wait(t)
	if code != "0" {
		t.Fatalf("the run ended with %s:\n%s", code, log)
	}
	r.states.mu.Lock()
	defer r.states.mu.Unlock()
	if state := string(r.states.states["licensed"]); !strings.Contains(state, secret) {
		t.Errorf("the state lacks the decrypted value:\n%s", state)
	}
	if strings.Contains(r.allObjects(t), secret) {
		t.Error("the decrypted value is in Git")
	}
}

// serveReleases starts a mirror that has the machine's Terragrunt and sops under every tag.
func serveReleases(t *testing.T) string {
	t.Helper()
	mux := http.NewServeMux()
	publish := func(repository string, assets func(tag string) (program, checksums string)) {
		data, err := os.ReadFile(hosttest.Tool(t, filepath.Base(repository)))
		if err != nil {
			t.Fatal(err)
		}
		mux.HandleFunc("/"+repository+"/releases/download/{tag}/{asset}", func(w http.ResponseWriter, req *http.Request) {
			switch program, checksums := assets(req.PathValue("tag")); req.PathValue("asset") {
			case program:
				_, _ = w.Write(data)
			case checksums:
				_, _ = fmt.Fprintf(w, "%s  %s\n", document.SHA256Hex(data), program)
			default:
				http.NotFound(w, req)
			}
		})
	}
	publish("gruntwork-io/terragrunt", func(string) (string, string) { return "terragrunt_linux_" + runtime.GOARCH, "SHA256SUMS" })
	publish("getsops/sops", func(tag string) (string, string) {
		return "sops-" + tag + ".linux." + runtime.GOARCH, "sops-" + tag + ".checksums.txt"
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}
