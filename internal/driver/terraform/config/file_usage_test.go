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
		absolute     int
	}{
		{`locals { x = fileset("${path.module}/dist", "**") }`, "live/app/dist/**", 0},
		{`locals { x = fileset(var.given, "*.{yaml,yml}") }`, "users/*.{yaml,yml}", 0},
		{`locals { x = fileexists(local.config) }`, "live/app/default/config", 0},
		{`locals { x = fileset("sites/${each.key}/dist", "*") }`, "live/app/sites/*/dist/*", 0},
		{`locals { x = file("${abspath(path.root)}/[a]") }`, `live/app/\[a]`, 0},
		{`locals { x = [file("a/${each.key}"), fileset(local.x, "*"), file("/etc/x"), file("../../../x")] }`, "", 0},
		{`data "archive_file" "z" { source_dir = "build" }`, "live/app/build/**", 0},
		{"module \"m\" {\nsource = \"../../site\"\ndir = \"${path.module}/out\"\n}", "live/app/out/* site/policy", 0},
		{`module "self" { source = "./" }`, "", 0},
		{`locals { x = abspath(path.module) }`, "", 1},
		{`locals { x = "${path.cwd}/x" }`, "", 1},
		{`locals { x = basename(abspath(path.module)) }`, "", 0},
		{`locals { x = file(`, "", 0},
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
		if strings.Join(reads, " ") != tc.reads || len(usage.AbsolutePaths) != tc.absolute {
			t.Errorf("%s: want reads %q and %d absolute paths, got %+v", tc.block, tc.reads, tc.absolute, usage)
		}
	}
}
