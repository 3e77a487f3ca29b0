package ledger

import "slices"

// Reapply asks to deploy the present versions of some services again. Unlike a converge, it covers no producer.
func (l *Ledger) Reapply(environment string, services ...string) Request {
	versions := map[string]Version{}
	for _, service := range services {
		versions[service] = l.Version(environment, service)
	}
	return l.previewed(environment, Request{versions: versions, reapplies: true})
}

// withoutPremature returns the covered services of a request without those that it must not start. A reapply must not finish the
// promotion of a service before that of the producer which a converge would deploy first.
func (l *Ledger) withoutPremature(environment string, r Request, covered []string) []string {
	if !r.reapplies || !l.IncludesProducer {
		return covered
	}
	return slices.DeleteFunc(slices.Clone(covered), func(service string) bool {
		producer := l.Producer[service]
		return producer != "" && l.IsSuspended(environment, producer) && !slices.Contains(covered, producer)
	})
}
