package adopt

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

type tree struct{ fstest.MapFS }

func (tree) ID(string) string { return "" }

func treeOf(files map[string]string) tree {
	t := tree{fstest.MapFS{}}
	for name, text := range files {
		t.MapFS[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return t
}

// TestSecretsStayOut has a root that needs a password, and one that reads it from the state of the first: neither a value nor an output of that
// kind is for a document.
func TestSecretsStayOut(t *testing.T) {
	t.Parallel()
	p, err := Look(treeOf(map[string]string{
		"db/main.tf": "terraform {\n  backend \"s3\" { key = \"db\" }\n}\nvariable \"password\" { sensitive = true }\n" +
			"output \"password\" {\n  value     = var.password\n  sensitive = true\n}\noutput \"url\" { value = 1 }\n",
		"app/main.tf": "terraform {\n  backend \"s3\" { key = \"app\" }\n}\ndata \"terraform_remote_state\" \"db\" {\n  backend = \"s3\"\n  config = { key = \"db\" }\n}\n" +
			"locals { all = [data.terraform_remote_state.db.outputs.password, data.terraform_remote_state.db.outputs.url] }\n",
	}), "shop", "production")
	if err != nil {
		t.Fatal(err)
	}
	if text := p.Units[0].YAML(); strings.Contains(text, "password") || !strings.Contains(text, "pointer: /outputs/url") {
		t.Errorf("what reads a secret output:\n%s", text)
	}
	text := p.Units[1].YAML()
	if !strings.Contains(text, "# TF_VAR_password") || !strings.Contains(text, "observeOutputs: [url]") || strings.Contains(text, "Write their values here") {
		t.Errorf("what has a secret:\n%s", text)
	}
	if diff := cmp.Diff([]string{"db: the variable password is sensitive or looks so, and documents are in Git: set TF_VAR_password where gitopsctr runs"}, p.Notes); diff != "" {
		t.Errorf("notes (-want +got):\n%s", diff)
	}
}

func TestPlaced(t *testing.T) {
	t.Parallel()
	got := map[string]string{}
	for _, dir := range []string{"live/dev/vpc", "live/vpc", "infra/Prod/eu/vpc", "vpc", ".", "live/dev/.terragrunt-stack/vpc", "dev", "prod/eu/qa/db", "environments/qa/db/qa"} {
		environment, name := placed(dir, "shop", "production")
		got[dir] = environment + "/" + name
	}
	want := map[string]string{
		"live/dev/vpc": "dev/vpc", "live/vpc": "live/vpc", "infra/Prod/eu/vpc": "prod/eu-vpc", "vpc": "production/vpc", ".": "production/shop",
		"live/dev/.terragrunt-stack/vpc": "dev/vpc", "dev": "dev/shop", "prod/eu/qa/db": "prod/eu-qa-db", "environments/qa/db/qa": "qa/db",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
