package helm

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"text/template"
	"time"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/chart/common"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	kubefake "helm.sh/helm/v4/pkg/kube/fake"
	releaser "helm.sh/helm/v4/pkg/release"
	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	"helm.sh/helm/v4/pkg/storage"
	helmstorage "helm.sh/helm/v4/pkg/storage/driver"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A variant is one dry run. Comparing variants shows which fields depend on what, whatever the templates do with it.
type variant struct {
	values tree
	// later renders at another time and as a later revision.
	later bool
	// lenient skips the values schema, which placeholders and varied values need not satisfy.
	lenient bool
}

// render previews an installation or upgrade. It marks the fields that are generated or depend on unknown values, and those
// that depend on secret values.
func (o *operation) render(ctx context.Context, s step, c *loadedChart, v values) (*rendering, error) {
	variants := []variant{{values: v.copy(), lenient: len(v.unknown) > 0}}
	if !o.unattended || len(v.secret) > 0 {
		variants = append(variants, variant{values: v.varied(v.unknown), later: true, lenient: true})
	}
	if len(v.secret) > 0 {
		variants = append(variants, variant{values: v.varied(v.secret), lenient: true})
	}
	results, failures := make([]*rendering, len(variants)), make([]error, len(variants))
	var group sync.WaitGroup
	for i := range variants {
		group.Go(func() { results[i], failures[i] = o.renderVariant(ctx, s, c, variants[i]) })
	}
	if group.Wait(); failures[0] != nil {
		return nil, &driver.Error{Op: "render the chart", Detail: o.secrets.redact(failures[0].Error()), Err: failures[0]}
	}
	if len(variants) == 1 {
		return results[0], nil
	}
	if failures[1] != nil { // the chart checks its values
		results[1], _ = o.renderVariant(ctx, s, c, variant{values: v.copy(), later: true, lenient: true}) // nil marks nothing
	}
	results[0].compare(results[1], func(b *object, pointers []string) { b.unknown = pointers })
	if len(results) > 2 {
		o.markSensitive(results[0], results[2])
	}
	return results[0], nil
}

// markSensitive marks the fields that differ in a rendering with other secret values. Where that rendering failed or lacks an
// object, any field may come from a secret.
func (o *operation) markSensitive(r, varied *rendering) {
	absent := r.compare(varied, func(b *object, pointers []string) {
		b.sensitive = slices.DeleteFunc(pointers, func(pointer string) bool { return pointer == "/metadata/name" })
	})
	for _, b := range absent {
		b.sensitive = []string{"/metadata/annotations"}
		for _, key := range slices.Sorted(maps.Keys(b.Body().Object)) {
			if !slices.Contains([]string{"apiVersion", "kind", "metadata"}, key) {
				b.sensitive = append(b.sensitive, "/"+key)
			}
		}
	}
	if len(absent) > 0 && !o.unattended {
		o.warn("the content of %s is hidden and is not compared in a review, because the chart parses or checks a secret value; "+
			"pass each secret as a value of its own, and encrypt no other settings", wording.Count(len(absent), "object"))
	}
}

// compare passes each object and the fields that differ in another rendering to mark. It returns the objects that the other
// rendering lacks: all, if that is nil.
func (r *rendering) compare(other *rendering, mark func(*object, []string)) (absent []*object) {
	other = cmp.Or(other, &rendering{})
	for _, pair := range [][2][]object{{r.objects, other.objects}, {r.hooks, other.hooks}} {
		ours, unmatched := pair[0], slices.Clone(pair[1])
		matched := make([]bool, len(ours))
		for _, same := range []func(a, b object) bool{
			func(a, b object) bool { return a.ID == b.ID },
			func(a, b object) bool { return a.Kind == b.Kind && a.Template == b.Template }, // its name is generated
		} {
			for i := range ours {
				at := slices.IndexFunc(unmatched, func(b object) bool { return !matched[i] && same(ours[i], b) })
				if at < 0 {
					continue
				}
				if ours[i].Content != unmatched[at].Content {
					mark(&ours[i], diff.Differing(ours[i].Body(), unmatched[at].Body()))
				}
				matched[i], unmatched = true, slices.Delete(unmatched, at, at+1)
			}
		}
		for i := range ours {
			if !matched[i] {
				absent = append(absent, &ours[i])
			}
		}
	}
	return absent
}

