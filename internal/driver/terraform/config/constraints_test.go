package config_test

import (
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

func TestConstraints(t *testing.T) {
	t.Parallel()
	tree := fstest.MapFS{
		"main.tf": {Data: []byte(`module "git" { source = "git::https://git.test/m?ref=main" }
module "range" { version = "~> 5.0" }
module "number" { version = 5 }
module "local" { version = local.pin }
module "kept" { version = "1.0.0" }
module "replaced" { version = "1.0.0" }`)},
		"a_override.tf": {Data: []byte("module \"replaced\" { version = \"2.0.0\" }\nmodule \"kept\" { size = 1 }")},
		"more.tf.json":  {Data: []byte(`{"module": {"json": {"version": ">= 1"}, "template": {"version": "${var.pin}"}}}`)},
	}
	want := map[string]string{"git": "", "range": "~> 5.0", "number": "5", "local": config.ComputedConstraint, "kept": "1.0.0", "replaced": "2.0.0",
		"json": ">= 1", "template": config.ComputedConstraint}
	if diff := cmp.Diff(want, config.Constraints(tree, true)); diff != "" {
		t.Errorf("constraints (-want +got):\n%s", diff)
	}
}
