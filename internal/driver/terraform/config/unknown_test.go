package config

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestWithUnknownVariables(t *testing.T) {
	const module = `
variable "id" {
  validation { condition = var.id != "" }
}
provider "kubernetes" { host = local.host }
data "cluster" "main" { name = var.id }
locals {
  host = data.cluster.main.host
  name = "é-${UNKNOWN}-${var.idle}" # var.id
}
resource "thing" "a" {
  count = var.id == "" ? 0 : 1
  rule { ports = [for p in UNKNOWN.ports : "${p}${UNKNOWN}"] }
}
`
	files := map[string][]byte{"main.tf": []byte(strings.ReplaceAll(module, "UNKNOWN", "var.id"))}
	want := strings.ReplaceAll(module, "UNKNOWN", unknownExpression("var.id", [][]string{{}}))
	if diff := cmp.Diff(want, string(WithUnknownVariables(files, [][]string{{"id"}})["main.tf"])); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
