package helm

import (
	"cmp"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
)

const clusterPointer = "/cluster"

// A spec is the spec of a Unit. The fields are documented in docs/reference/fields/helmrelease.md.
type spec struct {
	resource.Settings
	Source            *resource.Source                      `json:"source"`
	Chart             *publishedChart                       `json:"chart"`
	ChartLogins       document.Table[chartLogin]            `json:"chartLogins"`
	ReleaseName       string                                `json:"releaseName"`
	Namespace         string                                `json:"namespace"`
	CreateNamespace   bool                                  `json:"createNamespace"`
	ValuesFiles       []string                              `json:"valuesFiles"`
	Values            *document.Node                        `json:"values"`
	SecretValues      document.Table[resource.SecretSource] `json:"secretValues"`
	Patches           *document.Node                        `json:"patches"`
	Cluster           cluster.Access                        `json:"cluster"`
	Wait              bool                                  `json:"wait"`
	WaitForJobs       bool                                  `json:"waitForJobs"`
	TimeoutSeconds    int                                   `json:"timeoutSeconds"`
	RollbackOnFailure bool                                  `json:"rollbackOnFailure"`
	CRDs              crdPolicy                             `json:"crds"`
	ForceConflicts    bool                                  `json:"forceConflicts"`
	TakeOwnership     bool                                  `json:"takeOwnership"`
	DeletionPolicy    resource.DeletionPolicy               `json:"deletionPolicy"`
}

type publishedChart struct {
	Repository string `json:"repository"`
	Name       string `json:"name"`
	Version    string `json:"version"`
	Digest     string `json:"digest"`
}

type chartLogin struct {
	Username string                `json:"username"`
	Password resource.SecretSource `json:"password"`
}

// A crdPolicy says when a chart's crds/ directory is applied. Helm does so only at the installation.
type crdPolicy string

const (
	upgradeCRDs crdPolicy = "upgrade"
	skipCRDs    crdPolicy = "skip"
)

// A result is the result in a Receipt.
type result struct {
	Release struct {
		Name       string  `json:"name"`
		Namespace  string  `json:"namespace"`
		Revision   int     `json:"revision"`
		Chart      chartID `json:"chart"`
		AppVersion string  `json:"appVersion"`
	} `json:"release"`
}

func decodeSpec(n *document.Node) spec {
	s := spec{Wait: true, WaitForJobs: true}
	document.Into(n, &s)
	return s
}

func (s spec) String() string { return s.release().String() }

func (s spec) timeout() time.Duration {
	return time.Duration(cmp.Or(s.TimeoutSeconds, 300)) * time.Second
}

// forces reports whether the Unit overrides conflicts with other field managers.
func (s spec) forces(mode driver.Mode) bool { return s.ForceConflicts || mode.Reapply }

func (s spec) waitStrategy() kube.WaitStrategy {
	if s.Wait {
		return kube.StatusWatcherStrategy
	}
	return kube.HookOnlyStrategy
}

// Analyze implements driver.Driver.
func (d *Driver) Analyze(subject driver.Subject) driver.Analysis {
	s := decodeSpec(subject.Spec)
	return driver.Analysis{
		Adopts:         true,
		Invalid:        s.check(subject.Spec),
		ManualTeardown: s.DeletionPolicy.Or(d.options.DeleteObjects) == resource.DeleteManually,
		Retention:      s.DeletionPolicy.Retention(d.options.DeleteObjects, resource.DeleteObjectsVariable),
		SettingFiles:   chart.SettingFiles(s.ValuesFiles),
		ExternalInputs: func() []driver.Part {
			if s.Source == nil {
				return nil
			}
			return chart.ExternalInputs(subject.Tree, s.Source.Path, s.ValuesFiles, chart.LocalDependencies)
		},
		Ignores: func(file string) bool { // a published chart has no access to the repository
			return s.Chart != nil || (s.Source != nil && chart.Ignores(subject.Tree, s.Source.Path, s.ValuesFiles, s.Values.Texts(), file))
		},
		DeclaresString: func(pointer string) bool {
			var tree fs.FS // a published chart is not downloaded before its Unit runs
			var dir string
			if s.Chart == nil && s.Source != nil {
				tree, dir = subject.Tree, s.Source.Path
			}
			below, isValue := strings.CutPrefix(pointer, "/values/")
			return isValue && chart.DeclaresString(tree, dir, s.Values, "/"+below)
		},
		Version: func(tree fs.FS) string {
			switch {
			case s.Chart != nil:
				return s.Chart.Name + "-" + s.Chart.Version
			case s.Source != nil:
				return chart.Label(tree, s.Source.Path)
			}
			return ""
		},
	}
}

var digestPattern = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)

// textRules validate the string fields in which a Unit may also write a reference to another Unit's output. The schema has to
// accept references there, so it cannot check the form of the string.
var textRules = []struct {
	pointer     string
	valid       func(string) bool
	detail, fix string
}{
	{"/releaseName", func(s string) bool { return chartutil.ValidateReleaseName(s) == nil },
		"is not a release name", "use at most 53 lowercase letters, digits, dots and hyphens"},
	{"/namespace", func(s string) bool { return len(validation.IsDNS1123Label(s)) == 0 },
		"is not a namespace", "use at most 63 lowercase letters, digits and hyphens"},
	{"/chart/repository", isRepository, "is not the URL of a repository, or has credentials",
		"write https://HOST/PATH or oci://REGISTRY/PATH, and put the credentials into chartLogins"},
	{"/chart/name", func(s string) bool { return s != "" }, "is empty", "give it a value"},
	{"/chart/version", chart.IsExactVersion, "is not an exact version", "write one such as 1.4.0, so that a commit always means the same chart"},
	{"/chart/digest", digestPattern.MatchString, "is not a digest", "write sha256: and 64 hexadecimal digits"},
}

func isRepository(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	return u.Host != "" && u.User == nil && slices.Contains([]string{"https", "http", "oci"}, u.Scheme)
}

// check validates the rules that the schema cannot express. n is the same spec as a document. Fields that are still references or
// placeholders are skipped.
func (s spec) check(n *document.Node) error {
	switch {
	case s.Source == nil && s.Chart == nil:
		return driver.Invalid("", "names no chart", "set source.path to the chart's directory, or chart to a published chart")
	case s.Source == nil && len(s.ValuesFiles) > 0:
		return driver.Invalid("/valuesFiles", "needs a source", "set source.path to the directory of the files")
	}
	for _, rule := range textRules {
		value, _ := n.At(rule.pointer) // nil if absent
		if text := document.As[*string](value); text != nil && !strings.Contains(*text, expression.Placeholder) && !rule.valid(*text) {
			return driver.Invalid(rule.pointer, rule.detail, rule.fix)
		}
	}
	for i, file := range s.ValuesFiles {
		if path.IsAbs(file) || !fs.ValidPath(path.Join(s.Source.Path, file)) {
			return driver.Invalid(fmt.Sprintf("/valuesFiles/%d", i), file+" is outside the repository", "write a path relative to source.path")
		}
	}
	return cluster.CheckAccess(n, clusterPointer)
}
