package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// An Overview shows what is deployed in each environment. The sources of promotions precede their targets.
type Overview []EnvironmentStatus

// An EnvironmentStatus is one column of an Overview.
type EnvironmentStatus struct {
	Name string `json:"name"`
	// Error is set instead of the other fields if the environment cannot be read.
	Error string `json:"error,omitzero"`
	// Hold joins the reasons of the Holds.
	Hold  string         `json:"hold,omitzero"`
	Holds []HoldStatus   `json:"holds,omitempty"`
	Units []UnitOverview `json:"units"`
	// Undeployed lists the pushed changes that no run has applied. It is nil if pushed changes reach the environment only by promotion,
	// or if no source branch contains the environment.
	Undeployed *Undeployed       `json:"undeployed,omitzero"`
	Promotion  *PendingPromotion `json:"promotion,omitzero"`
	// Advice is the step that concerns no single Unit; see Next.
	Advice Advice `json:"-"`
	// Services shorten the selections in advice.
	Services Services `json:"-"`
}

// A StatusTable reports the Units of one environment.
type StatusTable struct{ EnvironmentStatus }

func (StatusTable) event() {}

// A UnitOverview is one cell of an Overview.
type UnitOverview struct {
	Unit   string `json:"unit"`
	State  State  `json:"state"`
	Reason string `json:"reason"`
	Flags  []Flag `json:"flags"`
	// Deployed describes the last successful deployment, or the published manifests of a materialized Unit.
	Deployed *Deployment `json:"deployed,omitzero"`
	// LastRun is the time of the last driver run, successful or not, in RFC 3339 format.
	LastRun string `json:"lastRun,omitzero"`
	// Details explain the flags, and name the next command.
	Details []Detail `json:"details,omitzero"`
	Advice  Advice   `json:"-"`
	// Tests are the Units that an advised command selects with this one.
	Tests []string `json:"-"`
	// LeftOut is set if the next promotion would leave out the Unit's service.
	LeftOut bool `json:"-"`
	// Failure is the last driver run if it did not succeed.
	Failure *FailedAttempt `json:"-"`
}

// A Detail is one line below a Unit. Kind is its label, such as "attempt" or "next".
type Detail struct {
	Kind string `json:"kind"`
	Text string `json:"text"`
	// Brief, if set, replaces Text in a brief report.
	Brief string `json:"-"`
	// Reason is set if Text is the reason of the Unit's state. A brief report words it itself.
	Reason reason.List `json:"-"`
}

// Has reports whether the Unit has any of the flags.
func (u *UnitOverview) Has(flags ...Flag) bool {
	return slices.ContainsFunc(flags, func(flag Flag) bool { return slices.Contains(u.Flags, flag) })
}

// NeedsOperator reports whether the Unit's last run went wrong, or something keeps the next one from starting.
func (u *UnitOverview) NeedsOperator() bool {
	return !u.Has(FlagRunning) && u.Has(FlagFailed, FlagBlocked, FlagUnfinished, FlagLocked)
}

// A Deployment identifies the deployed version of a Unit.
type Deployment struct {
	// Version is a short label: the chart and the first image, or else the commit.
	Version        string   `json:"version"`
	SourceRevision string   `json:"sourceRevision,omitzero"`
	Images         []string `json:"images,omitzero"`
	// Time is the time of the Receipt, in RFC 3339 format.
	Time string `json:"time,omitzero"`
	// Release replaces Version in a brief report and in a summary.
	Release ReleaseName `json:"-"`
}

// A Flag marks a Unit that is not simply deployed and up to date.
type Flag string

// The flags for a Unit's own condition. A Unit has at most one of these.
const (
	FlagFailed       Flag = "failed"       // its last run failed, or its records are invalid
	FlagBlocked      Flag = "blocked"      // the review of its plan stopped its last run
	FlagUnfinished   Flag = "unfinished"   // its last run has not recorded an end, or skipped part of the Unit
	FlagPending      Flag = "pending"      // it is ready to run
	FlagWaiting      Flag = "waiting"      // it cannot run yet
	FlagDeleting     Flag = "deleting"     // it is marked for deletion
	FlagMaterialized Flag = "materialized" // its manifests are only published; no driver deploys them
)

