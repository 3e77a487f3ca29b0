package notify_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/notify"
)

func TestFindWorkflow(t *testing.T) {
	t.Parallel()
	const manual = "on: workflow_dispatch\n# reapply\n"
	workspace := t.TempDir()
	dir := filepath.Join(workspace, ".github", "workflows")
	mustSucceed(t, os.MkdirAll(dir, 0o755))
	for name, text := range map[string]string{
		"a.yml": "name: Not manual\n# reapply\n",
		"b.yml": "name: Not ours\non: workflow_dispatch\n",
		"c.yml": "name: Operate\n" + manual,
		"d.yml": "name: Generated\n" + manual + "# delete-removed\n",
	} {
		mustSucceed(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	const server = "https://forge.test"
	for name, test := range map[string]struct {
		serverURL, apiURL string
		inStages          bool
		want              string
	}{
		"the first manual workflow":      {server, server, false, "Operate " + server + "/acme/shop/actions/workflows/c.yml"},
		"the generated one for its jobs": {server, server, true, "Generated " + server + "/acme/shop/actions/workflows/d.yml"},
		"on Gitea":                       {server, server + "/api/v1", false, "Operate " + server + "/acme/shop/actions?workflow=c.yml"},
		"without a forge":                {"", "", false, "Operate "},
	} {
		n := notify.Notifier{ServerURL: test.serverURL, APIURL: test.apiURL, Repository: "acme/shop"}
		if found := n.FindWorkflow(workspace, test.inStages); found.Name+" "+found.URL != test.want {
			t.Errorf("%s: want %q, got %+v", name, test.want, found)
		}
	}
}

func TestFindWorkflowThatJobsRefuse(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("../../examples/workflows/gitopsctr.yml")
	mustSucceed(t, err)
	for name, test := range map[string]struct {
		edit              *strings.Replacer
		hasStack, unbound bool
	}{
		"a new workflow":  {strings.NewReplacer(), false, false},
		"the field stack": {strings.NewReplacer(" service:\n", " stack:\n"), true, false},
		"no binding":      {strings.NewReplacer("previewed-effects: ${{ needs.route.outputs.previewed-effects }}", ""), false, true},
	} {
		workspace := t.TempDir()
		dir := filepath.Join(workspace, ".github", "workflows")
		mustSucceed(t, os.MkdirAll(dir, 0o755))
		text := test.edit.Replace(string(data))
		mustSucceed(t, os.WriteFile(filepath.Join(dir, "gitopsctr.yml"), []byte(text), 0o644))
		if got := (notify.Notifier{}).FindWorkflow(workspace, true).Form; got.HasStackField != test.hasStack || got.Unbound != test.unbound {
			t.Errorf("%s: want the field stack %t and unbound %t, got %+v", name, test.hasStack, test.unbound, got)
		}
	}
}
