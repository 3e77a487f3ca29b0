package config_test

import (
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

func TestComputesSources(t *testing.T) {
	t.Parallel()
	for arguments, want := range map[string]bool{
		`source = "git::https://git.test/m?ref=main"`:       false,
		"source = \"acme/server/aws\"\nsize = var.size":     false,
		`source = "git::https://git.test/m?ref=${var.ref}"`: true,
		"source = \"acme/server/aws\"\nversion = local.pin": true,
	} {
		tree := fstest.MapFS{"main.tf": {Data: []byte("module \"server\" {\n" + arguments + "\n}\n")}}
		if got := config.ComputesSources(tree, true); got != want {
			t.Errorf("%s: want %t, got %t", arguments, want, got)
		}
	}
}
