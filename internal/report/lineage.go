package report

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A Lineage describes where an environment was promoted from, and how far that source has advanced.
type Lineage struct {
	// Environment is the target of the promotion, and Source the environment that it was promoted from.
	Environment string `json:"-"`
	Source      string `json:"source"`
	// Selected are the Units and Stacks that the promotion was limited to, if any.
	Selected []string `json:"-"`
	// SourceRevision is the desired commit of the source that was promoted, SpecificationRevision that of the documents.
	SourceRevision        string `json:"sourceRevision"`
	SpecificationRevision string `json:"specificationRevision"`
	// SourceHead is the source's desired head now, "" when its branch is gone.
	SourceHead string `json:"sourceHead"`
	// Behind counts the source's commits since the promotion. It is -1 if the promoted commit is no longer in its history.
	Behind int `json:"behind"`
	// AtLeast reports that the counting stopped at Behind.
	AtLeast bool `json:"atLeast"`
}

func (l Lineage) String() string {
	s := fmt.Sprintf("%s was promoted from %s at %s (documents of %s)", l.Environment, l.Source,
		Abbreviate(l.SourceRevision), Abbreviate(l.SpecificationRevision))
	if len(l.Selected) > 0 {
		s = wording.Some(l.Selected, 3) + " of " + s
	}
	switch {
	case l.SourceHead == "":
		return s + "; the desired branch of " + l.Source + " does not exist any more"
	case l.Behind < 0:
		return s + "; the desired branch of " + l.Source + " was rewritten since, so promote again"
	case l.Behind == 0:
		return s + ", which is what " + l.Source + " has now"
	}
	ahead := wording.Count(l.Behind, "commit")
	if l.AtLeast {
		ahead = "at least " + ahead
	}
	return s + fmt.Sprintf("; %s is %s ahead of that", l.Source, ahead)
}
