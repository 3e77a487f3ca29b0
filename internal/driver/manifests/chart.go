package manifests

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/template"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/generated"
)

// A chartRendering is a rendered chart, with warnings about where it differs from a release that Helm would install.
type chartRendering struct {
	Manifest []byte
	// Unstable is set if the chart uses random or time functions, so that another rendering can differ. Generated lists the fields
	// that differ.
	Unstable  bool
	Generated []generated.Field
	Warnings  []string
	// ValueReads are the chart's chart.ValueReads.
	ValueReads []string
}

// examineChart renders a chart for the payload, and finds out where the result differs from a release that Helm would install. It
// runs in the child process, and renders the chart several times:
//
//   - First with stand-ins for the random and time functions (package generated). If the chart calls none, that is the payload.
//   - Otherwise with the real functions for the payload, and with other stand-ins to find the generated fields.
//   - Finally as an upgrade, to warn if the chart would then render other objects.
func examineChart(ctx context.Context, request chart.Request) (out chartRendering, err error) {
	var lookups []string
	render := func(upgrade bool, standIns template.FuncMap) ([]byte, error) {
		funcs := generated.Ordered()
		maps.Copy(funcs, standIns)
		funcs["lookup"] = func(_, kind, namespace, name string) map[string]any {
			lookups = append(lookups, strings.TrimSpace(manifest.ID{Kind: kind, Namespace: namespace, Name: name}.String()))
			return map[string]any{}
		}
		return chart.Render(ctx, request, chart.Variant{Upgrade: upgrade, Funcs: funcs})
	}
	standIns := generated.First()
	first, firstErr := render(false, standIns.Funcs())
	out.Manifest, err = first, firstErr
	out.Unstable = standIns.Used
	if out.Unstable { // the payload must have real values, not stand-ins
		lookups = nil
		out.Manifest, err = render(false, nil)
	}
	if err != nil {
		return out, err
	}
	loaded, err := request.Load()
	if err != nil {
		return out, err
	}
	out.ValueReads = chart.ValueReads(loaded)
	if len(lookups) > 0 {
		out.warn("the chart calls lookup, which finds nothing during rendering: %s; set the values that it looks for",
			slices.Compact(slices.Sorted(slices.Values(lookups))))
	}
	if out.Unstable {
		second, err := render(false, generated.Second().Funcs())
		if firstErr != nil || err != nil { // the chart rejects a stand-in, so compare with a second real rendering instead
			if second, err = render(false, nil); err != nil {
				return out, err
			}
			first = second
		}
		out.findGenerated(first, second)
	}
	if firstErr == nil {
		out.compareWithUpgrade(first, func() ([]byte, error) { return render(true, generated.First().Funcs()) })
	}
	return out, nil
}

// findGenerated compares the manifest with two other renderings. It lists the fields that differ in the manifest's header, and
// warns about them.
func (r *chartRendering) findGenerated(first, second []byte) {
	actual := parse(r.Manifest)
	fields, matched := generated.Find(actual, parse(first), parse(second))
	var names []string
	if !matched {
		names = []string{"its list of objects"}
	}
	for _, f := range fields {
		if o := actual[f.Object]; len(deployed(manifest.Objects{o})) > 0 {
			names = append(names, strings.ReplaceAll(f.Pointer, "/", ".")+" of "+o.String())
		}
	}
	r.Manifest = append(generated.Header(fields), r.Manifest...)
	r.Generated = fields
	if len(names) > 0 {
		r.warn("the chart renders differently each time: %s; any change to the Unit or its source replaces the live value; "+
			"set the value in the chart's values, refer to an existing Secret", names)
	}
}

// compareWithUpgrade warns if the chart renders differently as an upgrade, because the payload is always rendered as an
// installation. render returns the rendering as an upgrade.
func (r *chartRendering) compareWithUpgrade(install []byte, render func() ([]byte, error)) {
	var names []string
	upgrade, err := render()
	switch {
	case err != nil && r.Unstable:
		return // charts that generate passwords often refuse an upgrade without lookup, and findGenerated has warned about those
	case err != nil:
		names = []string{"it fails as an upgrade"}
	case bytes.Equal(install, upgrade):
		return
	default:
		for _, change := range diff.Manifests(deployed(parse(install)), deployed(parse(upgrade))) {
			names = append(names, change.String())
		}
	}
	if len(names) > 0 {
		r.warn("the chart depends on .Release.IsUpgrade, IsInstall or Revision, but is always rendered as a first installation: %s; "+
			"check that this suits an upgrade", names)
	}
}

// warn adds a warning. The one verb in format receives the first ten names and the number of the others.
func (r *chartRendering) warn(format string, names []string) {
	const shown = 10
	if len(names) > shown {
		names = append(names[:shown:shown], fmt.Sprintf("%d more", len(names)-shown))
	}
	r.Warnings = append(r.Warnings, fmt.Sprintf(format, strings.Join(names, ", "))+", or deploy the chart with a HelmRelease Unit")
}

func parse(text []byte) manifest.Objects {
	all, _ := manifest.Read(map[string][]byte{manifestFile: text}) // the parent process reports invalid manifests
	return all
}

// deployed returns the objects and hooks that a release deploys, which are all but the test hooks.
func deployed(all manifest.Objects) manifest.Objects {
	regular, hooks, _ := all.SplitHooks()
	return append(regular, hooks...)
}
