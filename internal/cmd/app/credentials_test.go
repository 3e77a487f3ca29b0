package app

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

func TestNamedKeysExcludeTheUsersSSH(t *testing.T) {
	t.Parallel()
	for variable, want := range map[string]bool{
		"SSH_AUTH_SOCK": true, "GIT_SSH_COMMAND": true, "GITOPSCTR_SIGNING_KEY": true,
		"GITOPSCTR_SSH_KEY": false, "GITOPSCTR_TEMPLATE_SSH_KEY": false, "GITOPSCTR_SSH_KNOWN_HOSTS": false, "SSH_KNOWN_HOSTS": false,
	} {
		c := credentials(&cli.IO{Environ: []string{variable + "=file"}}, cli.Settings{}, "")
		if got := c.UserSSH != nil; got != want {
			t.Errorf("ssh may run with %s: want %t, got %t", variable, want, got)
		}
	}
}

func TestRefusalOnGitLab(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusUnauthorized, http.StatusForbidden} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		t.Cleanup(server.Close)
		c := credentials(&cli.IO{Environ: []string{"GITLAB_CI=true"}}, cli.Settings{}, "")
		remote, err := transport.New(server.URL+"/shop.git", transport.Options{Credentials: c})
		if err != nil {
			t.Fatal(err)
		}
		want := "with the scope read_repository, and GITOPSCTR_TOKEN_URL=" + server.URL + "/"
		if err := remote.Fetch(t.Context(), nil, nil); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%d: want the remedy %q, got %v", status, want, err)
		}
	}
}

func TestRefusalNamesTheUnusedToken(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, _ := strconv.Atoi(strings.Split(r.URL.Path, "/")[1])
		w.WriteHeader(status)
	}))
	t.Cleanup(server.Close)
	const token = "GITOPSCTR_TOKEN=sesame"
	remedy := "GITOPSCTR_TOKEN_URL=" + server.URL + "/"
	for name, tc := range map[string]struct {
		environ []string
		status  string
		want    bool
	}{
		"unauthorized":         {[]string{token}, "401", true},
		"forbidden":            {[]string{token}, "403", true},
		"hidden":               {[]string{token}, "404", true},
		"no refusal":           {[]string{token}, "400", false},
		"after the remedy":     {[]string{token, remedy}, "401", false},
		"another tool's token": {[]string{"GH_TOKEN=sesame"}, "401", false},
	} {
		c := credentials(&cli.IO{Environ: tc.environ}, cli.Settings{}, "sesame")
		remote, err := transport.New(server.URL+"/"+tc.status, transport.Options{Credentials: c})
		if err != nil {
			t.Fatal(err)
		}
		if err := remote.Fetch(t.Context(), nil, nil); err == nil || strings.Contains(err.Error(), remedy) != tc.want {
			t.Errorf("%s: want the remedy: %t, got %v", name, tc.want, err)
		}
	}
}
