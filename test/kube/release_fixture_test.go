package kube

import (
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"

	helmchart "helm.sh/helm/v4/pkg/chart/common"
	chartv2 "helm.sh/helm/v4/pkg/chart/v2"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	release "helm.sh/helm/v4/pkg/release/v1"
	releaseutil "helm.sh/helm/v4/pkg/release/v1/util"
	"helm.sh/helm/v4/pkg/storage"
	helmstorage "helm.sh/helm/v4/pkg/storage/driver"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// helmUnit writes a HelmRelease Unit.
func (r *repository) helmUnit(name, spec string) {
	r.write(unitFile(name), "apiVersion: unit.gitopsctr.io/v1\nkind: HelmRelease\nmetadata: {name: "+name+"}\nspec: {"+spec+"}\n")
}

// shopRelease are the fields of the release "shop" in the test's namespace.
const shopRelease = "releaseName: shop, namespace: NS, cluster: {kubeContext: admin}, deletionPolicy: delete, "

// shopChart writes a chart with one template to the directory "chart".
func (r *repository) shopChart(template string) {
	r.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n")
	r.write("chart/templates/all.yaml", template)
}

// shop writes the Unit "app" for that chart.
func (r *repository) shop(fields string) {
	r.helmUnit("app", "source: {path: chart}, "+shopRelease+fields)
}

// reviewed plans, converges with that plan as the review, and returns the plan's output.
func (r *repository) reviewed() string {
	r.t.Helper()
	file := filepath.Join(r.t.TempDir(), "plan.json")
	out := r.preview(0, "--out", file, "--allow-empty")
	r.converge(0, "--reviewed", file, "--allow-empty")
	return out
}

// everythingInGit returns all commits of the remote with their content.
func (r *repository) everythingInGit() string {
	return gittest.Run(r.t, r.remote, "log", "--all", "--patch")
}

func (c *cluster) releaseStorage() *storage.Storage {
	core, err := corev1.NewForConfig(c.config)
	check(c.t, err)
	return storage.Init(helmstorage.NewSecrets(core.Secrets(c.namespace)))
}

// revisions returns the releases that Helm has stored in the test's namespace, oldest first.
func (c *cluster) revisions() (all []*release.Release) {
	c.t.Helper()
	stored, err := c.releaseStorage().ListReleases()
	check(c.t, err)
	for _, s := range stored {
		revision, _ := s.(*release.Release)
		all = append(all, revision)
	}
	releaseutil.SortByRevision(all)
	return all
}

func (c *cluster) statuses() string {
	var all []string
	for _, revision := range c.revisions() {
		all = append(all, revision.Info.Status.String())
	}
	return strings.Join(all, " ")
}

func (c *cluster) wantStatuses(want string) {
	c.t.Helper()
	if got := c.statuses(); got != want {
		c.t.Errorf("want the revisions %q, got %q", want, got)
	}
}

func (c *cluster) secretValue(name, key string) string {
	c.t.Helper()
	plain, err := base64.StdEncoding.DecodeString(manifest.String(c.get(secrets, name), "data", key))
	check(c.t, err)
	return string(plain)
}

// A chartServer is an HTTP chart repository on loopback.
type chartServer struct {
	*httptest.Server
	name     string
	mu       sync.Mutex
	archives map[string][]byte // by version
}

func (c *cluster) serveCharts(name string) *chartServer {
	s := &chartServer{name: name, archives: map[string][]byte{}}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		archives := maps.Clone(s.archives)
		s.mu.Unlock()
		if version, ok := strings.CutSuffix(r.URL.Path[1:], ".tgz"); ok {
			_, _ = w.Write(archives[version])
			return
		}
		_, _ = fmt.Fprintf(w, "apiVersion: v1\nentries:\n  %s:\n", name)
		for version := range archives {
			_, _ = fmt.Fprintf(w, "  - {apiVersion: v2, name: %s, version: %s, urls: [%[2]s.tgz]}\n", name, version)
		}
	}))
	c.t.Cleanup(s.Close)
	return s
}

func (s *chartServer) publish(version string, archive []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.archives[version] = archive
}

// field returns the chart field of a Unit.
func (s *chartServer) field(version string) string {
	return fmt.Sprintf("chart: {repository: %q, name: %s, version: %s}, ", s.URL, s.name, version)
}

// shopArchive packages a chart with one template.
func (c *cluster) shopArchive(version, template string) []byte {
	file, err := chartutil.Save(&chartv2.Chart{Metadata: &chartv2.Metadata{APIVersion: "v2", Name: "shop", Version: version},
		Templates: []*helmchart.File{{Name: "templates/all.yaml", Data: []byte(c.fill(template))}}}, c.t.TempDir())
	check(c.t, err)
	archive, err := os.ReadFile(file)
	check(c.t, err)
	return archive
}
