package config_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

func TestSourceAddress(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ source, download, atCommit, public string }{
		{"git::https://git.test/m.git", "git::https://git.test/m.git", "git::https://git.test/m.git?ref=abc", "git::https://git.test/m.git"},
		{"git::https://u:token@git.test/m//a/b?depth=1&ref=main", "git::https://u:token@git.test/m?depth=1&ref=main",
			"git::https://u:token@git.test/m//a/b?ref=abc", "git::https://git.test/m//a/b?ref=main"},
		{"git@git.test:acme/m.git//a?sshkey=key&ref=v1", "git@git.test:acme/m.git?sshkey=key&ref=v1",
			"git@git.test:acme/m.git//a?sshkey=key&ref=abc", "git@git.test:acme/m.git//a?ref=v1"},
		{"oci://images.test/m?tag=1", "oci://images.test/m?tag=1", "oci://images.test/m?tag=1&ref=abc", "oci://images.test/m?tag=1"},
		{"oci://images.test/m?digest=d", "oci://images.test/m?digest=d", "oci://images.test/m?digest=d&ref=abc", "oci://images.test/m?digest=d"},
		{"git::file:///srv/m//a", "git::file:///srv/m", "git::file:///srv/m//a?ref=abc", "git::file:///srv/m//a"},
		{"https://files.test/m.zip?version=2&signature=a//b", "https://files.test/m.zip?version=2&signature=a//b",
			"https://files.test/m.zip?version=2&signature=a//b&ref=abc", "https://files.test/m.zip?version=2"},
	} {
		a := config.ParseSourceAddress(tt.source)
		want := [...]string{tt.source, tt.download, tt.atCommit, tt.public}
		if got := [...]string{a.String(), a.Download().String(), a.At("abc").String(), a.WithoutCredentials().String()}; want != got {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

func TestSourceThatFollowsABranch(t *testing.T) {
	t.Parallel()
	for source, want := range map[string]bool{
		"git::https://git.test/m//a?depth=1&ref=main": true, "git@git.test:acme/m.git": true, "github.com/acme/m//a?ref=release-1.2": true,
		"git::https://git.test/m?ref=v1.2.0": false, "git::https://git.test/m?ref=5227213682e0": false, "tfr://modules.test/acme/m/aws": false,
	} {
		if got := config.ParseSourceAddress(source).FollowsBranch(); got != want {
			t.Errorf("%s: want %t, got %t", source, want, got)
		}
	}
}
