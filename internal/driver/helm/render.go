package helm

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"text/template"
	"time"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/chart/common"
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
)

// A renderer runs Helm's actions as dry runs.
type renderer struct {
	*site
	parser *parser
	out    *transcript
	// rolledBack is set while the Unit deploys a rollback.
	rolledBack bool
	// unattended is set for a deployment without a review, which need not find the generated fields.
	unattended bool
	// foundSecret is set once the chart has read a Secret with lookup.
	foundSecret atomic.Bool
}

// A variant is one dry run. Comparing variants shows which fields depend on what, whatever the templates do with it.
type variant struct {
	values tree
	// later renders at another time and as a later revision.
	later bool
	// lenient skips the values schema, which placeholders and varied values need not satisfy.
	lenient bool
	// otherSecrets changes the data of the Secrets that lookup finds.
	otherSecrets bool
}

// render previews an installation or upgrade. It marks the fields that are generated or depend on unknown values, and those
// that depend on secrets.
func (rd *renderer) render(ctx context.Context, s step, c *loadedChart, v values) (*rendering, error) {
	var (
		r, later, varied, lookedUp  *rendering
		err, variedErr, lookedUpErr error
		group                       sync.WaitGroup
	)
	if !rd.unattended || len(v.secret) > 0 {
		group.Go(func() {
			var err error
			if later, err = rd.renderVariant(ctx, s, c, variant{values: v.varied(v.unknown), later: true, lenient: true}); err != nil {
				later, _ = rd.renderVariant(ctx, s, c, variant{values: v.copy(), later: true, lenient: true}) // the chart checks its values
			}
		})
	}
	if len(v.secret) > 0 {
		group.Go(func() {
			varied, variedErr = rd.renderVariant(ctx, s, c, variant{values: v.varied(c.withoutKeywords(v)), lenient: true})
		})
	}
	r, err = rd.renderVariant(ctx, s, c, variant{values: v.copy(), lenient: len(v.unknown) > 0})
	if rd.foundSecret.Load() {
		lookedUp, lookedUpErr = rd.renderVariant(ctx, s, c, variant{values: v.copy(), lenient: true, otherSecrets: true})
	}
	if group.Wait(); err != nil {
		return nil, &driver.Error{Op: "render the chart", Detail: redactDiffering(redactDiffering(err.Error(), variedErr), lookedUpErr), Err: err}
	}
	r.compare(later, func(b *object, pointers []string) { b.unknown = pointers })
	if len(v.secret) > 0 {
		rd.markSensitive(r, varied)
	}
	r.compare(lookedUp, (*object).addSensitive) // a chart that parses such a Secret marks nothing, and its data is redacted only
	rd.out.secrets.addDerived(r)
	return r, nil
}

func (b *object) addSensitive(pointers []string) {
	b.sensitive = append(b.sensitive, slices.DeleteFunc(pointers, func(pointer string) bool { return pointer == "/metadata/name" })...)
}

// markSensitive marks the fields that differ in a rendering with other secret values. Where that rendering failed or lacks an
// object, any field may come from a secret.
func (rd *renderer) markSensitive(r, varied *rendering) {
	absent := r.compare(varied, (*object).addSensitive)
	for _, b := range absent {
		b.sensitive = []string{"/metadata/annotations"}
		for _, key := range slices.Sorted(maps.Keys(b.Body().Object)) {
			if !slices.Contains([]string{"apiVersion", "kind", "metadata"}, key) {
				b.sensitive = append(b.sensitive, "/"+key)
			}
		}
	}
	if len(absent) > 0 && !rd.unattended {
		rd.out.warn("the content of %s is hidden and is not compared in a review, because the chart parses or checks a secret value; "+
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
func (rd *renderer) renderVariant(ctx context.Context, s step, c *loadedChart, v variant) (*rendering, error) {
	loaded, err := c.load()
	if err != nil {
		return nil, err
	}
	config := action.NewConfiguration()
	config.KubeClient, config.Releases = &kubefake.PrintingKubeClient{Out: io.Discard}, storage.Init(helmstorage.NewMemory())
	if config.Capabilities, err = rd.capabilities(); err != nil {
		return nil, err
	}
	config.CustomTemplateFuncs = template.FuncMap{}
	if rd.cluster != nil {
		config.RESTClientGetter = rd.helm.config.RESTClientGetter
		if config.CustomTemplateFuncs["lookup"], err = rd.lookup(v.otherSecrets); err != nil {
			return nil, err
		}
	}
	revision := rd.history.nextRevision() - 1
	if v.later {
		const shift = 400*24*time.Hour + time.Hour + time.Minute + time.Second // changes every part of a date
		revision, config.CustomTemplateFuncs["now"] = revision+1, func() time.Time { return time.Now().Add(shift) }
	}
	crds, err := rd.crdsOf(c, loaded, v.values)
	if err != nil {
		return nil, err
	}
	if rd.spec.appliesCRDs(s, rd.rolledBack) {
		config.Capabilities.APIVersions = append(config.Capabilities.APIVersions, servedBy(crds)...)
	}
	var rendered releaser.Releaser
	if s == install {
		dry := newInstall(config, rd.spec, rd.self)
		dry.DryRunStrategy, dry.SkipSchemaValidation = action.DryRunServer, v.lenient
		rendered, err = dry.RunWithContext(ctx, loaded, v.values)
	} else if err = config.Releases.Create(&release.Release{Name: rd.spec.ReleaseName, Namespace: rd.spec.Namespace, Version: revision,
		Info: &release.Info{Status: status.StatusDeployed}}); err == nil {
		dry := newUpgrade(config, rd.spec, rd.self)
		dry.DryRunStrategy, dry.SkipSchemaValidation = action.DryRunServer, v.lenient
		rendered, err = dry.RunWithContext(ctx, rd.spec.ReleaseName, loaded, v.values)
	}
	if err != nil {
		return nil, err
	}
	next, ok := rendered.(*release.Release)
	if !ok {
		return nil, fmt.Errorf("the release has the unsupported format %T", rendered)
	}
	r, err := rd.parser.read(next)
	if err == nil {
		r.crds = crds
	}
	return r, err
}

func (rd *renderer) capabilities() (*common.Capabilities, error) {
	if rd.cluster != nil {
		return rd.helm.capabilities()
	}
	version, err := common.ParseKubeVersion(chart.KubeVersion)
	if err != nil {
		return nil, err
	}
	capabilities := common.DefaultCapabilities.Copy()
	capabilities.KubeVersion, capabilities.APIVersions = *version, slices.Clone(capabilities.APIVersions)
	return capabilities, nil
}