// The flags that a Unit can have in addition.
const (
	FlagHeld       Flag = "held"       // a hold freezes it
	FlagBehind     Flag = "behind"     // the next promotion would change it
	FlagUndeployed Flag = "undeployed" // a pushed commit changes it, and no run has applied that commit
	FlagLocked     Flag = "locked"     // a lease or unsaved state keeps it from running
	FlagRunning    Flag = "running"    // a run that is still going holds its lease
)

// Undeployed lists the changes that are pushed, and that no run has applied.
type Undeployed struct {
	// Branch and Revision name the pushed commit.
	Branch   string `json:"branch"`
	Revision string `json:"revision"`
	// Error is the reason why its documents cannot be applied or compared.
	Error   string       `json:"error,omitzero"`
	Changes []UnitChange `json:"changes"`
}

// A PendingPromotion lists the changes that the next promotion would make.
type PendingPromotion struct {
	Source string `json:"source"`
	// Unclean lists the Units of the source that prevent the promotion.
	Unclean []string     `json:"unclean"`
	Changes []UnitChange `json:"changes"`
	// Held are the pending changes that it does not make, because of a hold.
	Held []UnitChange `json:"held,omitzero"`
	// Warnings describe its risks, such as a hotfix that it drops. Each begins with the label that promote gives it.
	Warnings []string `json:"warnings,omitzero"`
	// Error is the reason why the promotion would be refused, or cannot be previewed.
	Error string `json:"error,omitzero"`
	// Selects is set if the target's policy lets a promotion select Units.
	Selects bool `json:"-"`
}

// SourceSubject is the subject of a change to a Unit's files.
const SourceSubject = "source"

// A UnitChange is one difference between a desired Unit and its next document.
type UnitChange struct {
	Unit    string `json:"unit"`
	Subject string `json:"subject"`
	// From and To are set only for versions, because other values may be secret.
	From string `json:"from,omitzero"`
	To   string `json:"to,omitzero"`
	// Files are the edited source files, or the document of a direct Unit.
	Files []string `json:"files,omitzero"`
	// Releases is "OLD -> NEW" with the names of two releases, if the change gives the Unit another one.
	Releases string `json:"-"`
}

// Named returns the change as brief reports and summaries describe it: by the names of its releases, if it has them.
func (c UnitChange) Named() UnitChange {
	if c.Releases == "" {
		return c
	}
	return UnitChange{Unit: c.Unit, Subject: c.Releases}
}

func (c UnitChange) String() string {
	if c.Subject != SourceSubject {
		c.Files = nil // the name of the Unit says where its document is
	}
	return c.Unit + ": " + c.Description()
}

// Description describes the change without naming the Unit.
func (c UnitChange) Description() string {
	text := c.Subject
	if c.To != "" {
		text += " " + cmp.Or(c.From, "?") + " -> " + c.To
	}
	if len(c.Files) > 0 {
		text += " (" + wording.Some(c.Files, 3) + ")"
	}
	return text
}

// WithLeftOutBehind returns a copy in which a Unit is also behind if the next promotion leaves it out, and the source has another
// release of it. Only tables with release names use it; in JSON the flag promises that the promotion changes the Unit.
func (o Overview) WithLeftOutBehind() Overview {
	type place struct{ environment, unit string }
	releases := map[place]string{}
	o = slices.Clone(o)
	for i, e := range o {
		o[i].Units = slices.Clone(e.Units)
		for j, u := range e.Units {
			if u.Deployed == nil {
				continue
			}
			name := u.Deployed.Release.String()
			releases[place{e.Name, u.Unit}] = name
			if !u.LeftOut || u.Has(FlagHeld, FlagBehind) {
				continue
			}
			if source, known := releases[place{e.Promotion.Source, u.Unit}]; known && source != name {
				o[i].Units[j].Flags = append(slices.Clone(u.Flags), FlagBehind)
			}
		}
	}
	return o
}

