package picks

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// file returns the text whose lines are separated by "|".
func file(lines string) string { return strings.ReplaceAll(lines, "|", "\n") + "\n" }

func TestPatch(t *testing.T) {
	t.Parallel()
	const conflict = "conflict"
	for _, c := range []struct{ name, current, before, after, want string }{
		{"next to an omitted line", "a = 1", "a = 1|q = 1", "a = 2|q = 1", "a = 2"},
		{"after an omitted line", "a = 1", "a = 1|q = 1", "a = 1|q = 1|b = 1", "a = 1|b = 1"},
		{"before an omitted line", "a = 1", "q = 1|a = 1", "b = 1|q = 1|a = 1", "b = 1|a = 1"},
		{"around an omitted line", "a = 1|b = 1", "a = 1|q = 1|b = 1", "a = 2|q = 1", "a = 2"},
		{"a realigned line", "a = 1", "a     = 1|queue = 1", "a     = 2|queue = 1", "a     = 2"},
		{"a change that a hotfix has made", "a = 2|b = 1", "a = 1|q = 1", "a = 2|q = 1|b = 1", "a = 2|b = 1"},
		{"the removal of an omitted line", "a = 1|b = 1", "a = 1|q = 1|b = 1|r = 1", "a = 1|b = 1|r = 1", "a = 1|b = 1"},
		{"an equal line in another block", "q:|  size: 1", "a:|  size: 1|q:|  size: 1", "a:|  size: 1|q:|  size: 2", "q:|  size: 2"},
		{"after an omitted block", "a = {|  x = 1|}", "a = {|  x = 1|}|q = {|  x = 1|}", "a = {|  x = 1|}|q = {|  x = 1|}|b = 1", "a = {|  x = 1|}|b = 1"},
		{"a changed omitted line", "a = 1", "a = 1|q = 1", "a = 1|q = 2", conflict},
		{"a line of an omitted block", "a:|  size: 1", "a:|  size: 1|q:|  size: 1", "a:|  size: 1|q:|  size: 2", conflict},
		{"a new line in an omitted block", "a:|  x: 1", "a:|  x: 1|q:|  x: 1", "a:|  x: 1|q:|  x: 1|  y: 1", conflict},
		{"a new item of an omitted list", "a:|- x", "a:|- x|q:|- x", "a:|- x|q:|- x|- y", conflict},
		{"another value", "a = 9", "a = 1", "a = 2", conflict},
		{"the removal of another value", "a = 9|b = 1", "a = 1|b = 1", "b = 1", conflict},
		{"a moved omitted line", "a = 1|b = 1", "a = 1|b = 1|q = 1", "q = 1|a = 1|b = 1", conflict},
		{"a moved and changed omitted line", "a = 1|b = 1", "a = 1|b = 1|q = 1", "q = 2|a = 1|b = 1", conflict},
		{"a moved omitted item", "a:|- x|- y", "a:|- x|- y|- q", "a:|- q|- x|- y", conflict},
		{"a moved line", "a = 1|b = 1|c = 1", "a = 1|q = 1|b = 1|c = 1", "c = 2|a = 1|q = 1|b = 1", "c = 2|a = 1|b = 1"},
		{"a name that is set already", "a: 1|b: 9", "a: 1|q: 1", "b: 2|a: 1|q: 1", conflict},
		{"a line of an omitted object", "l = [|  {|    size = 1|    name = a|  },|]",
			"l = [|  {|    size = 1|    name = q|  },|  {|    size = 1|    name = a|  },|]",
			"l = [|  {|    size = 2|    name = q|  },|  {|    size = 1|    name = a|  },|]", conflict},
		{"a new line in an omitted item that starts like another", "l:|- kind: x|  name: a", "l:|- kind: x|  name: q|- kind: x|  name: a",
			"l:|- kind: x|  name: q|  public: true|- kind: x|  name: a", conflict},
		{"a line of a list that lacks nothing", "l:|- kind: x|  size: 1|- kind: x|  size: 1", "q: 1|l:|- kind: x|  size: 1|- kind: x|  size: 1",
			"q: 1|l:|- kind: x|  size: 1|- kind: x|  size: 2", "l:|- kind: x|  size: 1|- kind: x|  size: 2"},
		{"a new line in an omitted heredoc", "a = 1", "a = 1|q = <<EOT|x=1|EOT", "a = 1|q = <<EOT|x=1|y=1|EOT", conflict},
		{"a new comment in an omitted heredoc", "a = 1", "a = 1|q = <<EOT|x=1|EOT", "a = 1|q = <<EOT|#!/bin/sh|x=1|EOT", conflict},
		{"in and after a heredoc", "a = <<EOT|x|EOT", "a = <<EOT|x|EOT|q = <<EOT|x|EOT", "a = <<EOT|y|EOT|q = <<EOT|x|EOT|b = 1", "a = <<EOT|y|EOT|b = 1"},
		{"carriage returns", "a = 1", "a = 1\r|q = 1", "a = 2\r|q = 1", "a = 2\r"},
		{"JSON next to an omitted line", `{|  "a": 1|}`, `{|  "q": 1,|  "a": 1|}`, `{|  "q": 1,|  "a": 1,|  "b": 1|}`, `{|  "a": 1,|  "b": 1|}`},
		{"JSON before an omitted last line", `{|  "a": 1|}`, `{|  "a": 1,|  "q": 1|}`, `{|  "a": 2,|  "q": 1|}`, `{|  "a": 2|}`},
		{"a new last line of JSON", `{|  "a": 1|}`, `{|  "a": 1,|  "q": 1|}`, `{|  "a": 1,|  "q": 1,|  "b": 1|}`, `{|  "a": 1,|  "b": 1|}`},
		{"a new line of JSON before an omitted last one", `{|  "a": 1|}`, `{|  "a": 1,|  "q": 1|}`, `{|  "a": 1,|  "b": 1,|  "q": 1|}`, `{|  "a": 1,|  "b": 1|}`},
	} {
		got, applies := mergeSettings(file(c.current), file(c.before), file(c.after))
		if !applies {
			got = file(conflict)
		}
		if got != file(c.want) {
			t.Errorf("%s: want %q, got %q", c.name, file(c.want), got)
		}
	}
}

