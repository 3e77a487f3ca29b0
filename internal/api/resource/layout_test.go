package resource

import "testing"

func TestFilesOfADesiredBranch(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]bool{
		"units/web.yaml":                     false,
		"units/shop/web.json":                false,
		"units/README.md":                    true,
		"units/Not A Name.yaml":              true,
		"stacks/shop.yaml":                   false,
		"stack-templates/shop.yaml":          false,
		"materialized/web/deployment.yaml":   false,
		".gitopsctr/transition-blocks.json":  false,
		"promotion.yml":                      false,
		"environment.json":                   false,
		"docs/promotion.yaml":                true,
		".github/workflows/check.yml":        true,
		"README.md":                          true,
		"CODEOWNERS":                         true,
		".gitopsctr-notes/why.md":            true,
		"environment.yaml.orig":              true,
		"deployment/environments/dev/a.yaml": true,
	} {
		if got := IsForeign(file); got != want {
			t.Errorf("IsForeign(%q): want %v, got %v", file, want, got)
		}
	}
}

func TestWhatAFileTellsOfItsBranch(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		role Role
		file string
		want Mark
	}{
		{DesiredRole, "units/web.yaml", MaybeOurs},
		{DesiredRole, "environment.yml", MaybeOurs},
		{DesiredRole, "stacks/prod/main.tf", NoMark},
		{DesiredRole, ".gitopsctr/incarnations/resources/unit.gitopsctr.io/v1/Terraform/web/u-1.json", Ours},
		{DesiredRole, ".gitopsctr/effect-leases/.store", NoMark},
		{ObservedRole, "units/web.yaml", MaybeOurs},
		{ObservedRole, ".gitopsctr/teardowns/units/web/u-1.1.json", Ours},
		{ObservedRole, "promotion.yaml", NoMark},
		{LeaseRole, ".gitopsctr/effect-leases/.store", Ours},
		{LeaseRole, "units/web.yaml", NoMark},
	} {
		if got := MarkOf(c.role, c.file); got != c.want {
			t.Errorf("MarkOf(%s, %q): want %v, got %v", c.role, c.file, c.want, got)
		}
	}
}
