package registry

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/authn"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// Choosing a login sends no request to the registry, so these hosts are only names.
const (
	ownHost       = "registry.example.test"
	ecrHostName   = "123456789012.dkr.ecr.eu-west-1.amazonaws.com"
	googleHost    = "europe-docker.pkg.dev"
	googleKeyJSON = `{"type": "service_account", "private_key": "key-of-google"}`
)

// loginSources are the sources of credentials that a job has.
type loginSources struct {
	// files are below the home directory, which "~" stands for in env. tool.json is Options.ToolConfig.
	files map[string]string
	env   []string
	// helpers holds the shell scripts of credential helpers by name.
	helpers           map[string]string
	preferred, logins []Login
	ecr               bool
}

// client returns a Client with these sources, and a count of its requests to a stand-in for AWS.
func (s loginSources) client(t *testing.T) (*Client, *atomic.Int32) {
	t.Helper()
	home := t.TempDir()
	for name, text := range s.files {
		file := filepath.Join(home, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	for name, script := range s.helpers {
		gittest.Program(t, filepath.Join(home, "docker-credential-"+name), "#!/bin/sh\n"+script+"\n")
	}
	env := []string{"HOME=" + home, "PATH=" + home}
	for _, entry := range s.env {
		env = append(env, strings.Replace(entry, "~", home, 1))
	}
	requests := &atomic.Int32{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		_, _ = fmt.Fprintf(w, `{"authorizationData": [{"authorizationToken": %q}]}`, base64.StdEncoding.EncodeToString([]byte("AWS:from-aws")))
	}))
	t.Cleanup(server.Close)
	return New(Options{Env: env, Preferred: s.preferred, Logins: s.logins, ToolConfig: filepath.Join(home, "tool.json"),
		AWS: func(_ context.Context, region string) (aws.Config, error) {
			return aws.Config{Region: region, BaseEndpoint: &server.URL, HTTPClient: server.Client(),
				Credentials: credentials.NewStaticCredentialsProvider("key", "secret", "")}, nil
		}}), requests
}

// authsOf returns a Docker configuration with a login for each pair of a key and a password, and with further fields.
func authsOf(passwords map[string]string, fields ...string) string {
	var entries []string
	for key, password := range passwords {
		entries = append(entries, fmt.Sprintf(`%q: {"auth": %q}`, key, base64.StdEncoding.EncodeToString([]byte("user:"+password))))
	}
	return "{" + strings.Join(append(fields, `"auths": {`+strings.Join(entries, ", ")+"}"), ", ") + "}"
}

