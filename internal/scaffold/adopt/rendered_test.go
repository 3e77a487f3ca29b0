package adopt

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// terragruntTree has the unit live/dev/app, which reads live/dev/db and live/prod/dns. Its inputs are in an included file.
func terragruntTree(rendered, inputs string) tree {
	state := func(key string) string {
		return `{"remote_state": {"backend": "s3", "config": {"bucket": "b", "key": "` + key + `"}}, `
	}
	if !strings.Contains(rendered, "remote_state") {
		rendered = state("app") + rendered[1:]
	}
	return treeOf(map[string]string{
		"common/app.hcl":                          "inputs = " + inputs,
		"live/dev/app/terragrunt.hcl":             "",
		"live/dev/app/terragrunt.rendered.json":   rendered,
		"live/dev/db/terragrunt.hcl":              "",
		"live/dev/db/terragrunt.rendered.json":    state("db") + `"terraform": {"source": "../../../modules//db"}}`,
		"live/prod/dns/terragrunt.hcl":            "",
		"live/prod/dns/terragrunt.rendered.json":  state("dns") + `"terraform": {"source": "../../../modules//db"}}`,
		"modules/app/main.tf":                     "terraform {\n  backend \"s3\" {}\n}\nvariable \"in\" {}\n",
		"modules/bare/main.tf":                    "",
		"modules/db/backend.tf":                   partial,
		"modules/db/main.tf":                      "output \"url\" { value = \"\" }\noutput \"password\" {\n  value     = \"\"\n  sensitive = true\n}\n",
		"live/prod/terragrunt.hcl":                "", // for those below it
		".terragrunt-cache/x/live/terragrunt.hcl": "",
	})
}

const dependencies = `"dependency": {
	"db": {"metadata": {"found_in_file": "/ci/clone/common/app.hcl"}, "value": {"config_path": "/ci/clone/live/dev/app/../db"}},
	"dns": {"metadata": {"found_in_file": "/ci/clone/common/app.hcl"}, "value": {"config_path": "../../prod/dns/terragrunt.hcl"}}}`

// TestInputsOfTerragrunt checks the conversion of each input expression. Its rendered value is "now".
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
		`dependency.dns.outputs.url`:             `{"fromReceipt":{"environment":"prod","pointer":"/outputs/url","unit":"dns"}}`,
		`"at ${dependency.db.outputs.url}"`:      `"now", of dependency.db.outputs.url`,
		`upper(dependency.db.outputs.url)`:       `"now", of dependency.db.outputs.url`,
	} {
		t.Run(expression, func(t *testing.T) {
			t.Parallel()
			tree := terragruntTree(`{`+dependencies+`, "inputs": {
				"in": {"metadata": {"found_in_file": "/ci/clone/common/app.hcl"}, "value": "now"},
				"undeclared": {"metadata": {"found_in_file": "/ci/clone/root.hcl"}, "value": 1}},
				"terraform": {"metadata": null, "value": {"source": "/ci/clone/modules//app?x=y"}}}`, `merge({ in = 1 }, { in = `+expression+` })`)
			p := propose(t, tree, Answers{})
			u := p.Units[0]
			if u.Name != "app" || u.Environment != "dev" || u.SourcePath != "modules/app" || len(u.Variables) != 1 {
				t.Fatalf("the Unit is %+v", u)
			}
			got := shown(u.Variables[0])
			for _, note := range p.Notes {
				if after, found := strings.CutPrefix(note.String(), "live/dev/app (in from "); found {
					of, _, _ := strings.Cut(after, ")")
					got += ", of " + of
				}
			}
			if got != want {
				t.Errorf("want %s, got %s", want, got)
			}
			producer := p.Units[1]
			if strings.Contains(expression, "dependency.dns") {
				producer = p.Units[len(p.Units)-1]
			}
			if isReference := strings.HasPrefix(want, "{"); isReference != slices.Contains(producer.Outputs, "url") {
				t.Errorf("%s observes %v", producer.Name, producer.Outputs)
			}
		})
	}
}

func shown(v scaffold.Variable) string {
	if v.Secret {
		return "secret"
	}
	return string(document.CanonicalJSON(v.Value))
}

