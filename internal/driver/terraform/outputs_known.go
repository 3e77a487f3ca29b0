package terraform

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// knowsOutputs reports whether the plan already holds what the output command would return after the apply. The tool stores an
// output whose planned value is wholly known without evaluating it again, even if a provider then returns something else.
func (p *plan) knowsOutputs(observe []string) bool {
	if p.origin == fromState {
		return true
	}
	if p.origin != fromJSON || p.partial != "" { // a partial apply leaves some outputs as they were
		return false
	}
	known := func(name string) bool { return p.outputs[name] != nil && !anyTrue(p.outputs[name].AfterUnknown) }
	for name := range p.declared {
		if p.sensitive(name) && !known(name) { // its value must still be learned, to be redacted
			return false
		}
	}
	size := 0
	for _, name := range observe {
		if !known(name) || p.values[name].IsNull() {
			return false
		}
		size += len(document.CanonicalJSON(p.values[name]))
	}
	return size <= maxObserved
}
