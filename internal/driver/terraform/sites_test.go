package terraform_test

import (
	"cmp"
	"fmt"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

type unlinkedTree struct{ fstest.MapFS }

func (unlinkedTree) ID(string) string { return "" }

func (t unlinkedTree) Real(name string) (string, bool) {
	_, err := fs.Stat(t, name)
	return name, err == nil
}

func TestSiteOfAChange(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"app/main.tf": `module "db" {|source = "../db"|size = 1|}|module "vpc" {|source = "acme/vpc/aws"|version = "1.0"|}|` +
			`module "json" { source = "../json" }|# end`,
		"db/main.tf":        `resource "x" "db" {|tags = "v1" # old|engine = "v1"|dynamic "disk" {|for_each = ["v1"]|}|script = <<E|# step|E|}`,
		"db/override.tf":    `resource "x" "db" {|zone = "east"|}`,
		"json/main.tf.json": `{"resource": {"x": {"y": {}}}}`,
	}
	tree := func(edits ...string) driver.Tree {
		edited := fstest.MapFS{}
		for name, text := range files {
			edited[name] = &fstest.MapFile{Data: []byte(strings.ReplaceAll(strings.NewReplacer(edits...).Replace(text), "|", "\n"))}
		}
		return unlinkedTree{edited}
	}
	for name, c := range map[string]struct {
		edits                             []string
		address, forcedBy, settings, want string
	}{
		"the first edit":        {edits: []string{"v1", "v2"}, want: "&{db/main.tf 1 2}"},
		"the forcing attribute": {edits: []string{"v1", "v2"}, forcedBy: "arn, engine", want: "&{db/main.tf 1 3}"},
		"a dynamic block":       {edits: []string{"v1", "v2"}, forcedBy: "disk", want: "&{db/main.tf 1 5}"},
		"a removed attribute":   {edits: []string{`engine = "v1"|`, ""}, forcedBy: "engine", want: "&{db/main.tf 1 3}"},
		"a heredoc":             {edits: []string{"# step", "# other"}, want: "&{db/main.tf 1 8}"},
		"an override":           {edits: []string{"east", "west"}, want: "&{db/override.tf 1 2}"},
		"comments and layout":   {edits: []string{"# old", "# new||/* more */", " = ", "   = "}, want: "&{db/main.tf 1 0}"},
		"the call":              {edits: []string{"size = 1", "size = 2"}, want: "&{app/main.tf 1 3}"},
		"both":                  {edits: []string{"size = 1", "size = 2", "v1", "v2"}, want: "&{db/main.tf 1 2}"},
		"a new call":            {edits: []string{"# end", `module "new" { source = "../db" }`}, address: "module.new.x.db", want: "&{app/main.tf 10 10}"},
		"instances":             {address: `module.db["a.b ]"].x.db[0] (deposed 1a)`, want: "&{db/main.tf 1 0}"},
		"a downloaded module":   {edits: []string{"1.0", "2.0"}, address: "module.vpc.module.db.x.db", want: "&{app/main.tf 5 7}"},
		"a module in JSON":      {address: "module.json.x.y", want: "&{app/main.tf 9 0}"},
		"a removed block":       {edits: []string{"size = 1", "size = 2"}, address: "module.db.x.gone", want: "&{ 0 0}"},
		"Terragrunt":            {settings: "terragrunt: {}", want: "<nil>"},
	} {
		spec, err := document.Decode("spec.yaml", []byte("{source: {path: app}, terraform: {"+c.settings+"}}"))
		if err != nil {
			t.Fatal(err)
		}
		find := terraform.New(terraform.Options{}).Sites(tree(), tree(c.edits...))
		if got := fmt.Sprint(find(spec, driver.ResourceChange{Address: cmp.Or(c.address, "module.db.x.db"), ForcedBy: c.forcedBy})); got != c.want {
			t.Errorf("%s: want %s, got %s", name, c.want, got)
		}
	}
}