func repositoryNamed(t *testing.T, text string) Repository {
	t.Helper()
	r, err := ParseRepository(text)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// secretFor returns the password or token that a session sends to a repository, or "" for anonymous access.
func secretFor(t *testing.T, s *Session, r Repository) string {
	t.Helper()
	sent, err := authn.Authorization(t.Context(), s.logins[r.Text].auth)
	if err != nil {
		t.Fatal(err)
	}
	return sent.Password + sent.IdentityToken
}

func TestChoiceOfLogin(t *testing.T) {
	t.Parallel()
	type texts = map[string]string
	const dockerFile = ".docker/config.json"
	given := func(host, password string) []Login {
		return []Login{{Registry: host, Username: "user", Password: password, Source: "a given login"}}
	}
	auth := func(key, password string, fields ...string) string { return authsOf(texts{key: password}, fields...) }
	answers := func(user, secret string) string {
		return fmt.Sprintf(`echo '{"Username": %q, "Secret": %q}'`, user, secret)
	}
	ofUnit, ofJob := given(ownHost, "from-unit"), given(ownHost, "from-job")
	docker := texts{dockerFile: auth(ownHost, "from-docker")}
	toolAndDocker := texts{"tool.json": auth(ownHost, "from-tool"), dockerFile: docker[dockerFile]}
	withStore := texts{dockerFile: auth(ownHost, "from-docker", `"credsStore": "store"`)}
	googleKey := texts{"key.json": googleKeyJSON}
	googleEnv := []string{"GOOGLE_APPLICATION_CREDENTIALS=~/key.json"}
	for name, test := range map[string]struct {
		host    string
		sources loginSources
		want    string
	}{
		"no source":                               {ownHost, loginSources{}, ""},
		"the job's login":                         {ownHost, loginSources{logins: ofJob}, "from-job"},
		"Docker's file before the job's login":    {ownHost, loginSources{files: docker, logins: ofJob}, "from-docker"},
		"the tool's file before Docker's":         {ownHost, loginSources{files: toolAndDocker}, "from-tool"},
		"the Unit's login before all files":       {ownHost, loginSources{preferred: ofUnit, files: toolAndDocker, logins: ofJob}, "from-unit"},
		"a login without a password is skipped":   {ownHost, loginSources{preferred: given(ownHost, ""), files: docker}, "from-docker"},
		"a broken file that is not needed":        {ownHost, loginSources{preferred: ofUnit, files: texts{dockerFile: "{"}}, "from-unit"},
		"an empty entry is skipped":               {ownHost, loginSources{files: texts{dockerFile: `{"auths": {"` + ownHost + `": {}}}`}, logins: ofJob}, "from-job"},
		"another host gets no login":              {"other.example.test", loginSources{preferred: ofUnit, files: toolAndDocker, logins: ofJob}, ""},
		"a subdomain gets no login":               {"a." + ownHost, loginSources{preferred: ofUnit, files: toolAndDocker, logins: ofJob}, ""},
		"another port gets no login":              {ownHost + ":5000", loginSources{preferred: ofUnit, files: toolAndDocker, logins: ofJob}, ""},
		"a key that is a URL":                     {ownHost, loginSources{files: texts{dockerFile: auth("https://"+ownHost+"/v2/", "from-docker")}}, "from-docker"},
		"Docker Hub under its old key":            {"docker.io", loginSources{files: texts{dockerFile: auth("https://index.docker.io/v1/", "from-docker")}}, "from-docker"},
		"Docker Hub under another name":           {"registry-1.docker.io", loginSources{logins: given("docker.io", "from-job")}, "from-job"},
		"the entry of another repository":         {ownHost, loginSources{files: texts{dockerFile: auth(ownHost+"/team/other", "from-docker")}}, ""},
		"a repository's entry before its host's":  {ownHost, loginSources{files: texts{dockerFile: authsOf(texts{ownHost: "of-host", ownHost + "/team/app": "of-repository"})}}, "of-repository"},
		"DOCKER_CONFIG replaces the home's file":  {ownHost, loginSources{files: docker, env: []string{"DOCKER_CONFIG=~/empty"}}, ""},
		"the file in DOCKER_CONFIG":               {ownHost, loginSources{files: texts{"d/config.json": docker[dockerFile]}, env: []string{"DOCKER_CONFIG=~/d"}}, "from-docker"},
		"Podman's file":                           {ownHost, loginSources{files: texts{".config/containers/auth.json": auth(ownHost, "from-podman")}}, "from-podman"},
		"Docker's file before Podman's":           {ownHost, loginSources{files: texts{"a.json": auth(ownHost, "from-podman"), dockerFile: docker[dockerFile]}, env: []string{"REGISTRY_AUTH_FILE=~/a.json"}}, "from-docker"},
		"a helper before the file's entry":        {ownHost, loginSources{files: withStore, helpers: texts{"store": answers("user", "from-store")}}, "from-store"},
		"a helper's identity token":               {ownHost, loginSources{files: withStore, helpers: texts{"store": answers("<token>", "a-token")}}, "a-token"},
		"a helper that has no login":              {ownHost, loginSources{files: withStore, helpers: texts{"store": "echo credentials not found; exit 1"}}, "from-docker"},
		"AWS before all others if it is selected": {ecrHostName, loginSources{ecr: true, preferred: given(ecrHostName, "from-unit")}, "from-aws"},
		"no AWS unless it is selected":            {ecrHostName, loginSources{files: texts{dockerFile: auth(ecrHostName, "from-docker")}}, "from-docker"},
		"no AWS for another registry":             {ownHost, loginSources{ecr: true, files: docker}, "from-docker"},
		"no AWS for a host that resembles ECR":    {ecrHostName + ".example.test", loginSources{ecr: true}, ""},
		"Google's key for Google's registry":      {googleHost, loginSources{files: googleKey, env: googleEnv}, googleKeyJSON},
		"the job's login before Google's key":     {googleHost, loginSources{files: googleKey, env: googleEnv, logins: given(googleHost, "from-job")}, "from-job"},
		"no Google key for another registry":      {"gcr.io.example.test", loginSources{files: googleKey, env: googleEnv}, ""},
		"a Google file that is no key":            {googleHost, loginSources{files: texts{"key.json": `{"type": "external_account"}`}, env: googleEnv}, ""},
		"the host's helper before the default one": {ownHost, loginSources{
			files:   texts{dockerFile: `{"credsStore": "store", "credHelpers": {"` + ownHost + `": "own", "other.example.test": "other"}}`},
			helpers: texts{"store": answers("user", "from-store"), "own": answers("user", "from-own"), "other": answers("user", "from-other")}}, "from-own"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			client, _ := test.sources.client(t)
			session, r := client.Open(test.sources.ecr), repositoryNamed(t, test.host+"/team/app")
			log := ""
			if err := session.LogInTo(t.Context(), r, func(line string) { log += line }); err != nil {
				t.Fatal(err)
			}
			if got := secretFor(t, session, r); got != test.want {
				t.Errorf("want the secret %q, got %q (%s)", test.want, got, log)
			}
			if test.want == "" {
				return
			}
			if strings.Contains(log, test.want) {
				t.Errorf("the log has the secret: %s", log)
			}
			for _, mask := range []*driver.Masker{session.Secrets(), client.options.Mask} {
				if got := mask.String(test.want); got != "***" {
					t.Errorf("want the secret redacted, got %q", got)
				}
			}
		})
	}
}

