package inspect

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Output is the form in which a List is printed.
type Output string

// The outputs. Name prints "family/name" lines, for scripts.
const (
	Table Output = "table"
	Wide  Output = "wide"
	YAML  Output = "yaml"
	JSON  Output = "json"
	Name  Output = "name"
)

// Outputs lists the outputs.
func Outputs() []string {
	return []string{string(Table), string(Wide), string(YAML), string(JSON), string(Name), string(JSONPath) + "=EXPRESSION",
		string(GoTemplate) + "=TEMPLATE",
		string(CustomColumns) + "=NAME:PATH,..."}
}

// A Query holds the arguments of get.
type Query struct {
	// Selector is a family in the singular or plural, or "all".
	Selector string
	// Name is a qualified name, "" for all.
	Name string
	// Names selects several documents if Name is empty; nil selects all. With the selector "all", each name begins with its
	// family, as in unit/app.
	Names []string
	// NoHeaders leaves the headings out of tables.
	NoHeaders bool
	// Producer keeps only artifacts of this Unit.
	Producer        string
	Environment     string
	AllEnvironments bool
	// These fields select other refs than the environment's, or older commits of them. Each may be "".
	DesiredRef, DesiredRevision   string
	ObservedRef, ObservedRevision string
	Output                        Output
	// Expression is the argument of JSONPath, GoTemplate and CustomColumns.
	Expression string
	// SortBy is a heading of the table, "" for the order by names.
	SortBy string
	// Overview adds the Units by environment to a list of environments.
	Overview bool
	// Screen lays out the Overview as text.
	Screen console.Screen
	// AsList asks for a ResourceList where one document would be printed.
	AsList bool
	// Artifact and Artifacts select the artifacts of a Receipt.
	Artifact  string
	Artifacts bool
	// Labels keep the documents that have all of them.
	Labels map[string]string
}

// chosen returns the families of the selector. An unknown selector has none; Check reports it.
func (q *Query) chosen() []Family {
	chosen, _ := selected(q.Selector)
	return chosen
}

// ShowsUnitStates reports whether the output is a table that includes Units, and so shows their states.
func (q *Query) ShowsUnitStates() bool {
	return q.ShowsRows() && slices.Contains(q.chosen(), observed.UnitFamily)
}

// ShowsRows reports whether the answer is a table.
func (q *Query) ShowsRows() bool {
	return (q.Output == Table || q.Output == Wide) && !q.ofReceipt()
}

// documents reports whether the output needs the contents of the documents.
func (q *Query) documents() bool {
	return !q.ShowsRows() && q.Output != Name
}

// ofReceipt reports whether the artifacts of a Receipt are asked for.
func (q *Query) ofReceipt() bool { return q.Artifact != "" || q.Artifacts }

// Check validates the combination of options. Only an unknown selector is a usage error.
func (q *Query) Check() error {
	chosen, err := selected(q.Selector)
	if err != nil {
		return err
	}
	family := chosen[0]
	if q.Selector == "all" {
		family = ""
	}
	if q.AsList && (q.ShowsRows() || q.Output == Name) {
		return errors.New("--as-list needs -o yaml or -o json")
	}
	if err := q.checkEnvironment(family); err != nil {
		return err
	}
	switch {
	case q.ofReceipt() && (family != observed.ReceiptFamily || q.Name == ""):
		return errors.New("--artifact and --artifacts belong to one Receipt: gitopsctr get receipt NAME --artifacts")
	case q.Artifact != "" && q.Artifacts:
		return errors.New("--artifact and --artifacts exclude each other")
	case q.Producer != "" && family != observed.ArtifactFamily:
		return errors.New("--producer belongs to artifacts")
	case family == "" && q.Name != "":
		return fmt.Errorf("all takes no name; name the family, for example: gitopsctr get unit %s", q.Name)
	}
	if err := q.checkSort(); err != nil {
		return err
	}
	return q.checkNames(family)
}

// checkEnvironment validates the options that select environments, refs and revisions. family is "" for the selector "all".
func (q *Query) checkEnvironment(family Family) error {
	overridesDesired := q.DesiredRef != "" || q.DesiredRevision != ""
	overridesObserved := q.ObservedRef != "" || q.ObservedRevision != ""
	overridesRefs := overridesDesired || overridesObserved
	namesEnvironment := q.Environment != "" || q.AllEnvironments
	switch {
	case family == EnvironmentFamily && (namesEnvironment || overridesRefs):
		return errors.New("environments are those of the working tree: leave out --environment, --all-environments and every ref or revision")
	case family == EnvironmentFamily:
		return nil
	case !namesEnvironment:
		return fmt.Errorf("specify an environment: --environment NAME, or --all-environments for %s of all", q.Selector)
	case q.Environment != "" && q.AllEnvironments:
		return errors.New("--environment and --all-environments exclude each other")
	case q.AllEnvironments && overridesRefs:
		return errors.New("refs and revisions belong to one environment: name it with --environment in place of --all-environments")
	case overridesObserved && family != "" && !takesObserved(family):
		return fmt.Errorf("%s does not depend on the observed ref: leave out --observed-ref and --observed-revision", q.Selector)
	}
	return nil
}

func (q *Query) checkNames(family Family) error {
	if q.Name != "" && family != CandidateFamily {
		check := resource.CheckQualifiedName
		if family != observed.UnitFamily && family != observed.ReceiptFamily && family != observed.ArtifactFamily {
			check = resource.CheckName
		}
		if err := check(q.Name); err != nil {
			return err
		}
	}
	if q.Producer != "" {
		return resource.CheckQualifiedName(q.Producer)
	}
	return nil
}

// ReadsDesired reports whether the answer needs the desired branch.
func (q *Query) ReadsDesired() bool { return q.reads(readsDesired) }

// ReadsObserved reports whether the answer needs the observed branch.
func (q *Query) ReadsObserved() bool { return q.reads(readsObserved) }

func (q *Query) reads(plane func(Family, bool) bool) bool {
	return slices.ContainsFunc(q.chosen(), func(f Family) bool { return plane(f, q.ShowsRows()) })
}

// Family returns the family that is asked for, the first one for "all", and "" for an unknown selector.
func (q *Query) Family() Family {
	chosen := q.chosen()
	if len(chosen) == 0 {
		return ""
	}
	return chosen[0]
}

// OfEnvironments reports whether the Environments themselves are asked for.
func (q *Query) OfEnvironments() bool {
	return q.Family() == EnvironmentFamily
}

// A NotFoundError reports that nothing has the name.
type NotFoundError struct {
	Family Family
	Name   string
	// Where is the environment, or the ref.
	Where string
	// Known are the existing names.
	Known []string
}

func (e *NotFoundError) Error() string {
	s := fmt.Sprintf("no %s %q in %s%s", e.Family, e.Name, e.Where, suggest(e.Name, e.Known))
	if len(e.Known) > 0 && len(e.Known) <= 10 {
		s += "; known: " + wording.List(e.Known)
	}
	return s
}
