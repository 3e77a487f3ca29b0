package config

import (
	"testing"
	"testing/fstest"
)

func TestModuleLooksUp(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]bool{
		`resource "aws_subnet" "a" {}`:                               false,
		`data "terraform_remote_state" "a" {}`:                       false,
		`data "aws_caller_identity" "a" {}`:                          false,
		`data "aws_subnets" "a" {}`:                                  true,
		`data "tfe_outputs" "a" {}`:                                  true,
		`locals { a = file("a.json") }`:                              false,
		`locals { a = templatefile("${path.module}/${var.a}", {}) }`: false,
		`locals { a = file("/srv/a.json") }`:                         true,
		`locals { a = file(var.a) }`:                                 true,
		`locals { a = fileset("${var.a}/b", "*") }`:                  true,
		`ephemeral "aws_ssm_parameter" "a" {}`:                       true,
		"check \"c\" {\ndata \"http\" \"a\" {}\n}":                   false, // its failure is only a warning
	} {
		if got := ReadModule(fstest.MapFS{"main.tf": {Data: []byte(source)}}, ".", false).LooksUp; got != want {
			t.Errorf("%s: want %t, got %t", source, want, got)
		}
	}
}
