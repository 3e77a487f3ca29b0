package ledger

import "slices"

// withdrawnElsewhere returns an obstacle for each of some versions whose code isWithdrawnElsewhere.
func (l *Ledger) withdrawnElsewhere(environment string, versions map[string]Version) (obstacles []obstacle) {
	for service, v := range versions {
		if l.isWithdrawnElsewhere(environment, service, v.Code) {
			obstacles = append(obstacles, obstacle{service: service, reason: "was rolled back in another target", forbids: true})
		}
	}
	return obstacles
}

// isWithdrawnElsewhere reports whether a target lacks some code of a service, and another one has rolled that back and not taken it again.
func (l *Ledger) isWithdrawnElsewhere(environment, service string, code Number) bool {
	if l.Version(environment, service).Code == code {
		return false
	}
	return slices.ContainsFunc(l.withdrawals, func(w withdrawal) bool {
		inSibling := w.service == service && w.environment != environment && w.environment != l.Source
		return inSibling && w.version.Code == code && w.restored.Code != code && l.entries[w.place].version.Code != code
	})
}