// Falling back to the job's login would hide the cause, and could push with another account.
func TestBrokenSourceOfCredentialsIsAnError(t *testing.T) {
	t.Parallel()
	store := func(name, script string) loginSources {
		return loginSources{files: map[string]string{".docker/config.json": `{"credsStore": "` + name + `"}`},
			helpers: map[string]string{"store": script}}
	}
	for want, sources := range map[string]loginSources{
		"read the docker configuration":             {files: map[string]string{".docker/config.json": `{"auths": "canary"}`}},
		"a credential helper that is not a program": store("a b", "true"),
		"docker-credential-absent was not found":    store("absent", "true"),
		"docker-credential-store failed":            store("store", "echo canary; exit 1"),
		"docker-credential-store answered no JSON":  store("store", "echo canary"),
	} {
		sources.logins = []Login{{Registry: ownHost, Username: "user", Password: "from-job"}}
		client, _ := sources.client(t)
		err := client.Open(false).LogInTo(t.Context(), repositoryNamed(t, ownHost+"/app"), func(string) {})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "canary") {
			t.Errorf("want an error with %q and without the secret, got %v", want, err)
		}
	}
}

func TestPasswordsOfUnusedRegistriesAreRedactedToo(t *testing.T) {
	t.Parallel()
	client, _ := loginSources{files: map[string]string{".docker/config.json": authsOf(map[string]string{"other.example.test": "of-another"})}}.client(t)
	session := client.Open(false)
	if err := session.LogInTo(t.Context(), repositoryNamed(t, ownHost+"/app"), func(string) {}); err != nil {
		t.Fatal(err)
	}
	if got := session.Redact("a build prints of-another"); got != "a build prints ***" {
		t.Errorf("want the password redacted, got %q", got)
	}
}

func TestUnitsVariablesSelectItsOwnLogin(t *testing.T) {
	t.Parallel()
	client, _ := loginSources{files: map[string]string{
		".docker/config.json": authsOf(map[string]string{ownHost: "from-job"}),
		"unit/config.json":    authsOf(map[string]string{ownHost: "from-unit"}),
	}}.client(t)
	home, _ := driver.Lookup(client.options.Env, "HOME")
	r := repositoryNamed(t, ownHost+"/app")
	var got []string
	unit := driver.Unit{Env: driver.Overrides{"DOCKER_CONFIG=" + filepath.Join(home, "unit")}}
	for _, session := range []*Session{client.OpenFor(unit, CredentialProvider{}), client.Open(false)} {
		if err := session.LogInTo(t.Context(), r, func(string) {}); err != nil {
			t.Fatal(err)
		}
		got = append(got, secretFor(t, session, r))
	}
	if diff := cmp.Diff([]string{"from-unit", "from-job"}, got); diff != "" {
		t.Errorf("passwords (-want +got):\n%s", diff)
	}
}

func TestAWSIsAskedOnceForARegistry(t *testing.T) {
	t.Parallel()
	client, requests := loginSources{}.client(t)
	repositories := []Repository{repositoryNamed(t, ecrHostName+"/a"), repositoryNamed(t, ecrHostName+"/b")}
	if failed := client.Open(true).LogIn(t.Context(), repositories, func(string) {}); len(failed) > 0 || requests.Load() != 1 {
		t.Errorf("want one request, got %d and %v", requests.Load(), failed)
	}
}
