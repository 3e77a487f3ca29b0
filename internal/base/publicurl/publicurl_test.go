package publicurl

import (
	"net/url"
	"testing"
)

func TestWithoutLogin(t *testing.T) {
	t.Parallel()
	for repository, want := range map[string]string{
		".":                                    ".",
		"https://user:secret@host.test:8443/p": "https://host.test:8443/p",
		"https://host.test/a@b?q=x@y#z":        "https://host.test/a@b?q=x@y#z",
		"https://token@host.test":              "https://host.test",
		"https://a@b@host.test/p":              "https://host.test/p",
		"git@host.test:team/repository.git":    "host.test:team/repository.git",
		"https://user:se/cret@host.test/p":     "https://host.test/p",
		"https://[::1]:8443/a@b":               "https://[::1]:8443/a@b",
		"user:secret@host":                     "host",
		"ssh://git@host.test/team/repository":  "ssh://host.test/team/repository",
	} {
		if got := WithoutLogin(repository); got != want {
			t.Errorf("%s: want %s, got %s", repository, want, got)
		}
	}
}

func TestOf(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"https://user:secret@host.test:8443/a%2Fb?token=secret#secret": "https://host.test:8443/a%2Fb",
		"https://host.test/p?": "https://host.test/p",
		"file:///srv/a.git":    "file:///srv/a.git",
		"file:/srv/a.git":      "file:/srv/a.git",
		"alias:stable":         "alias:stable",
	} {
		u, err := url.Parse(address)
		if err != nil {
			t.Fatal(err)
		}
		if got := Of(u); got != want {
			t.Errorf("%s: want %s, got %s", address, want, got)
		}
	}
}
