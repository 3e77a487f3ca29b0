package app

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// The forge's API gets the token only when it belongs to the token's URL.
func TestTokenGoesBelowItsURLOnly(t *testing.T) {
	t.Parallel()
	var asked []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.Header.Get("Authorization"))
		_, _ = w.Write([]byte("[]"))
	}))
	defer server.Close()
	job := []string{"GITHUB_SERVER_URL=https://forge.test", "GITHUB_API_URL=" + server.URL, "GITHUB_REPOSITORY=acme/shop", "GITHUB_RUN_ID=1"}
	for name, test := range map[string]struct {
		environ []string
		want    bool
	}{
		"the job's own":                {nil, true},
		"named as well":                {[]string{"GITOPSCTR_TOKEN_URL=https://forge.test/"}, true},
		"the repository's owner":       {[]string{"GITOPSCTR_TOKEN_URL=https://forge.test/acme"}, true},
		"the API itself":               {[]string{"GITOPSCTR_TOKEN_URL=" + server.URL + "/"}, true},
		"another server":               {[]string{"GITOPSCTR_TOKEN_URL=https://git.example/"}, false},
		"another owner":                {[]string{"GITOPSCTR_TOKEN_URL=https://forge.test/team"}, false},
		"half an owner":                {[]string{"GITOPSCTR_TOKEN_URL=https://forge.test/ac"}, false},
		"another port":                 {[]string{"GITOPSCTR_TOKEN_URL=https://forge.test:8443/"}, false},
		"no URL":                       {[]string{"GITOPSCTR_TOKEN_URL=:"}, false},
		"an API without a server":      {[]string{"GITHUB_SERVER_URL="}, false},
		"no encryption where it is so": {[]string{"GITOPSCTR_TOKEN_URL=http://forge.test/"}, false},
	} {
		asked = nil
		s := &cli.IO{Environ: append(append([]string{}, job...), test.environ...)}
		r, err := tokenScopeOf(s).Open(server.URL, "acme/shop", "canary")
		var elsewhere *forge.TokenScopeError
		if (err == nil) != test.want || err != nil && !errors.As(err, &elsewhere) {
			t.Errorf("%s: error %v, want %v", name, err, test.want)
		}
		if err == nil {
			_, _ = r.Comments(context.Background(), 1)
		}
		pulls, err := pullRequestForge(s, "canary")("forge.test", "acme/shop")
		if err != nil || (pulls != nil) != test.want {
			t.Errorf("%s: pull requests %v, %v, want %v", name, pulls, err, test.want)
		}
		if ended := workflowRun(s, "canary"); (ended != nil) != (test.want || name == "an API without a server") {
			t.Errorf("%s: runs are asked for: %v", name, ended != nil)
		}
		if (len(asked) > 0) != test.want {
			t.Errorf("%s: the API was asked %v", name, asked)
		}
	}
	// Another forge than the job's, with its own token.
	s := &cli.IO{Environ: append(job, "GITOPSCTR_TOKEN_URL=https://github.com/acme")}
	if pulls, err := pullRequestForge(s, "canary")("github.com", "acme/shop"); err != nil || pulls == nil {
		t.Errorf("github.com: %v, %v", pulls, err)
	}
	if pulls, err := pullRequestForge(s, "canary")("github.com", "other/shop"); err != nil || pulls != nil {
		t.Errorf("another owner: %v, %v", pulls, err)
	}
}