// TestTypesOfInputs: Terragrunt passes inputs as variables of the environment. Without a type, true is a text there, and true in a document is not.
func TestTypesOfInputs(t *testing.T) {
	t.Parallel()
	tree := terragruntTree(`{"terraform": {"source": "."}, "inputs": {"typed": true, "untyped": true, "version": 1.5, "list": [1], "none": null,
		"db_password": "hunter22", "url": "https://ada:hunter22@example.test", "kms_key_id": "abcdefgh", "options": {"api_token": "hunter22"}}}`, "{}")
	tree.MapFS["live/dev/app/main.tf"] = &fstest.MapFile{Data: []byte(partial + "variable \"typed\" { type = bool }\nvariable \"untyped\" {}\nvariable \"version\" {}\nvariable \"list\" {}\nvariable \"none\" {}\n" +
		"variable \"db_password\" {}\nvariable \"url\" {}\nvariable \"kms_key_id\" {}\nvariable \"options\" {}\n")}
	p := propose(t, tree, Answers{})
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
	tree := terragruntTree(`{"terraform": {"source": "../../../modules//app"}, "remote_state": {"backend": "s3", "config": {
		"bucket": "states", "key": "live/dev/app/terraform.tfstate", "encrypt": true, "profile": null, "skip_bucket_versioning": true,
		"s3_bucket_tags": {"team": "x"}, "secret_key": "abcdefgh", "assume_role": {"role_arn": "arn:aws:iam::1:role/x"}}}}`, "{}")
	p := propose(t, tree, Answers{})
	if note := "live/dev/app (secret_key): " + noteSecretSetting; !hasNote(p, note) {
		t.Errorf("the notes are %s", p.Notes)
	}
	want := `{"assume_role":"{\"role_arn\":\"arn:aws:iam::1:role/x\"}","bucket":"states","encrypt":true,"key":"live/dev/app/terraform.tfstate"}`
	if got := string(document.CanonicalJSON(p.Units[0].Backend)); got != want {
		t.Errorf("want %s, got %s", want, got)
	}
}

// Features that only Terragrunt has are reported.
func TestLeftToTerragrunt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ rendered, note string }{
		"a module from elsewhere": {`{"terraform": {"source": "git::https://example.com/modules.git//app?ref=v1"}}`,
			"live/dev/app: " + askExternalModule},
		"a module above the repository": {`{"terraform": {"source": "../../../../modules//app"}}`,
			"live/dev/app: " + askExternalModule},
		"a module that is not there": {`{"terraform": {"source": "../../../modules//gone"}}`,
			"modules/gone: " + askUnreadable},
		"half a file": {`{"terraform": `,
			"live/dev/app: " + askRender},
		"hooks": {`{"terraform": {"source": "../../../modules//app", "before_hook": {"lint": {}}}}`,
			"live/dev/app (before_hook lint): " + noteTerragruntHook},
		"a backend": {`{"terraform": {"source": "../../../modules//bare"}, "remote_state": {"backend": "gcs", "config": {"prefix": "x"}}}`,
			"modules/bare: " + askGeneratedBackend("gcs")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := propose(t, terragruntTree(c.rendered, "{}"), Answers{})
			if !hasNote(p, c.note) {
				t.Errorf("the notes are %s", p.Notes)
			}
		})
	}
}

// TestInputsThatChangedSinceTheyWereRendered has values of another shape than their expressions.
func TestInputsThatChangedSinceTheyWereRendered(t *testing.T) {
	t.Parallel()
	tree := terragruntTree(`{"terraform": {"source": "."}, "inputs": {"longer": [1, 2, 3], "map": {"a": 1}, "list": [1], "text": "x"}}`, "{}")
	tree.MapFS["live/dev/app/main.tf"] = &fstest.MapFile{Data: []byte(
		partial + "variable \"longer\" {}\nvariable \"map\" {}\nvariable \"list\" {}\nvariable \"text\" {}\n")}
	tree.MapFS["live/dev/app/terragrunt.hcl"] = &fstest.MapFile{Data: []byte(
		"inputs = {\n  longer = [1]\n  map = [1]\n  list = { a = 1 }\n  text = [1]\n  (true ? null : \"x\") = 1\n}\n")}
	p := propose(t, tree, Answers{})
	var got []string
	for _, v := range p.Units[0].Variables {
		got = append(got, v.Name+" "+shown(v))
	}
	if want := []string{"longer [1,2,3]", `map {"a":1}`, "list [1]", `text "x"`}; !slices.Equal(got, want) {
		t.Errorf("want %v, got %v", want, got)
	}
}

func TestTerragruntOrder(t *testing.T) {
	t.Parallel()
	for _, order := range []string{dependencies, `"dependencies": {"paths": ["../db"]}`,
		`"dependencies": [{"metadata": {"found_in_file": "/ci/clone/common/app.hcl"}, "value": "../db"}]`} {
		p := propose(t, terragruntTree(`{"terraform": {"source": "../../../modules//app"}, `+order+"}", "{}"), Answers{})
		if got := p.Units[0].DependsOn; !slices.Equal(got, []string{"db"}) {
			t.Errorf("%s: want a dependency on db, got %v", order, got)
		}
	}
}
