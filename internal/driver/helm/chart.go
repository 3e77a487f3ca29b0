package helm

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chartrepo"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A loader reads the chart and the values of a Unit.
type loader struct {
	unit   driver.Unit
	spec   spec
	charts *chartrepo.Client
}

func newLoader(u driver.Unit, s spec, charts *chartrepo.Client) *loader {
	var logins []registry.Login
	for _, entry := range s.ChartLogins {
		logins = append(logins, registry.Login{Registry: entry.Name, Source: "the Unit's chartLogins",
			Username: entry.Value.Username, Password: strings.TrimSpace(u.Secrets[entry.Value.Password].Text())})
	}
	return &loader{unit: u, spec: s, charts: charts.WithLogins(logins)}
}

// chartUnknown reports whether the chart's address or a registry password is still a placeholder. That happens in a plan, when
// another Unit has yet to produce the value.
func chartUnknown(u driver.Unit) bool {
	if n := u.Spec.Get("chart"); n != nil && len(expression.Placeholders(n)) > 0 {
		return true
	}
	for _, entry := range decodeSpec(u.Spec).ChartLogins {
		if u.Secrets[entry.Value.Password].Text() == expression.Placeholder {
			return true
		}
	}
	return false
}

// A chartID is "NAME-VERSION@DIGEST" for a published chart, and "source@DIGEST" for the chart at source.path.
type chartID string

func (id chartID) version() string {
	version, _, _ := strings.Cut(string(id), "@")
	return version
}

func (id chartID) digest() string {
	_, digest, _ := strings.Cut(string(id), "@")
	return digest
}

// A loadedChart is a chart's identity and its files.
type loadedChart struct {
	id chartID
	// load returns a fresh copy of the chart. Each action needs its own, because Helm removes the dependencies that the values
	// disable.
	load func() (*helmchart.Chart, error)
	// files is the chart at source.path, for comparisons. It is nil for a published chart.
	files *helmchart.Chart
}

// hasChart reports whether the loaded chart is the one with an ID, apart from the values files of other environments. earlier has
// the files of that one.
func (l *loader) hasChart(in inputs, id chartID, earlier *helmchart.Chart) bool {
	if in.chart.id == id {
		return true
	}
	return in.chart.files != nil && chart.HasDigest(in.chart.files, id.digest(), earlier, l.spec.ValuesFiles, in.values.tree)
}

// matches reports whether id has the name and version of p, and its digest if p pins one.
func (p publishedChart) matches(id chartID) bool {
	return id.version() == p.Name+"-"+p.Version && (p.Digest == "" || p.Digest == id.digest())
}

// fetchChart downloads the published chart. It fails if the archive's digest differs from the pinned one.
func (l *loader) fetchChart(ctx context.Context, h history) (*loadedChart, error) {
	wanted := *l.spec.Chart
	archives, err := l.charts.Fetch(ctx, l.unit.Log, chart.Dependency{Name: wanted.Name, Version: wanted.Version, Repository: wanted.Repository})
	if err != nil {
		return nil, err
	}
	id := chartID(archives[0].String())
	if pinned := l.pinnedDigest(h); pinned != "" && pinned != id.digest() {
		return nil, &driver.Error{Op: "fetch the chart " + id.version(), Pointer: "/chart",
			Detail: fmt.Sprintf("its archive has the digest %s, but is pinned to %s", id.digest(), pinned),
			Fix:    "find out why it differs; to accept it, set chart.digest to " + id.digest()}
	}
	return &loadedChart{id: id, load: func() (*helmchart.Chart, error) { return chart.LoadArchive(archives[0].Data) }}, nil
}

// pinnedDigest returns the digest that the chart's archive must have: the one in the spec, or else the one with which this version
// was deployed before. It returns "" if there is neither.
func (l *loader) pinnedDigest(h history) string {
	if l.spec.Chart.Digest != "" {
		return l.spec.Chart.Digest
	}
	deployed := []chartID{document.As[result](l.unit.Previous.Result).Release.Chart}
	for _, revision := range h {
		deployed = append(deployed, chartOf(revision))
	}
	for _, id := range deployed {
		if l.spec.Chart.matches(id) {
			return id.digest()
		}
	}
	return ""
}

// readChart loads the chart at source.path, and downloads the dependencies that it lacks.
func (l *loader) readChart(ctx context.Context) (*loadedChart, error) {
	source, err := l.source()
	if err != nil {
		return nil, err
	}
	loaded, err := source.Load()
	if missing, ok := errors.AsType[*chart.MissingError](err); ok {
		archives, fetchErr := l.charts.Fetch(ctx, l.unit.Log, missing.Charts...)
		if fetchErr != nil {
			return nil, fetchErr
		}
		for _, archive := range archives {
			source.Charts[archive.Dependency] = archive.Data
		}
		loaded, err = source.Load()
	}
	if err != nil {
		return nil, &driver.Error{Op: "load the chart " + l.spec.Source.Path, Pointer: "/source/path",
			Detail: strings.ReplaceAll(err.Error(), source.Root+string(filepath.Separator), ""), Err: err}
	}
	return &loadedChart{id: chartID("source@" + chart.Digest(loaded)), load: source.Load, files: loaded}, nil
}

// source returns the request that loads the chart at source.path of the checkout.
func (l *loader) source() (chart.Request, error) {
	root, err := filepath.EvalSymlinks(l.unit.Checkout.Dir)
	if err != nil {
		return chart.Request{}, err
	}
	dir, err := filepath.EvalSymlinks(filepath.Join(root, filepath.FromSlash(l.spec.Source.Path)))
	if err != nil {
		return chart.Request{}, driver.Invalid("/source/path", l.spec.Source.Path+" is not a directory", "name the directory of the chart or its values files")
	}
	return chart.Request{Root: root, Dir: dir, Charts: map[chart.Dependency][]byte{}}, nil
}

// checkArchives refuses a chart at source.path whose vendored dependencies have become outdated since the last deployment.
func (l *loader) checkArchives(ctx context.Context) (warnings []string, _ error) {
	if l.spec.Chart != nil {
		return nil, nil
	}
	return chart.CheckArchives(ctx, l.unit)
}
