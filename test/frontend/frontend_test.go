// Package frontend brings the example of a frontend from its source to a browser: npm and Vite build it, a registry keeps the
// bundle, an S3 server the site, and Chromium opens the page. Only CloudFront is a stand-in. hack/suites/frontend.sh installs all of it.
package frontend

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// asProgram makes the test's own binary be gitopsctr.
const asProgram = "GITOPSCTR_TEST_AS_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) == "1" {
		os.Exit(app.Main())
	}
	os.Exit(m.Run())
}

// environments of the example, each with what its documents say and what its page shows.
var environments = []struct{ name, bucket, distribution, url, api string }{
	{"dev", "acme-frontend-dev", "E0000000000DEV", "https://dev.example.com", "https://api.dev.example.com"},
	{"production", "acme-frontend-production", "E000000000PROD", "https://www.example.com", "https://api.example.com"},
}

// A shop is the example in a repository of its own, with all that it is delivered to.
type shop struct {
	*world
	clone, remote string
	// sites are the addresses of the environments.
	sites map[string]string
}

func newShop(t *testing.T) *shop {
	t.Helper()
	s := &shop{world: newWorld(t), clone: filepath.Join(t.TempDir(), "shop"), remote: gittest.Bare(t), sites: map[string]string{}}
	if err := os.CopyFS(s.clone, os.DirFS("testdata/react")); err != nil {
		t.Fatal(err)
	}
	s.replace("deployment/environments/dev/units/frontend.yaml", "registry.example.com", s.registry)
	for _, e := range environments {
		s.sites[e.name] = s.newSite(e.bucket, e.distribution)
		s.replace("deployment/environments/"+e.name+"/units/site.yaml", e.url, s.sites[e.name])
	}
	gittest.Clone(t, s.clone, s.remote)
	s.push("A frontend")
	return s
}

