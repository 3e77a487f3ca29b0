package adopt

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// repository has one unit of Terragrunt, live/dev/app, which reads from live/dev/db and live/prod/dns. Its dependencies and inputs stand in a
// file that it includes.
func repository(rendered, inputs string) tree {
	return treeOf(map[string]string{
		"common/app.hcl":                          "inputs = " + inputs,
		"live/dev/app/terragrunt.hcl":             "",
		"live/dev/app/terragrunt.rendered.json":   rendered,
		"live/dev/db/terragrunt.hcl":              "",
		"live/dev/db/terragrunt.rendered.json":    `{"terraform": {"source": "../../../modules//db"}}`,
		"live/prod/dns/terragrunt.hcl":            "",
		"live/prod/dns/terragrunt.rendered.json":  `{"terraform": {"source": "../../../modules//db"}}`,
		"modules/app/main.tf":                     "terraform {\n  backend \"s3\" {}\n}\nvariable \"in\" {}\n",
		"modules/db/main.tf":                      "output \"url\" { value = \"\" }\noutput \"password\" {\n  value     = \"\"\n  sensitive = true\n}\n",
		"live/prod/terragrunt.hcl":                "", // for those below it
		".terragrunt-cache/x/live/terragrunt.hcl": "",
	})
}

const dependencies = `"dependency": {
	"db": {"metadata": {"found_in_file": "/ci/clone/common/app.hcl"}, "value": {"config_path": "/ci/clone/live/dev/app/../db"}},
	"dns": {"metadata": {"found_in_file": "/ci/clone/common/app.hcl"}, "value": {"config_path": "../../prod/dns/terragrunt.hcl"}}}`

// TestInputsOfTerragrunt looks at what becomes of an input, by the expression that it comes of. Terragrunt says that its value is "now".
func TestInputsOfTerragrunt(t *testing.T) {
	t.Parallel()
	for expression, want := range map[string]string{
		`"now"`:                                  `"now"`,
		`local.now`:                              `"now"`,
		`dependency.db.outputs.url`:              `{"fromReceipt":{"pointer":"/outputs/url","unit":"db"}}`,
		`(dependency.db.outputs.url)`:            `{"fromReceipt":{"pointer":"/outputs/url","unit":"db"}}`,
		`"${dependency.db.outputs.url}"`:         `{"fromReceipt":{"pointer":"/outputs/url","unit":"db"}}`,
		`dependency.db.outputs["url"].hosts[0]`:  `{"fromReceipt":{"pointer":"/outputs/url/hosts/0","unit":"db"}}`,
		`dependency.db.outputs.password`:         `secret`,
		`dependency.db.outputs.gone`:             `"now", of dependency.db.outputs.gone`,
		`"at ${dependency.db.outputs.password}"`: `secret`,
		`dependency.db.outputs`:                  `secret`,
		`dependency.dns.outputs.url`:             `"now", of dependency.dns.outputs.url`,
		`"at ${dependency.db.outputs.url}"`:      `"now", of dependency.db.outputs.url`,
		`upper(dependency.db.outputs.url)`:       `"now", of dependency.db.outputs.url`,
	} {
		t.Run(expression, func(t *testing.T) {
			t.Parallel()
			tree := repository(`{`+dependencies+`, "inputs": {
				"in": {"metadata": {"found_in_file": "/ci/clone/common/app.hcl"}, "value": "now"},
				"undeclared": {"metadata": {"found_in_file": "/ci/clone/root.hcl"}, "value": 1}},
				"terraform": {"metadata": null, "value": {"source": "/ci/clone/modules//app?x=y"}}}`, `merge({ in = 1 }, { in = `+expression+` })`)
			p, err := Look(tree, "infra", "production")
			if err != nil {
				t.Fatal(err)
			}
			u := p.Units[0]
			if u.Name != "app" || u.Environment != "dev" || u.SourcePath != "modules/app" || len(u.Variables) != 1 {
				t.Fatalf("the Unit is %+v", u)
			}
			got := shown(u.Variables[0])
			for _, note := range p.Notes {
				if after, found := strings.CutPrefix(note, "live/dev/app: the input in comes of "); found {
					of, _, _ := strings.Cut(after, ",")
					got += ", of " + of
				}
			}
			if got != want {
				t.Errorf("want %s, got %s", want, got)
			}
			if isReference := strings.HasPrefix(want, "{"); isReference != slices.Contains(p.Units[1].Outputs, "url") {
				t.Errorf("db observes %v", p.Units[1].Outputs)
			}
		})
	}
}

func shown(v scaffold.Variable) string {
	switch {
	case v.Secret:
		return "secret"
	}
	return string(document.CanonicalJSON(v.Value))
}

