package kube

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
)

const chartPassword = "chart-canary-4711"

// servePrivately serves a handler behind basic authentication, and returns its host.
func servePrivately(t *testing.T, handler http.Handler) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "robot" || password != chartPassword {
			w.Header().Set("WWW-Authenticate", `Basic realm="charts"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		handler.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

func TestPrivateCharts(t *testing.T) {
	r := newRepository(t)
	r.ownProcess = true
	r.writeEncrypted("login/token.yaml", "token: "+chartPassword+"\n")
	charts, home := r.serveCharts("shop"), t.TempDir()
	web, oci := servePrivately(t, charts.Config.Handler), servePrivately(t, registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	archive, file := r.shopArchive("1.0.0", bare("ConfigMap", "name: '{{ .Release.Name }}'")), filepath.Join(home, "shop.tgz")
	charts.publish("1.0.0", archive)
	check(t, os.WriteFile(file, archive, 0o644))
	config := []string{"--registry-config", filepath.Join(home, "registry", "config.json"),
		"--repository-config", filepath.Join(home, "repositories.yaml"), "--repository-cache", home}
	r.helm(append([]string{"registry", "login", oci, "--plain-http", "--username", "robot", "--password", chartPassword}, config...)...)
	r.helm(append([]string{"push", file, "oci://" + oci + "/charts", "--plain-http"}, config...)...)
	r.helm(append([]string{"repo", "add", "private", "http://" + web, "--username", "robot", "--password", chartPassword}, config...)...)

	declare := func(name, fields string) {
		r.helmUnit(name, fields+", releaseName: "+name+", namespace: NS, cluster: {kubeContext: admin}, wait: false")
	}
	published := func(repository string) string {
		return "source: {path: login}, chart: {repository: '" + repository + "', name: shop, version: 1.0.0}"
	}
	declare("http", published("http://"+web))
	declare("oci", published("oci://"+oci+"/charts"))
	out := r.converge(1)
	r.contains(out, "401", "chartLogins")
	r.wantOnly(configMaps)

	login := func(host string) string {
		return ", env: {SOPS_AGE_KEY_FILE: '" + filepath.Join(home, "key") + "'}, " +
			"chartLogins: {'" + host + "': {username: robot, password: {fromSops: {file: ../login/token.yaml, pointer: /token}}}}"
	}
	check(t, os.WriteFile(filepath.Join(home, "key"), []byte(ageKey), 0o600))
	declare("http", published("http://"+web)+login(web))
	declare("oci", published("oci://"+oci+"/charts")+login(oci))
	r.write("umbrella/Chart.yaml", "apiVersion: v2\nname: umbrella\nversion: 1.0.0\ndependencies: [{name: shop, version: 1.0.0, repository: 'http://"+web+"'}]\n")
	declare("dependency", "source: {path: umbrella}"+login(web))
	declare("repo-add", published("http://"+web)+", env: {HELM_CONFIG_HOME: '"+home+"'}")
	declare("registry-login", published("oci://"+oci+"/charts")+", env: {HELM_CONFIG_HOME: '"+home+"'}")
	out += r.reviewed()
	r.wantOnly(configMaps, "dependency", "http", "oci", "registry-login", "repo-add")
	r.hides(out+r.everythingInGit(), chartPassword)
}
