package report

import "strings"

// An Actor is the user who has started an operation.
type Actor struct {
	Name string
	// Run is the URL of the CI job, or "".
	Run string
}

const actorSeparator = " in "

// String returns the text that Receipts, holds and commits store.
func (a Actor) String() string {
	if a.Name == "" || a.Run == "" {
		return a.Name
	}
	return a.Name + actorSeparator + a.Run
}

// ParseActor reads the stored text of an Actor. A text that does not end with a URL is only a name.
func ParseActor(stored string) Actor {
	name, run, found := strings.CutLast(stored, actorSeparator)
	if !found || name == "" {
		return Actor{Name: stored}
	}
	isHTTP := strings.HasPrefix(run, "https://") || strings.HasPrefix(run, "http://")
	if !isHTTP || strings.Contains(run, " ") {
		return Actor{Name: stored}
	}
	return Actor{Name: name, Run: run}
}