// TestTypesOfInputs: Terragrunt passes inputs as variables of the environment. Without a type, true is a text there, and true in a document is not.
func TestTypesOfInputs(t *testing.T) {
	t.Parallel()
	tree := repository(`{"terraform": {"source": "."}, "inputs": {"typed": true, "untyped": true, "version": 1.5, "list": [1], "none": null,
		"db_password": "hunter22", "url": "https://ada:hunter22@example.test", "kms_key_id": "abcdefgh", "options": {"api_token": "hunter22"}}}`, "{}")
	tree.MapFS["live/dev/app/main.tf"] = &fstest.MapFile{Data: []byte("variable \"typed\" { type = bool }\nvariable \"untyped\" {}\nvariable \"version\" {}\nvariable \"list\" {}\nvariable \"none\" {}\n" +
		"variable \"db_password\" {}\nvariable \"url\" {}\nvariable \"kms_key_id\" {}\nvariable \"options\" {}\n")}
	p, err := Look(tree, "infra", "production")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, v := range p.Units[0].Variables {
		got = append(got, v.Name+" "+shown(v))
	}
	if want := []string{`typed true`, `untyped "true"`, `version "1.5"`, `list [1]`, `none null`, `db_password secret`, `url secret`, `kms_key_id "abcdefgh"`, `options secret`}; !slices.Equal(got, want) {
		t.Errorf("want %v, got %v", want, got)
	}
}

func TestRemoteStateOfTerragrunt(t *testing.T) {
	t.Parallel()
	tree := repository(`{"terraform": {"source": "../../../modules//app"}, "remote_state": {"backend": "s3", "config": {
		"bucket": "states", "key": "live/dev/app/terraform.tfstate", "encrypt": true, "profile": null, "skip_bucket_versioning": true,
		"s3_bucket_tags": {"team": "x"}, "secret_key": "abcdefgh", "assume_role": {"role_arn": "arn:aws:iam::1:role/x"}}}}`, "{}")
	p, err := Look(tree, "infra", "production")
	if err != nil {
		t.Fatal(err)
	}
	if note := "live/dev/app: the backend's secret_key looks like a secret, and documents are in Git: give it to the job, as the variable that the backend knows"; !slices.Contains(p.Notes, note) {
		t.Errorf("the notes are %s", strings.Join(p.Notes, "\n"))
	}
	want := `{"assume_role":"{\"role_arn\":\"arn:aws:iam::1:role/x\"}","bucket":"states","encrypt":true,"key":"live/dev/app/terraform.tfstate"}`
	if got := string(document.CanonicalJSON(p.Units[0].Backend)); got != want {
		t.Errorf("want %s, got %s", want, got)
	}
}

// TestLeftToTerragrunt tells people what only Terragrunt does.
func TestLeftToTerragrunt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ rendered, note string }{
		"a module from elsewhere": {`{"terraform": {"source": "git::https://example.com/modules.git//app?ref=v1"}}`,
			"live/dev/app: its module is git::https://example.com/modules.git//app?ref=v1, and a Unit has its files in this repository: copy the module, name the copy in terraform.source, and render and init again"},
		"a module above the repository": {`{"terraform": {"source": "../../../../modules//app"}}`,
			"live/dev/app: its module is ../../../../modules//app, and a Unit has its files in this repository: copy the module, name the copy in terraform.source, and render and init again"},
		"a module that is not there": {`{"terraform": {"source": "../../../modules//gone"}}`,
			"live/dev/app: its module modules/gone cannot be read as Terraform; run terraform validate there, and init again"},
		"half a file": {`{"terraform": `,
			"live/dev/app: Terragrunt knows the inputs and the state, so there is no Unit yet: run terragrunt render --all --json --with-metadata --write, and init again"},
		"hooks": {`{"terraform": {"source": "../../../modules//app", "before_hook": {"lint": {}}}}`,
			`live/dev/app: gitopsctr does not do what before_hook "lint" says; values belong into the Units, commands into steps of the job`},
		"a backend": {`{"terraform": {"source": "../../../modules//db"}, "remote_state": {"backend": "gcs", "config": {"prefix": "x"}}}`,
			`modules/db: Terragrunt generates the backend block; write terraform { backend "gcs" {} } into a file there, the settings are in the Units`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, err := Look(repository(c.rendered, "{}"), "infra", "production")
			if err != nil {
				t.Fatal(err)
			}
			if !slices.Contains(p.Notes, c.note) {
				t.Errorf("the notes are %s", strings.Join(p.Notes, "\n"))
			}
		})
	}
}

// TestInputsThatChangedSinceTheyWereRendered has values of another shape than their expressions.
func TestInputsThatChangedSinceTheyWereRendered(t *testing.T) {
	t.Parallel()
	tree := repository(`{"terraform": {"source": "."}, "inputs": {"longer": [1, 2, 3], "map": {"a": 1}, "list": [1], "text": "x"}}`, "{}")
	tree.MapFS["live/dev/app/main.tf"] = &fstest.MapFile{Data: []byte(
		"variable \"longer\" {}\nvariable \"map\" {}\nvariable \"list\" {}\nvariable \"text\" {}\n")}
	tree.MapFS["live/dev/app/terragrunt.hcl"] = &fstest.MapFile{Data: []byte(
		"inputs = {\n  longer = [1]\n  map = [1]\n  list = { a = 1 }\n  text = [1]\n  (true ? null : \"x\") = 1\n}\n")}
	p, err := Look(tree, "infra", "production")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, v := range p.Units[0].Variables {
		got = append(got, v.Name+" "+shown(v))
	}
	if want := []string{"longer [1,2,3]", `map {"a":1}`, "list [1]", `text "x"`}; !slices.Equal(got, want) {
		t.Errorf("want %v, got %v", want, got)
	}
}
