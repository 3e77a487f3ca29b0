package schemacache

import (
	"path/filepath"
	"testing"
)

func TestInstallTrustsARestoredPackageOnlyAsItWasVerified(t *testing.T) {
	t.Parallel()
	type change func(*root)
	modify := func(r *root) { must(r.changePackage()) }
	overrides := func(r *root) {
		file := filepath.Join(r.t.TempDir(), "rc")
		writeFile(r.t, file, "provider_installation {\n  dev_overrides {}\n}\n")
		r.Env = append(r.Env, "TF_CLI_CONFIG_FILE="+file)
	}
	for name, test := range map[string]struct {
		whileHashing, afterwards change
		rejected, reuses         bool
	}{
		"an unchanged package":        {reuses: true},
		"a rejected package":          {rejected: true},
		"a change during the hashing": {whileHashing: modify},
		"a change after it":           {afterwards: modify},
		"a change during init":        {afterwards: func(r *root) { r.afterInit = r.changePackage }},
		"a new file":                  {afterwards: func(r *root) { writeFile(r.t, filepath.Join(r.mirror, "library"), "") }},
		"another checksum":            {afterwards: func(r *root) { r.lock("1.0.0", "h1:other", "zh:b") }},
		"dev_overrides":               {afterwards: overrides},
		"an old release":              {afterwards: func(r *root) { r.Version = versionOf("1.5.7") }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRoot(t, newMirror(t))
			accepted := r.Restored.Verify(r.lockedProviders()[0], r.mirror, func() string {
				if test.whileHashing != nil {
					test.whileHashing(r)
				}
				if test.rejected {
					return ""
				}
				return "h1:a"
			})
			if test.afterwards != nil {
				test.afterwards(r)
			}
			r.mustInstall(&Cache{})
			if accepted == test.rejected || (r.installs == 0) != test.reuses {
				t.Errorf("want accepted %t and reuse %t, got %t and %d installations", !test.rejected, test.reuses, accepted, r.installs)
			}
		})
	}
}

func TestInstallSharesARestoredPackageWithLaterModules(t *testing.T) {
	t.Parallel()
	cache := &Cache{}
	first := newRoot(t, newMirror(t))
	first.Restored.Verify(first.lockedProviders()[0], first.mirror, func() string { return "h1:a" })
	first.mustInstall(cache)
	second := newRoot(t, first.mirror)
	second.lock("1.0.0", "h1:a")
	second.mustInstall(cache)
	if installs := first.installs + second.installs; installs != 0 {
		t.Errorf("want no installation, got %d", installs)
	}
	second.expect(lockText("1.0.0", "h1:a"), true)
}