// A Grid is a table of Units by environment.
type Grid struct {
	Environments []string
	Rows         []GridRow
}

// A GridRow has a cell for each environment, which is nil where the Unit does not exist.
type GridRow struct {
	Unit  string
	Cells []*UnitOverview
}

// GridColumns is the largest number of environments side by side.
const GridColumns = 4

// Grids lays out the environments that have Units, in as many tables as they need.
func (o Overview) Grids(columns int) (grids []Grid) {
	shown := slices.DeleteFunc(slices.Clone(o), func(e EnvironmentStatus) bool { return len(e.Units) == 0 })
	for group := range slices.Chunk(shown, columns) {
		var grid Grid
		cells := map[string][]*UnitOverview{}
		for column, e := range group {
			grid.Environments = append(grid.Environments, e.Name)
			for _, u := range e.Units {
				if cells[u.Unit] == nil {
					cells[u.Unit] = make([]*UnitOverview, len(group))
				}
				cells[u.Unit][column] = &u
			}
		}
		for _, name := range slices.SortedFunc(maps.Keys(cells), ByStack) {
			grid.Rows = append(grid.Rows, GridRow{name, cells[name]})
		}
		grids = append(grids, grid)
	}
	return grids
}

// ByStack orders the names of Units: direct Units first, and then Stack by Stack.
func ByStack(a, b string) int {
	return cmp.Or(strings.Compare(resource.StackOf(a), resource.StackOf(b)), strings.Compare(a, b))
}

// Cell returns the version and the age in a table cell, each of which may be empty. u may be nil.
func (u *UnitOverview) Cell(now time.Time) (version, age string) {
	if u == nil {
		return "", ""
	}
	if u.Deployed != nil {
		version = u.Deployed.Version
	}
	if at, err := time.Parse(time.RFC3339, u.LastRun); err == nil {
		age = Age(now.Sub(at))
	}
	return version, age
}

// CellFlags returns the flags of a table cell, without those that a lease explains. u may be nil.
func (u *UnitOverview) CellFlags() []Flag {
	if u == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(u.Flags), func(flag Flag) bool {
		return u.Has(FlagLocked, FlagRunning) && (flag == FlagUnfinished || flag == FlagPending)
	})
}

// Release returns the name of the deployed release. A Unit without one is said to have run, unless a later run went wrong. u may be nil.
func (u *UnitOverview) Release() ReleaseName {
	switch {
	case u == nil || u.Deployed == nil:
		return ReleaseName{}
	case u.Deployed.Release == ReleaseName{} && u.Failure == nil:
		return ReleaseName{Version: "ran"}
	}
	return u.Deployed.Release
}

// A HoldStatus describes one hold of an environment.
type HoldStatus struct {
	ID     string `json:"id"`
	Reason string `json:"reason"`
	// Scope names the frozen Units, and Lift is the command that ends the hold.
	Scope string `json:"-"`
	Lift  string `json:"-"`
}

// A Remark is a sentence below the tables, with an optional list of changes and the warnings about it.
type Remark struct {
	Text     string
	Changes  []UnitChange
	Warnings []string
	// empty is set if the sentence introduces a list, and there are no changes.
	empty bool
}

// Remarks describes the unreadable environments, the holds, the undeployed changes and the pending promotions.
func (o Overview) Remarks() (remarks []Remark) {
	for _, e := range o {
		remarks = slices.Concat(remarks, e.remarks(), e.Undeployed.Remarks(e.Name), e.Promotion.Remarks(e.Name))
	}
	return remarks
}

