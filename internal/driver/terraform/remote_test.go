package terraform_test

import (
	"archive/tar"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// An hcpServer stands in for the API of a workspace with remote execution. Every run prints planLog and finishes.
type hcpServer struct {
	planLog string

	mu          sync.Mutex
	speculative []bool // one entry per run
	received    string // run requests and uploaded files
}

func (s *hcpServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	const workspace = `{"type":"workspaces","id":"ws","attributes":{"name":"app","operations":true,"execution-mode":"remote",
		"terraform-version":"latest","permissions":{"can-queue-run":true,"can-queue-apply":true}},
		"relationships":{"organization":{"data":{"type":"organizations","id":"acme"}}}}`
	plan := fmt.Sprintf(`{"type":"plans","id":"plan","attributes":{"status":"finished","log-read-url":"http://%s/log"}}`, r.Host)
	w.Header().Set("TFP-API-Version", "2.6")
	w.Header().Set("Content-Type", "application/vnd.api+json")
	data := func(text string) { _, _ = io.WriteString(w, `{"data":`+text+`}`) }
	switch path.Base(r.URL.Path) {
	case "ping":
	case "upload":
		s.readUpload(r.Body)
	case "log":
		offset, _ := strconv.Atoi(r.URL.Query().Get("offset"))
		_, _ = io.WriteString(w, ("\x02" + s.planLog + "\x03")[offset:])
	case "entitlement-set":
		data(`{"type":"entitlement-sets","id":"e","attributes":{"operations":true}}`)
	case "app", "ws":
		data(workspace)
	case "workspaces":
		data("[" + workspace + `],"meta":{"pagination":{"current-page":1,"total-pages":1}}`)
	case "configuration-versions", "cv":
		if body, _ := io.ReadAll(r.Body); len(body) > 0 {
			s.speculative = append(s.speculative, strings.Contains(string(body), `"speculative":true`))
		}
		data(fmt.Sprintf(`{"type":"configuration-versions","id":"cv","attributes":{"status":"uploaded","upload-url":"http://%s/upload"}}`, r.Host))
	case "runs", "run-1":
		body, _ := io.ReadAll(r.Body)
		s.received += string(body)
		data(`{"type":"runs","id":"run-1","attributes":{"status":"planned_and_finished","actions":{},"permissions":{}},
			"relationships":{"plan":{"data":{"type":"plans","id":"plan"}},"workspace":{"data":{"type":"workspaces","id":"ws"}}}},
			"included":[` + plan + "," + workspace + "]")
	case "plan":
		data(plan)
	case "run-events", "current-state-version-outputs", "vars", "all-vars":
		data("[]")
	default:
		http.NotFound(w, r)
	}
}

func (s *hcpServer) readUpload(body io.Reader) {
	unzipped, err := gzip.NewReader(body)
	if err != nil {
		return
	}
	files := tar.NewReader(unzipped)
	for h, err := files.Next(); err == nil; h, err = files.Next() {
		if strings.HasSuffix(h.Name, ".auto.tfvars.json") {
			content, _ := io.ReadAll(files)
			s.received += string(content)
		}
	}
}

// newRemoteUnit returns a Unit whose workspace is on a server, and its driver. block is "cloud" or the backend.
func newRemoteUnit(t *testing.T, api *hcpServer, block string) (*fixture, *terraform.Driver, driver.Unit) {
	t.Helper()
	server := httptest.NewServer(api)
	t.Cleanup(server.Close)
	host := strings.Replace(server.URL, "http://127.0.0.1", "localhost", 1)
	f := newFixture(t, map[string]string{
		"main.tf": fmt.Sprintf("variable \"v\" {}\nterraform {\n%s {\nhostname = %q\norganization = \"acme\"\nworkspaces { name = \"app\" }\n}\n}\n", block, host),
		"../tfrc": fmt.Sprintf("host %q {\nservices = { \"tfe.v2\" = %q, \"tfe.v2.1\" = %[2]q }\n}\ncredentials %[1]q { token = \"test\" }\n", host, server.URL+"/api/v2/"),
	})
	d := newDriver(t, func(o *terraform.Options) {
		o.Tool, o.Env = hosttest.Tool(t, "terraform"), append(o.Env, "TF_CLI_CONFIG_FILE="+filepath.Join(f.unit.Checkout.Dir, "tfrc"))
	})
	return f, d, f.with("{backend: {}, variables: {v: from-the-unit}, observeOutputs: []}")
}

const remotePlanLog = `Terraform will perform the following actions:

  # terraform_data.db["a b"] must be replaced
-/+ resource "terraform_data" "db" {
      # (1 unchanged attribute hidden)
    }

  # terraform_data.old will be destroyed
  # (because terraform_data.old is not in configuration)
  - resource "terraform_data" "old" {}

Plan: 1 to add, 0 to change, 2 to destroy.

Changes to Outputs:
  ~ id = "1" -> (known after apply)
`

func TestRemoteRuns(t *testing.T) {
	t.Parallel()
	changes := driver.Changes{Replace: 1, Destroy: 1, Outputs: 1, OutputNames: []string{"id"}, UnknownOutputs: []string{"id"}, Resources: []driver.ResourceChange{
		{Address: "terraform_data.old", Action: "destroy"}, {Address: `terraform_data.db["a b"]`, Action: "replace"}}}
	for name, test := range map[string]struct {
		block, log  string
		apply       bool
		want        driver.Changes
		speculative []bool
	}{
		"cloud plans speculatively":          {"cloud", remotePlanLog, false, changes, []bool{true}},
		"cloud does not apply an empty plan": {"cloud", "No changes.\n", true, driver.Changes{}, []bool{false}},
		"remote plans and then applies":      {`backend "remote"`, remotePlanLog, true, changes, []bool{true, false}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			api := &hcpServer{planLog: test.log}
			_, d, u := newRemoteUnit(t, api, test.block)
			var got driver.Changes
			if test.apply {
				got = mustReconcile(t, d, u).Changes
			} else {
				plan, err := d.Plan(t.Context(), u)
				if err != nil {
					t.Fatal(err)
				}
				got = plan.Changes
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("changes (-want +got):\n%s", diff)
			}
			api.mu.Lock()
			defer api.mu.Unlock()
			if diff := cmp.Diff(test.speculative, api.speculative); diff != "" {
				t.Errorf("speculative runs (-want +got):\n%s", diff)
			}
			if !strings.Contains(api.received, "from-the-unit") {
				t.Error("the variable did not reach the run")
			}
		})
	}
}

// A remote run has no JSON plan, and its apply prints the plan once more.
func TestRemoteRunThatLacksASecretHidesOldValues(t *testing.T) {
	t.Parallel()
	f, d, u := newRemoteUnit(t, &hcpServer{planLog: remotePlanLog + `  ~ key = "live-key" -> "new"` + "\n"}, `backend "remote"`)
	u.Previous.Secrets.Counts = map[string]int64{"key": 1}
	result := mustReconcile(t, d, u)
	shown := result.Text + f.Log.String()
	if strings.Count(shown, `key = "***" -> "new"`) != 3 || strings.Contains(shown, "live-key") {
		t.Errorf("want only the new value in the text, and in the log of the plan and the apply:\n%s", shown)
	}
}
