package transport

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/go-git/go-git/v5/plumbing/transport"
	gitssh "github.com/go-git/go-git/v5/plumbing/transport/ssh"
)

func TestAddressesStayArguments(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"git@work_1:team/app.git":         `-- git@work_1 serve 'team/app.git'`,
		"work:it's $here!":                `-- work serve 'it'\''s $here'\!''`,
		"ssh://host:22/~ada/app":          `-p 22 -- host serve '~ada/app'`,
		"ssh://ada%40corp@[::1]:2222/app": `-p 2222 -- ada@corp@::1 serve '/app'`,
		"ssh://-v/app":                    "",
		"-v@host:app":                     "",
		"host:--help":                     "",
		"git@$(host):app":                 "",
		"ssh://a%20b@host/app":            "",
		"https://host/app":                "",
	} {
		r, err := New(address, Options{Credentials: Credentials{UserSSH: &UserSSH{}}})
		if err != nil {
			t.Fatalf("%s: %v", address, err)
		}
		got := ""
		if f := r.ssh; f != nil {
			got = strings.Join(append(f.target.arguments(), f.target.remoteCommand("serve")), " ")
		}
		if got != want {
			t.Errorf("%s: want %q, got %q", address, want, got)
		}
	}
}

func TestSSHProgramIsChosenAsInGit(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		user       UserSSH
		configured string
		want       []string
	}{
		{UserSSH{}, "", []string{"ssh"}},
		{UserSSH{Program: "/my tools/ssh"}, "", []string{"/my tools/ssh"}},
		{UserSSH{Program: "program"}, "configured\n", []string{"configured"}},
		{UserSSH{Command: "ssh -i ~/key"}, "configured\n", []string{"sh", "-c", `ssh -i ~/key "$@"`, "ssh"}},
	} {
		git := func(context.Context, []byte, ...string) ([]byte, error) { return []byte(tc.configured), nil }
		if got := sshProgram(t.Context(), Options{Git: git, Credentials: Credentials{UserSSH: &tc.user}}); !slices.Equal(got, tc.want) {
			t.Errorf("want %q, got %q", tc.want, got)
		}
	}
}

type sshSettings map[string]string

func (s sshSettings) Get(alias, key string) string { return s[alias+" "+key] }

// An alias has no known keys of its own. Negotiating without any may select another of the server's keys, which looks like an interception.
func TestHostKeysOfAnAliasAreThoseOfItsHost(t *testing.T) {
	original := gitssh.DefaultSSHConfig
	t.Cleanup(func() { gitssh.DefaultSSHConfig = original })
	gitssh.DefaultSSHConfig = sshSettings{"work Hostname": "git.example.com", "work Port": "443"}
	for host, want := range map[string]string{"work": "git.example.com:443", "other": "other:22"} {
		if got := dialedAddress(&transport.Endpoint{Host: host}); got != want {
			t.Errorf("%s: want %s, got %s", host, want, got)
		}
	}
}
