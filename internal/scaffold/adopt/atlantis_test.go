package adopt

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// TestStatesOfWorkspaces looks for the state of the workspace qa, which Atlantis runs beside the default one, in the backends of a root.
func TestStatesOfWorkspaces(t *testing.T) {
	t.Parallel()
	for backend, c := range map[string]struct{ settings, note string }{
		`"s3" { key = "a/b" }`: {settings: `{"key":"env:/qa/a/b"}`},
		"\"s3\" {\n key = \"a\"\n workspace_key_prefix = \"w\"\n}": {settings: `{"key":"w/qa/a"}`},
		`"local" { workspace_dir = "/srv" }`:                       {settings: `{"path":"/srv/qa/terraform.tfstate"}`},
		`"s3" {}`:                                                  {note: `app: Atlantis runs it in the workspace qa, and its backend "s3" has no setting for that: set TF_WORKSPACE=qa in the job that runs this Unit`},
		`"gcs" { prefix = "a" }`:                                   {note: `app: Atlantis runs it in the workspace qa, and its backend "gcs" has no setting for that: set TF_WORKSPACE=qa in the job that runs this Unit`},
	} {
		t.Run(backend, func(t *testing.T) {
			t.Parallel()
			p, err := Look(treeOf(map[string]string{
				"atlantis.yaml":     "version: 3\nprojects:\n  - {dir: ./app, workspace: qa}\n  - {dir: app}\n  - {dir: app, name: again}\n  - {dir: gone, workspace: qa}\n",
				"app/main.tf":       "terraform {\n  backend " + backend + "\n}\nvariable \"sizes\" {}\n",
				"app/env/qa.tfvars": "sizes = [1, \"two\"]\nother = 1\n",
			}), "shop", "production")
			if err != nil {
				t.Fatal(err)
			}
			if len(p.Units) != 2 || p.Units[0].Environment != "production" || p.Units[1].Environment != "qa" || p.Units[1].Name != "app" || p.Units[1].SourcePath != "app" {
				t.Fatalf("the Units are %+v", p.Units)
			}
			if p.Units[0].Backend != nil {
				t.Errorf("the default workspace has %s", document.CanonicalJSON(p.Units[0].Backend))
			}
			if u := p.Units[1]; c.settings != "" && string(document.CanonicalJSON(u.Backend)) != c.settings {
				t.Errorf("want %s, got %s", c.settings, document.CanonicalJSON(u.Backend))
			}
			if u := p.Units[1]; len(u.Variables) != 1 || shown(u.Variables[0]) != `[1,"two"]` {
				t.Errorf("the variables are %+v", u.Variables)
			}
			if c.note != "" && !slices.Contains(p.Notes, c.note) {
				t.Errorf("the notes are %s", strings.Join(p.Notes, "\n"))
			}
		})
	}
}
