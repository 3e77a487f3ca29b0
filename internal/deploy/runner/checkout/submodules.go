package checkout

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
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
		c.call.Warn(fmt.Sprintf("it fetched Git submodules that are not inputs, so their updates do not redeploy the Unit: %s; "+
			"set in spec.source: extraInputs: %s", wording.Some(missed, 3), flowList(c.call.Source.ExtraInputs, missed)))
	}
}
