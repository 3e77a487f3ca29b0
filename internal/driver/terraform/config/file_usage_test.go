package config

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestFileUsage(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		block, reads string
	}{
		{`locals { x = fileset("${path.module}/dist", "**") }`, "live/app/dist/**"},
		{`locals { x = fileset(var.given, "*.{yaml,yml}") }`, "users/*.{yaml,yml}"},
		{`locals { x = fileexists(local.config) }`, "live/app/default/config"},
		{`locals { x = fileset("sites/${each.key}/dist", "*") }`, "live/app/sites/*/dist/*"},
		{`locals { x = file("${abspath(path.root)}/[a]") }`, `live/app/\[a]`},
		{`locals { x = [file("a/${each.key}"), fileset(local.x, "*"), file("/etc/x"), file("../../../x")] }`, ""},
		{`data "archive_file" "z" { source_dir = "build" }`, "live/app/build/**"},
		{"module \"m\" {\nsource = \"../../site\"\ndir = \"${path.module}/out\"\n}", "live/app/out/* site/policy"},
		{`module "self" { source = "./" }`, ""},
		{`locals { x = file(`, ""},
	} {
		usage := FileUsage(fstest.MapFS{
			"live/app/main.tf": {Data: []byte(tc.block)},
			"live/app/vars.tf": {Data: []byte("variable \"dir\" { default = \"default\" }\nlocals { config = \"${var.dir}/config\" }")},
			"site/main.tf":     {Data: []byte(`locals { x = [fileset(var.dir, "*"), file("${path.module}/policy")] }`)},
		}, "live/app", map[string]string{"given": "../../users"})
		var reads []string
		for _, read := range usage.Reads {
			reads = append(reads, read.Pattern)
		}
		if strings.Join(reads, " ") != tc.reads {
			t.Errorf("%s: want reads %q, got %+v", tc.block, tc.reads, usage)
		}
	}
}
