package helm

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// generatedDifferences returns the addresses of the objects that differ from an adopted release only in fields that the chart generates,
// as with now or randAlphaNum. differences has an entry for each effect of the intent.
//
// A chart may generate a password only because the Unit lacks the value that the old job passed. So the chart is rendered with the
// values of the release too, and a field counts only if it is generated in both cases.
func (o *operation) generatedDifferences(ctx context.Context, in *intent, differences []diff.Change) (addresses []string) {
	generates := func(e effect) bool { return e.next != nil && len(e.next.unknown) > 0 }
	if !slices.ContainsFunc(in.effects, generates) {
		return nil
	}
	asReleased, err := o.renderer.render(ctx, in.step, in.chart, values{tree: o.history.current().Config})
	if err != nil { // the values may be those of another version of the chart
		return nil
	}
	objects := slices.Concat(asReleased.objects, asReleased.hooks)
	for i, difference := range differences {
		at := slices.IndexFunc(objects, func(obj object) bool { return obj.Key() == difference.Key() })
		if e := in.effects[i]; at >= 0 && generates(e) && differsOnlyIn(difference, e.next.unknown) && differsOnlyIn(difference, objects[at].unknown) {
			addresses = append(addresses, difference.String())
		}
	}
	return addresses
}

// differsOnlyIn reports whether a change is confined to some generated fields. A hook that replaces a Secret is not compared with it, so
// any generated field explains that change.
func differsOnlyIn(c diff.Change, generated []string) bool {
	if c.Action == diff.Replace {
		return c.Hook && c.IsSecret() && len(generated) > 0
	}
	isOther := func(pointer string) bool { return !below(pointer, generated) }
	return c.Action == diff.Update && !slices.ContainsFunc(diff.Differing(c.Before, c.After), isOther)
}