func (s *shop) replace(file, old, replacement string) {
	s.t.Helper()
	path := filepath.Join(s.clone, file)
	data, err := os.ReadFile(path)
	if err != nil {
		s.t.Fatal(err)
	}
	if !strings.Contains(string(data), old) {
		s.t.Fatalf("%s does not contain %q", file, old)
	}
	if err := os.WriteFile(path, []byte(strings.ReplaceAll(string(data), old, replacement)), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) push(message string) {
	s.t.Helper()
	gittest.Commit(s.t, s.clone, message)
	gittest.Run(s.t, s.clone, "push", "--quiet", "origin", "HEAD:refs/heads/main")
}

// run runs gitopsctr in the clone, which must succeed, and returns what it said.
func (s *shop) run(path string, args ...string) string {
	s.t.Helper()
	out, err := s.try(path, args...)
	if err != nil {
		s.t.Fatalf("gitopsctr %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return out
}

// try runs gitopsctr with programs from path.
func (s *shop) try(path string, args ...string) (string, error) {
	c := exec.CommandContext(s.t.Context(), os.Args[0], args...)
	c.Dir = s.clone
	c.Env = slices.Concat(npmEnv(), s.awsEnv(), []string{
		asProgram + "=1", "PATH=" + path, "HOME=" + s.home, "NO_COLOR=1", "GIT_CONFIG_NOSYSTEM=1",
		"GITOPSCTR_GIT_AUTHOR_NAME=author", "GITOPSCTR_GIT_AUTHOR_EMAIL=author@example.test",
	})
	var out bytes.Buffer
	c.Stdout, c.Stderr = &out, &out
	err := c.Run()
	return out.String(), err
}

// converge makes an environment as its documents say and returns what the run said.
func (s *shop) converge(environment string) string {
	s.t.Helper()
	return s.run(os.Getenv("PATH"), "converge", "--environment", environment, "--authored", "--source-revision", "HEAD", "--yes")
}

// promote promotes dev to production and publishes it there, without Node.js.
func (s *shop) promote() string {
	s.t.Helper()
	s.run(s.withoutNode, "promote", "--from-environment", "dev", "--to-environment", "production", "--authored", "--yes")
	return s.run(s.withoutNode, "converge", "--environment", "production", "--yes")
}

var bundleLine = regexp.MustCompile(`(?m)^ *bundle: (\S+@sha256:[0-9a-f]{64})$`)

// published is the bundle that an environment's Receipt names.
func (s *shop) published(environment string) string {
	s.t.Helper()
	receipt := gittest.Run(s.t, s.remote, "show", "gitopsctr/observed/"+environment+":units/site.yaml")
	match := bundleLine.FindStringSubmatch(receipt)
	if match == nil {
		s.t.Fatalf("the Receipt names no bundle:\n%s", receipt)
	}
	return match[1]
}

// shows sees that the page of each environment has its title, and the address of that environment's own interface.
func (s *shop) shows(titles map[string]string) {
	s.t.Helper()
	for _, e := range environments {
		title, ok := titles[e.name]
		if !ok {
			continue
		}
		page := s.browse(s.sites[e.name])
		for _, want := range []string{"<h1>" + title + "</h1>", `<code id="api">` + e.api + `</code>`} {
			if !strings.Contains(page, want) {
				s.t.Errorf("%s: want %s on the page, got:\n%s", e.name, want, page)
			}
		}
	}
}

func (s *shop) says(out string, want ...string) {
	s.t.Helper()
	for _, w := range want {
		if !regexp.MustCompile("(?m)" + w).MatchString(out) {
			s.t.Errorf("want %s in:\n%s", w, out)
		}
	}
}

func (s *shop) setTitle(from, to string) {
	s.t.Helper()
	s.replace("web/src/main.jsx", "<h1>"+from+"</h1>", "<h1>"+to+"</h1>")
	s.push(to)
}

func TestFromSourceToBrowser(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	out := s.converge("dev")
	s.says(out, `vite v\d+.* building`, "PUSHED  "+regexp.QuoteMeta(s.registry)+"/acme/frontend@sha256:", `RESULT   CLEAN: 2/2 units; drivers ran for frontend, site$`)
	s.shows(map[string]string{"dev": "Shop"})
	first := s.published("dev")
	s.says(s.converge("dev"), "CLEAN: 2/2 units; no drivers ran$")

	// Production gets exactly this bundle, and its own configuration.
	s.promote()
	if got := s.published("production"); got != first {
		t.Errorf("want the promoted bundle %s, got %s", first, got)
	}
	s.shows(map[string]string{"dev": "Shop", "production": "Shop"})

	// A change reaches dev at once, and production when it is promoted.
	s.setTitle("Shop", "Store")
	s.says(s.converge("dev"), `SYNC    s3://acme-frontend-dev: 1 to add, 1 to change, 3 the same, 0 to remove$`, `KEEP    1 asset of earlier releases`)
	second := s.published("dev")
	if second == first {
		t.Errorf("another source gave the same bundle %s", first)
	}
	s.shows(map[string]string{"dev": "Store", "production": "Shop"})
	s.promote()
	s.shows(map[string]string{"dev": "Store", "production": "Store"})
	objects := s.objects("acme-frontend-production")
	if len(objects) != 7 || objects["index.html"] != "text/html no-cache" || objects["runtime-config.json"] != "application/json no-store" || objects["icon.svg"] != "image/svg+xml" {
		t.Errorf("want two assets, a retained one and its list, the icon, the index and the configuration, got %v", objects)
	}

	// The change is taken back, from the registry alone; the same source again makes the same bundle.
	revision := gittest.Run(t, s.remote, "log", "--format=%H", "-1", "--skip=1", "gitopsctr/desired/production")
	s.run(s.withoutNode, "rollback", "--environment", "production", "--to-desired-revision", revision, "--reason", "the old name", "--yes")
	s.run(s.withoutNode, "converge", "--environment", "production", "--yes")
	s.shows(map[string]string{"dev": "Store", "production": "Shop"})
	s.setTitle("Store", "Shop")
	s.says(s.converge("dev"), `LOOKUP .*: sha256:`)
	if got := s.published("dev"); got != first {
		t.Errorf("want the first bundle %s for the first source, got %s", first, got)
	}
}

// TestChangesOfABucket: what somebody did to the bucket is told and put right; another configuration changes nothing else; a
// deletion empties the bucket of the site when that was asked for.
func TestChangesOfABucket(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.converge("dev")
	s.put("acme-frontend-dev", "index.html", "<p>changed</p>")
	s.put("acme-frontend-dev", "notes.txt", "mine")
	out, err := s.try(os.Getenv("PATH"), "verify", "--environment", "dev")
	if err == nil {
		t.Error("verify found no drift")
	}
	s.says(out, `~ "index.html"`, `- "notes.txt" \(4 bytes\)`)
	reapply := []string{"reconcile", "--environment", "dev", "--unit", "site", "--reapply", "--yes"}
	out, err = s.try(s.withoutNode, reapply...)
	code := regexp.MustCompile(`site:[0-9a-f]{16}`).FindString(out)
	if err == nil || code == "" {
		t.Fatalf("want the deletion of notes.txt to need an approval, got %v:\n%s", err, out)
	}
	s.run(s.withoutNode, append(reapply, "--approve", code)...)
	s.shows(map[string]string{"dev": "Shop"})
	s.run(s.withoutNode, "verify", "--environment", "dev")

	s.replace("deployment/environments/dev/units/site.yaml", environments[0].api, "https://api.example.test/ü")
	s.push("Another interface")
	s.says(s.converge("dev"), `SYNC    s3://acme-frontend-dev: 0 to add, 1 to change, 4 the same, 0 to remove$`)
	if page := s.browse(s.sites["dev"]); !strings.Contains(page, `<code id="api">https://api.example.test/ü</code>`) {
		t.Errorf("the page does not show the new address:\n%s", page)
	}
}

// TestNewDocuments: what gitopsctr create writes converges as soon as the places in it are real ones.
func TestNewDocuments(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	const units = "deployment/environments/dev/units/"
	if err := os.RemoveAll(filepath.Join(s.clone, units)); err != nil {
		t.Fatal(err)
	}
	s.run(s.withoutNode, "create", "unit", "--environment", "dev", "--name", "web", "--driver", "ViteOciBundle", "--source-path", "web")
	s.run(s.withoutNode, "create", "unit", "--environment", "dev", "--name", "site", "--driver", "FrontendS3Cloudfront")
	s.replace(units+"web.yaml", "registry.example.com", s.registry)
	s.replace(units+"site.yaml", "my-bucket", environments[0].bucket)
	s.replace(units+"site.yaml", "E0000000000000", environments[0].distribution)
	s.replace(units+"site.yaml", "https://site.example.com", s.sites["dev"])
	s.push("New documents")
	s.says(s.converge("dev"), `RESULT   CLEAN: 2/2 units; drivers ran for web, site$`)
	if page := s.browse(s.sites["dev"]); !strings.Contains(page, `<code id="api">https://api.example.com</code>`) {
		t.Errorf("the page does not show the address of the new document:\n%s", page)
	}
}