// Obstacles is Remarks without the lists of changes. It keeps the errors of their dry runs.
func (o Overview) Obstacles() (remarks []Remark) {
	for _, e := range o {
		remarks = append(remarks, e.remarks()...)
		if e.Undeployed != nil && e.Undeployed.Error != "" {
			remarks = append(remarks, e.Undeployed.Remarks(e.Name)...)
		}
		if p := e.Promotion; p != nil && p.Error != "" {
			remarks = append(remarks, Remark{Text: fmt.Sprintf("Cannot promote %s to %s:", p.Source, e.Name), Warnings: []string{p.Error}})
		}
	}
	return remarks
}

// remarks describes the error and the holds of an environment.
func (e EnvironmentStatus) remarks() (remarks []Remark) {
	if e.Error != "" {
		remarks = append(remarks, Remark{Text: fmt.Sprintf("Cannot show the Units of %s: %s", e.Name, e.Error)})
	}
	first, _ := e.mostUrgent()
	if first.Step == StepDeployRollback && len(e.Holds) > 0 { // the lift below would give it up
		remarks = append(remarks, Remark{Text: fmt.Sprintf("In %s, %s. To deploy it: %s", e.Name, e.Next().Remark, e.Next().Command)})
	}
	if first.Step == StepReleaseFix {
		remarks = append(remarks, Remark{Text: fmt.Sprintf("In %s, a rollback has failed. A fix may be in %s.", e.Name, first.Object)})
	}
	for _, h := range e.Holds {
		remarks = append(remarks, Remark{Text: fmt.Sprintf("%s is on hold (%s) for changes to %s. To resume: %s", e.Name, h.Reason, h.Scope, h.Lift)})
	}
	return remarks
}

// Remarks describes the undeployed changes of an environment. u may be nil.
func (u *Undeployed) Remarks(environment string) []Remark {
	if u == nil {
		return nil
	}
	pushed := u.Branch + " at " + Abbreviate(u.Revision)
	switch {
	case u.Error != "":
		return []Remark{{Text: fmt.Sprintf("Cannot compare %s with %s:", environment, pushed), Warnings: []string{u.Error}}}
	case len(u.Changes) > 0:
		return []Remark{{Text: fmt.Sprintf("Pushed to %s and not deployed to %s:", pushed, environment), Changes: u.Changes}}
	}
	return nil
}

// Remarks describes the next promotion to an environment. p may be nil.
func (p *PendingPromotion) Remarks(environment string) []Remark {
	if p == nil {
		return nil
	}
	warnings := slices.Clone(p.Warnings)
	if p.Error != "" {
		warnings = append(warnings, "REFUSED "+p.Error)
	}
	condition := ""
	if len(p.Unclean) > 0 {
		condition = fmt.Sprintf(", once %s has deployed %s,", p.Source, wording.Some(p.Unclean, 3))
	}
	brought := Remark{Text: fmt.Sprintf("Promoting %s to %s%s would bring:", p.Source, environment, condition),
		Changes: p.Changes, Warnings: warnings, empty: len(p.Changes) == 0}
	held := Remark{Text: fmt.Sprintf("On hold, so promoting %s to %s would not bring:", p.Source, environment), Changes: p.Held}
	switch {
	case len(p.Held) > 0 && len(p.Changes) > 0:
		return []Remark{brought, held}
	case len(p.Held) > 0:
		held.Warnings = warnings
		return []Remark{held}
	case len(p.Changes)+len(warnings) == 0:
		return nil
	case len(p.Changes) == 0 && p.Error != "":
		return []Remark{{Text: fmt.Sprintf("Cannot preview the promotion of %s to %s:", p.Source, environment), Warnings: []string{p.Error}}}
	}
	return []Remark{brought}
}

// Items returns the lines of the list. named selects the form of UnitChange.Named.
func (r Remark) Items(named bool) (lines []string) {
	if r.empty {
		return []string{"no changes"}
	}
	for _, change := range r.Changes {
		if named {
			change = change.Named()
		}
		lines = append(lines, change.String())
	}
	return lines
}

// An Endpoint is a URL that a Unit has recorded, under the name of its output.
type Endpoint struct{ Unit, Name, URL string }