// renderVariant runs Helm's action as a dry run. Only lookup reaches the cluster: the objects are checked later, because their
// types and namespace may not exist yet.
func (o *operation) renderVariant(ctx context.Context, s step, c *loadedChart, v variant) (*rendering, error) {
	loaded, err := c.load()
	if err != nil {
		return nil, err
	}
	config := action.NewConfiguration()
	config.KubeClient, config.Releases = &kubefake.PrintingKubeClient{Out: io.Discard}, storage.Init(helmstorage.NewMemory())
	if config.Capabilities, err = o.capabilities(); err != nil {
		return nil, err
	}
	if o.cluster != nil {
		config.RESTClientGetter = o.helm.config.RESTClientGetter
	}
	revision := o.history.nextRevision() - 1
	if v.later {
		const shift = 400*24*time.Hour + time.Hour + time.Minute + time.Second // changes every part of a date
		revision, config.CustomTemplateFuncs = revision+1, template.FuncMap{"now": func() time.Time { return time.Now().Add(shift) }}
	}
	crds, err := o.crdsOf(c, loaded, v.values)
	if err != nil {
		return nil, err
	}
	if o.appliesCRDs(s) {
		config.Capabilities.APIVersions = append(config.Capabilities.APIVersions, servedBy(crds)...)
	}
	var rendered releaser.Releaser
	if s == install {
		dry := o.installAction(config)
		dry.DryRunStrategy, dry.SkipSchemaValidation = action.DryRunServer, v.lenient
		rendered, err = dry.RunWithContext(ctx, loaded, v.values)
	} else if err = config.Releases.Create(&release.Release{Name: o.spec.ReleaseName, Namespace: o.spec.Namespace, Version: revision,
		Info: &release.Info{Status: status.StatusDeployed}}); err == nil {
		dry := o.upgradeAction(config)
		dry.DryRunStrategy, dry.SkipSchemaValidation = action.DryRunServer, v.lenient
		rendered, err = dry.RunWithContext(ctx, o.spec.ReleaseName, loaded, v.values)
	}
	if err != nil {
		return nil, err
	}
	next, ok := rendered.(*release.Release)
	if !ok {
		return nil, fmt.Errorf("the release has the unsupported format %T", rendered)
	}
	r, err := o.read(next)
	if err == nil {
		r.crds = crds
	}
	return r, err
}

func (o *operation) capabilities() (*common.Capabilities, error) {
	if o.cluster != nil {
		return o.helm.capabilities()
	}
	version, err := common.ParseKubeVersion(chart.KubeVersion)
	if err != nil {
		return nil, err
	}
	capabilities := common.DefaultCapabilities.Copy()
	capabilities.KubeVersion, capabilities.APIVersions = *version, slices.Clone(capabilities.APIVersions)
	return capabilities, nil
}

// appliesCRDs reports whether a step applies the crds/ directory. A rollback never downgrades it.
func (o *operation) appliesCRDs(s step) bool {
	return s == install && o.spec.CRDs != skipCRDs || s == upgrade && o.spec.CRDs == upgradeCRDs && !o.unit.RolledBack
}

// crdsOf returns the crds/ directories of a chart and of the dependencies that the values enable.
func (o *operation) crdsOf(c *loadedChart, loaded *helmchart.Chart, v tree) (crds []object, err error) {
	if o.spec.CRDs == skipCRDs || len(loaded.CRDObjects()) == 0 {
		return nil, nil
	}
	if len(loaded.Dependencies()) > 0 { // Helm cannot process the same copy twice
		if loaded, err = c.load(); err != nil {
			return nil, err
		}
		if err := chartutil.ProcessDependencies(loaded, values{tree: v}.copy()); err != nil {
			return nil, err
		}
	}
	for _, file := range loaded.CRDObjects() {
		objects, err := o.objectsOf(string(file.File.Data))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file.Filename, err)
		}
		crds = append(crds, objects...)
	}
	return crds, nil
}

// servedBy returns the entries that definitions add to .Capabilities.APIVersions.
func servedBy(crds []object) (versions []string) {
	for _, crd := range crds {
		kind := manifest.DefinedKind(crd.Content)
		for _, version := range manifest.ServedVersions(crd.Content) {
			versions = append(versions, kind.Group+"/"+version, kind.Group+"/"+version+"/"+kind.Kind)
		}
	}
	return versions
}
