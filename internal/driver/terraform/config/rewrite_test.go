package config

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

func TestProvidersKeepLastValues(t *testing.T) {
	const module = `
variable "id" {
  validation { condition = var.id != "" }
}
provider "kubernetes" { host = data.cluster.main.host }
data "cluster" "main" { name = local.cluster }
locals {
  cluster = lower(var.id)
  name    = "é-${ID}-${var.idle}" # var.id
}
resource "thing" "a" {
  rule { ports = [for p in ID.ports : "${p}${CLUSTER}"] }
}
`
	source := strings.NewReplacer("ID", "var.id", "CLUSTER", "local.cluster").Replace(module)
	want := strings.NewReplacer("ID", "local.gitopsctr_var_id", "CLUSTER", "local.gitopsctr_local_cluster").Replace(module)
	id := PlannedVariable{Variable{Name: "id"}, document.NewString(expression.Placeholder), document.NewString("last")}
	for _, test := range []struct{ file, content, inexact string }{
		{"empty.tf", "", ""},
		{"a.tf.json", `{"locals": {"a": "${var.id}"}}`, "a.tf.json is in JSON syntax, so it is planned with last values"},
		{"eks.tf", "module \"eks\" { id = var.id }\nprovider \"helm\" { host = module.eks.host }",
			"a provider configuration reads module.eks, which is therefore planned with last values"},
	} {
		tree := fstest.MapFS{"main.tf": {Data: []byte(source)}, test.file: {Data: []byte(test.content)}}
		got, err := Rewrite(tree, false, PlannedInputs{Variables: []PlannedVariable{id}, ShowUnknown: true, KeepProviderSources: true})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff([]string{want, test.inexact}, []string{string(got.Files["main.tf"]), got.Inexact}); diff != "" {
			t.Errorf("with %s (-want +got):\n%s", test.file, diff)
		}
		if locals := string(got.Files["gitopsctr_planned.tf"]); !strings.Contains(locals, "lower(local.gitopsctr_var_id)") {
			t.Errorf("with %s, the local value has no unknown copy:\n%s", test.file, locals)
		}
	}
}

func TestOnlyInstancesKeepLastValues(t *testing.T) {
	const module = `
variable "id" {}
locals {
  id    = lower(var.id)
  ids   = [local.id]
  other = ID
}
data "subnets" "all" { vpc = var.id }
resource "thing" "counted" {
  count = length(local.ids)
  vpc   = LOWER
}
resource "thing" "keyed" {
  for_each = merge(var.id, data.subnets.all.ids, thing.server.tags)
  dynamic "rule" { for_each = ID }
}
resource "thing" "server" { vpc = [ID, local.other] }
`
	source := strings.NewReplacer("ID", "var.id", "LOWER", "local.id").Replace(module)
	want := strings.NewReplacer("ID", "local.gitopsctr_var_id", "LOWER", "local.gitopsctr_local_id").Replace(module)
	id := PlannedVariable{Variable{Name: "id"}, document.NewString(expression.Placeholder), document.NewString("last")}
	got, err := Rewrite(fstest.MapFS{"main.tf": {Data: []byte(source)}}, false,
		PlannedInputs{Variables: []PlannedVariable{id}, ShowUnknown: true, KeepProviderSources: true, KeepCounts: true, KeepInstances: true})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, string(got.Files["main.tf"])); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
