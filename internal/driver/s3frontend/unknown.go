package s3frontend

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// withoutUnknown returns the Unit's spec without the inputs that are known only after another Unit's apply, and the names of
// these inputs. A plan with their last values would compare the old bundle with the old bucket, and find nothing to do.
func withoutUnknown(u driver.Unit) (spec *document.Node, unknown []string) {
	inputs := u.Spec.Get("inputs")
	for _, pointer := range slices.Concat(u.Unknown, expression.Placeholders(u.Spec)) {
		below, isInput := strings.CutPrefix(pointer, "/inputs/")
		if name, _, _ := strings.Cut(below, "/"); isInput && inputs.Has(name) {
			inputs = inputs.Without(name)
			unknown = append(unknown, name)
		}
	}
	return u.Spec.With("inputs", inputs), unknown
}

// planUnknown returns the plan for a site whose files cannot be compared. atRisk has the foreign objects that the release may
// remove or overwrite.
func (d *Driver) planUnknown(ctx context.Context, u driver.Unit, spec spec, atRisk difference, reason string) (driver.Plan, error) {
	const unknown = "(known after apply)"
	site := "s3://" + cmp.Or(spec.Inputs.Bucket, unknown)
	text := fmt.Sprintf("Would publish %s to %s. The changes are unknown: %s\n", cmp.Or(spec.Inputs.Bundle, unknown), site, reason)
	if len(atRisk.foreign) > 0 {
		text += "These objects are deleted unless the bundle has them:\n" + foreignText(atRisk.foreign)
	}
	if len(atRisk.overwritten) > 0 {
		text += "The bundle overwrites these objects:\n" + foreignText(atRisk.overwritten)
	}
	text = d.options.Mask.String(text)
	_, _ = io.WriteString(u.Log, text) // a full log must not stop the plan
	changes := atRisk.changes(spec.Inputs.Bucket)
	changes.Update = 1
	changes.Resources = append(changes.Resources, driver.ResourceChange{Address: site, Action: "update"})
	return review(ctx, u, spec, atRisk, driver.Plan{Text: text, Changes: changes})
}
