package setup

import "testing"

func TestIsSelfHosted(t *testing.T) {
	t.Parallel()
	for remote, want := range map[string]bool{
		"https://github.com/a/b":            false,
		"git@github.com:a/b.git":            false,
		"ssh://git@ssh.github.com:443/a/b":  false,
		"git@github.com-work:a/b":           false,
		"https://acme.ghe.com/a/b":          false,
		"work:a/b.git":                      false,
		"../b.git":                          false,
		"https://github.company.test/a/b":   true,
		"git@git.example.test:a/github.com": true,
	} {
		if got := isSelfHosted(remote); got != want {
			t.Errorf("%s: want %t, got %t", remote, want, got)
		}
	}
}
