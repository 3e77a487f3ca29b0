package tgconfig

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

type tree struct{ fstest.MapFS }

func (tree) ID(string) string { return "" }

type files = map[string]string

func readerOf(contents files) *Reader {
	t := tree{fstest.MapFS{}}
	for name, text := range contents {
		t.MapFS[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return NewReader(t, &config.Reader{})
}

// read evaluates live/dev/app, which includes live/root.hcl.
func read(t *testing.T, unit, root string, env map[string]string) *Unit {
	t.Helper()
	u, err := readerOf(files{
		"live/dev/app/terragrunt.hcl": "include \"root\" {\npath = find_in_parent_folders(\"root.hcl\")\nexpose = true\n}\n" + unit,
		"live/dev/app/own.json":       "",
		"live/root.hcl":               root,
		"live/dev/env.hcl":            `locals { data = yamldecode(file("${get_terragrunt_dir()}/env.yaml")) }`,
		"live/dev/env.yaml":           "module: app",
		"live/provider.tf":            "",
		"vars/dev.hcl":                "", "vars/prod.hcl": "", "vars/notes.txt": "", "bin/hook.sh": "", "policies/a.json": "",
		"modules/app/main.tf": `module "m" { source = "../shared" }`, "modules/other/main.tf": "",
		"modules/shared/main.tf": `locals { p = file("${path.module}/../../policies/a.json") }`,
	}).Read("live/dev/app", env)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

func TestFiles(t *testing.T) {
	t.Parallel()
	const (
		module    = "modules/app modules/shared policies/a.json"
		byDefault = `locals { v = read_terragrunt_config("${get_repo_root()}/vars/${get_env("ENV", "dev")}.hcl") }`
	)
	for name, c := range map[string]struct {
		unit, root string
		env        map[string]string
		want       string
	}{
		"a module and what it uses":  {unit: `terraform { source = "../../../modules//app?x=1" }`, want: module},
		"a source in the include":    {root: `terraform { source = "${get_parent_terragrunt_dir()}/../modules/${basename(get_terragrunt_dir())}" }`, want: module},
		"an exposed include":         {unit: `terraform { source = include.root.locals.at }`, root: `locals { at = "${get_path_to_repo_root()}/modules/app" }`, want: module},
		"the unit's source wins":     {unit: `terraform { source = "../../../modules/other" }`, root: `terraform { source = "../../../modules/app" }`, want: "modules/other"},
		"a remote module":            {unit: `terraform { source = "git::https://example.test/m.git//modules/app" }`},
		"a computed module":          {unit: `terraform { source = "../../../modules/${run_cmd("x")}" }`, want: "modules/*"},
		"a file next to the include": {root: `generate "p" { contents = file("./provider.tf") }`, want: "live/provider.tf"},
		"its own file":               {unit: `inputs = { a = file("own.json") }`},
		"an optional file":           {unit: `locals { a = try(file(find_in_parent_folders("gone")), file("../env.yaml")) }`, want: "live/dev/env.yaml"},
		"both branches":              {unit: `locals { a = true ? file("../env.yaml") : file("../../provider.tf") }`, want: "live/dev/env.yaml live/provider.tf"},
		"inside any function":        {unit: `locals { a = later(sops_decrypt_file("../env.yaml")) }`, want: "live/dev/env.yaml"},
		"a variable of the job":      {root: byDefault, want: "vars/*.hcl"},
		"a variable of the Unit":     {root: byDefault, env: map[string]string{"ENV": "prod"}, want: "vars/prod.hcl"},
		"an output in a path":        {unit: `inputs = { a = file("../../../vars/${dependency.a.outputs.b}.hcl") }`, want: "vars/*"},
		"a set of files":             {unit: `locals { a = fileset("${get_repo_root()}/policies", "*.json") }`, want: "policies"},
		"a parent is not an input":   {unit: `inputs = { a = get_repo_root(), b = "../" }`},
		"a cycle":                    {unit: "locals {\na = local.b\nb = [local.a, read_terragrunt_config(\"terragrunt.hcl\")]\n}"},
		"a chain of files": {
			unit: `terraform { source = "../../../modules/${read_terragrunt_config(find_in_parent_folders("env.hcl")).locals.data.module}" }`,
			want: "live/dev/env.hcl live/dev/env.yaml " + module,
		},
		"hooks and arguments": {
			root: "terraform {\nbefore_hook \"h\" { execute = [\"sh\", \"-c\", \"${get_repo_root()}/bin/hook.sh -v\"] }\n" +
				"extra_arguments \"a\" { arguments = [\"-var-file=${get_terragrunt_dir()}/../env.yaml\"] }\n}",
			want: "bin/hook.sh live/dev/env.yaml",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := append(strings.Fields(c.want), "live/root.hcl")
			slices.Sort(want)
			if diff := cmp.Diff(want, read(t, c.unit, c.root, c.env).Files); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestDecrypted(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		unit, root string
		env        map[string]string
		want       string
	}{
		"its own file":        {unit: `inputs = jsondecode(sops_decrypt_file("own.json"))`, want: "live/dev/app/own.json"},
		"in an include":       {root: `locals { a = sops_decrypt_file(find_in_parent_folders("env.yaml")) }`, want: "live/dev/env.yaml"},
		"an optional file":    {unit: `locals { a = try(sops_decrypt_file("gone.yaml"), "") }`},
		"a file that is read": {unit: `locals { a = file("own.json") }`},
		"a variable":          {unit: `locals { a = sops_decrypt_file(get_env("A")) }`, env: map[string]string{"A": "own.json"}, want: "live/dev/app/own.json"},
		"a default":           {unit: `locals { a = sops_decrypt_file("../../../vars/${get_env("ENV", "dev")}.hcl") }`, want: "vars/dev.hcl"},
		"a computed name":     {unit: `locals { a = sops_decrypt_file("../../../vars/${run_cmd("x")}.hcl") }`, want: "vars/dev.hcl vars/prod.hcl"},
	} {
		if got := strings.Join(read(t, c.unit, c.root, c.env).Decrypted, " "); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}

func TestDecryptedOfAGeneratedUnit(t *testing.T) {
	t.Parallel()
	u, err := readerOf(files{
		"dev/" + StackFile:      "unit \"a\" {\nsource = \"../units/a\"\npath = \"a\"\nvalues = yamldecode(sops_decrypt_file(\"stack.yaml\"))\n}",
		"units/a/" + ConfigFile: `inputs = yamldecode(sops_decrypt_file("unit.yaml"))`,
		"dev/stack.yaml":        "", "units/a/unit.yaml": "",
	}).ReadGenerated("dev", "dev/"+StackDir+"/a", nil)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"dev/stack.yaml", "units/a/unit.yaml"}, u.Decrypted); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestDependencies(t *testing.T) {
	t.Parallel()
	u := read(t, `
		dependency "replaced" { config_path = "../db" }
		dependency "computed" { config_path = run_cmd("x") }
		dependency "disabled" {
			config_path = "../off"
			enabled     = get_env("ENV", "dev") == "prod"
		}
		dependencies { paths = ["../cache", "../app"] }`, `
		dependency "replaced" { config_path = "../old" }
		dependency "inherited" { config_path = "${get_repo_root()}/live/shared/dns/terragrunt.hcl" }
		dependencies { paths = [for name in ["iam"] : "../${name}"] }`, nil)
	if diff := cmp.Diff([]string{"live/dev/cache", "live/dev/db", "live/dev/iam", "live/shared/dns"}, u.Dependencies) +
		cmp.Diff([]string{`dependency "computed"`}, u.Unresolved) + cmp.Diff(map[string]string{"ENV": "dev"}, u.Variables); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestBackend(t *testing.T) {
	t.Parallel()
	local := func(file string) string {
		return `remote_state = { backend = "local", config = { path = "` + file + `" } }`
	}
	for root, want := range map[string]string{
		"": "lost",
		local("/states/${path_relative_to_include()}"): "local /states/dev/app",
		local("${get_terragrunt_dir()}/state"):         "lost",
		local("state"):                                 "lost",
		local(`${get_env("STATES")}/a`):                "local ?/a",
		local(`/s/${basename(get_repo_root())}`):       "local /s/?repository",
		"generate \"b\" {\npath = \"b.tf\"\ncontents = <<E\nterraform {\nbackend \"local\" { path = \"/s/${get_aws_account_id()}\" }\n}\nE\n}": "local /s/?",
		`generate "b" { contents = later() }`: "? ",
		`remote_state = later()`:              "? ",
	} {
		got := "lost"
		if u := read(t, "", root, nil); !u.LocalState {
			got = strings.ReplaceAll(u.Backend.Type+" "+u.Backend.Settings["path"], config.Unknown, "?")
		}
		if got != want {
			t.Errorf("%s: want %q, got %q", root, want, got)
		}
	}
}

func TestExcluded(t *testing.T) {
	t.Parallel()
	const exclude = "exclude {\nif = true\nactions = [\"all\"]\n}"
	for _, c := range []struct {
		unit, root string
		want       bool
	}{
		{unit: "skip = true", want: true},
		{root: "skip = true"},
		{root: exclude, want: true},
		{unit: strings.Replace(exclude, "all", "destroy", 1)},
		{unit: strings.Replace(exclude, "true", "later()", 1)},
	} {
		if got := read(t, c.unit, c.root, nil).Excluded; got != c.want {
			t.Errorf("unit %q, root %q: want %t, got %t", c.unit, c.root, c.want, got)
		}
	}
}

func TestDiscover(t *testing.T) {
	t.Parallel()
	const remote = `terraform { source = "tfr:///a/b/c" }`
	units := files{
		"config": remote, "included": `include { path = "../config/terragrunt.hcl" }`, "remote": remote, "module": "", "empty": "",
		"generated": `generate "main" { contents = "" }`, "broken": "terraform {", "template": `inputs = { a = values.a }`,
	}
	repository := files{"module/main.tf": "", "template/main.tf": ""}
	for dir, text := range units {
		repository[dir+"/"+ConfigFile] = text
	}
	d := readerOf(repository).Discover(slices.Sorted(maps.Keys(units)), nil)
	var dirs []string
	for _, u := range d.Units {
		dirs = append(dirs, u.Dir)
	}
	if diff := cmp.Diff([]string{"generated", "included", "module", "remote"}, dirs); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if err := d.Unreadable["broken"]; len(d.Unreadable) != 1 || err == nil || !strings.HasPrefix(err.Error(), "broken/terragrunt.hcl line 1: ") {
		t.Errorf("want the line of the one broken file, got %v", d.Unreadable)
	}
}
