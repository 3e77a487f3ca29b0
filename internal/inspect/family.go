package inspect

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Family is a type of resource that get can list.
type Family = observed.Family

// EnvironmentFamily are the authored Environments of the working tree.
const EnvironmentFamily Family = "environment"

// CandidateFamily are proposed changes of a desired branch. They are branches, not documents.
const CandidateFamily Family = "candidate"

// families are all families in the order in which they are shown together.
var families = []Family{
	EnvironmentFamily, observed.UnitFamily, observed.StackFamily, observed.StackTemplateFamily,
	observed.PromotionFamily, observed.ReceiptFamily, observed.ArtifactFamily, CandidateFamily,
}

// Selectors lists the plural names of the families.
func Selectors() []string {
	out := []string{"all"}
	for _, f := range families {
		out = append(out, string(f)+"s")
	}
	return out
}

// CheckSelector returns an error for an unknown name.
func CheckSelector(selector string) error {
	_, err := selected(selector)
	return err
}

// selected returns the families that a selector names; singular and plural are the same.
func selected(selector string) ([]Family, error) {
	if selector == "all" {
		return families[1 : len(families)-1], nil // documents of an environment
	}
	for _, f := range families {
		if selector == string(f) || selector == string(f)+"s" {
			return []Family{f}, nil
		}
	}
	return nil, fmt.Errorf("there is nothing called %q to get%s; one of %s", selector,
		suggest(strings.ToLower(selector), Selectors()), strings.Join(Selectors(), ", "))
}

// columns are the headings of a family's table.
func columns(f Family, wide bool) []string {
	switch f {
	case EnvironmentFamily:
		return []string{"NAME", "DESIRED", "OBSERVED", "RECONCILIATION"}
	case CandidateFamily:
		return []string{"NAME", "CHANGE", "UNITS", "STATE", "WAITS-FOR", "PULL-REQUEST"}
	case observed.UnitFamily:
		return []string{"NAME", "KIND", "PARTITION", "DESIRED", "OBSERVATION", "RECONCILIATION", "REASON"}
	case observed.StackFamily:
		if wide {
			return []string{"NAME", "UID", "TEMPLATE", "TEMPLATE-UID", "TEMPLATE-DIGEST", "PARTITION", "STRUCTURAL",
				"ACTIVE", "TOPOLOGY", "OBSERVATION", "STATE"}
		}
		return []string{"NAME", "TEMPLATE", "TEMPLATE-DIGEST", "PARTITION", "UNITS", "OBSERVATION", "STATE"}
	case observed.StackTemplateFamily:
		if wide {
			return []string{"NAME", "UID", "CONTENT-DIGEST", "ACQUISITION", "SOURCE", "PARAMETERS", "UNITS",
				"PARTITION", "REFERENCES", "STATE"}
		}
		return []string{"NAME", "CONTENT-DIGEST", "SOURCE", "PARAMETERS", "UNITS", "PARTITION", "REFERENCES", "STATE"}
	case observed.PromotionFamily:
		return []string{"NAME", "SOURCE", "PARTITION", "DESIRED-REVISION", "OBSERVED-REVISION", "SPECIFICATION-REVISION"}
	case observed.ReceiptFamily:
		return []string{"NAME", "KIND", "PARTITION", "OBSERVATION", "ARTIFACTS"}
	case observed.ArtifactFamily:
		return []string{"NAME", "KIND", "PARTITION", "AUTHENTICATION"}
	}
	return nil
}

// readsDesired and readsObserved report whether listing a family needs the desired or the observed branch. rows is true for a table, whose
// columns show states that the documents alone do not have.
func readsDesired(f Family, rows bool) bool { return f != EnvironmentFamily || rows }

func readsObserved(f Family, rows bool) bool {
	switch f {
	case observed.ReceiptFamily, observed.ArtifactFamily:
		return true
	case EnvironmentFamily, observed.UnitFamily, observed.StackFamily:
		return rows
	}
	return false
}

// takesObserved reports whether a family accepts --observed-ref and --observed-revision.
func takesObserved(f Family) bool {
	return f != observed.StackTemplateFamily && f != observed.PromotionFamily
}
