package report

import "slices"

// A LeftOut is a service whose documents a run did not apply. The service keeps its release and its settings.
type LeftOut struct {
	// Service is the name of a Stack, or of the first of a group of direct Units.
	Service string `json:"service"`
	// Units are the qualified names of its Units, sorted.
	Units []string `json:"units"`
	// Reason completes the sentence "SERVICE is left out: ". Remedy is the command that removes the cause, or "".
	Reason string `json:"reason"`
	Remedy string `json:"remedy,omitempty"`
}

func (l LeftOut) String() string {
	text := l.Service + " is left out: " + l.Reason
	if l.Remedy != "" {
		text += "; to release it: " + l.Remedy
	}
	return text
}

// UnitsLeftOut returns the Units of all the services, sorted.
func UnitsLeftOut(services []LeftOut) []string {
	var units []string
	for _, service := range services {
		units = append(units, service.Units...)
	}
	slices.Sort(units)
	return slices.Compact(units)
}