func TestUseOfANewPartOfAModule(t *testing.T) {
	t.Parallel()
	const before = `module "m" {|  size = 1|}`
	drivers := driver.NewRegistry(&terraform.Driver{})
	declared, _ := newParts(drivers, "m/main.tf", file(`variable "size" {}`), file(`variable "size" { default = 1 }|variable "q" {}|output "url" {}`))
	for _, c := range []struct{ name, path, after, want string }{
		{"a new argument", "main.tf", `module "m" {|  size = 1|  q    = 1|}`, "variable q"},
		{"a new output", "main.tf", before + `|locals { a = module.m[0].url }`, "output url"},
		{"a released argument", "main.tf", before + `|module "n" {|  size = 2|}`, ""},
		{"a field of an argument", "main.tf", `module "m" {|  size = {|    q = 1|  }|}`, ""},
		{"an argument of a resource", "main.tf", before + `|resource "a" "b" {|  q = 1|}`, ""},
		{"a var file", "prod.tfvars", `module "m" {|  q = 1|}`, ""},
	} {
		_, used := newParts(drivers, c.path, file(before), file(c.after))
		got := slices.DeleteFunc(used, func(part string) bool { return !slices.Contains(declared, part) })
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: want %q, got %q", c.name, c.want, got)
		}
	}
}

func TestKindOfEdit(t *testing.T) {
	t.Parallel()
	const sops = `|sops:|  lastmodified: "TIME"|  mac: ENC[AES256_GCM,data:TIME]`
	early, late := strings.ReplaceAll(sops, "TIME", "1"), strings.ReplaceAll(sops, "TIME", "2")
	for _, c := range []struct {
		name, before, after string
		onlyAdds            bool
		removes             string
	}{
		{"a new variable", "a = 1|# old", "a     = 1||# new|queue = 1", true, ""},
		{"a new secret", "a: ENC[1]" + early, "a: ENC[1]|b: ENC[2]" + late, true, ""},
		{"a rotated secret", "a: ENC[1]" + early, "a: ENC[2]" + late, false, ""},
		{"a new last field of JSON", `{|  "a": 1|}`, `{|  "a": 1,|  "q": 1|}`, true, ""},
		{"a new last line with carriage returns", "a = 1", "a = 1\r|q = 1", true, ""},
		{"a new value", "a = 1", "a = 2", false, ""},
		{"a renamed variable", "a = 1|b = 1", "c = 1|b = 1", false, "a"},
		{"a renamed field of JSON", `{|  "a": 1|}`, `{|  "c": 1|}`, false, "a"},
		{"a variable in a comment", "a = 1", "# a = 1", false, "a"},
		{"a field in another block", "a:|  x: 1", "a:|b:|  x: 1", false, ""},
	} {
		before, after := file(c.before), file(c.after)
		if got := onlyAdds(before, after); got != c.onlyAdds {
			t.Errorf("%s: want onlyAdds %v, got %v", c.name, c.onlyAdds, got)
		}
		if got := removedNames(before, after); !slices.Equal(got, strings.Fields(c.removes)) {
			t.Errorf("%s: want the removed names %q, got %q", c.name, c.removes, got)
		}
	}
}
