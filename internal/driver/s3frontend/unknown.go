package s3frontend

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// withoutUnknown returns the spec of a plan without the inputs that are known only after an apply, and their names. Last values
// would compare the old bundle with the old bucket, and find nothing to do.
func withoutUnknown(u driver.Unit) (spec *document.Node, unknown []string) {
	inputs := u.Spec.Get("inputs")
	for _, pointer := range slices.Concat(u.Unknown, expression.Placeholders(u.Spec)) {
		below, isInput := strings.CutPrefix(pointer, "/inputs/")
		if name, _, _ := strings.Cut(below, "/"); isInput && inputs.Has(name) {
			inputs, unknown = inputs.Without(name), append(unknown, name)
		}
	}
	return u.Spec.With("inputs", inputs), unknown
}

// planUnknown is the plan of a site whose files cannot be compared.
func (d *Driver) planUnknown(u driver.Unit, spec spec, reason string) driver.Plan {
	const unknown = "(known after apply)"
	address := "s3://" + cmp.Or(spec.Inputs.Bucket, unknown)
	text := d.options.Mask.String(fmt.Sprintf("Would publish %s to %s. The changes are unknown: %s\n",
		cmp.Or(spec.Inputs.Bundle, unknown), address, reason))
	_, _ = io.WriteString(u.Log, text) // a full log must not stop the plan
	return driver.Plan{Text: text, Changes: driver.Changes{Update: 1, Resources: []driver.ResourceChange{{Address: address, Action: "update"}}}}
}
