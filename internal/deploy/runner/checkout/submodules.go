package checkout

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// checkSubmodules warns about the submodules that the call fetched although their updates would not redeploy the Unit.
func (c *Checkout) checkSubmodules() {
	missed := slices.DeleteFunc(c.files.Fetched(), c.inputs.Covers)
	if len(missed) == 0 {
		return
	}
	for _, module := range c.analysis.Modules() { // validation has warned about these
		if submodule, found := c.index.SubmoduleOf(module); found {
			missed = slices.DeleteFunc(missed, func(name string) bool { return name == submodule })
		}
	}
	if len(missed) > 0 {
		inputs := flowList(c.call.Source.ExtraInputs, missed)
		c.call.Warn(report.Explain("this Unit fetched Git submodules that are not inputs, so their updates do not redeploy the Unit: %s", report.Names(missed)).
			Advising("set `extraInputs: %s` in `spec.source`", inputs))
	}
}
