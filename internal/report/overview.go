package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// An Overview shows what is deployed in each environment. The sources of promotions precede their targets.
type Overview []EnvironmentStatus

// An EnvironmentStatus is one column of an Overview.
type EnvironmentStatus struct {
	Name string `json:"name"`
	// Error is set instead of the other fields if the environment cannot be read.
	Error string `json:"error,omitzero"`
	// Hold is the reason of the rollback that holds the environment.
	Hold      string            `json:"hold,omitzero"`
	Units     []UnitStatus      `json:"units"`
	Promotion *PendingPromotion `json:"promotion,omitzero"`
}

// A UnitStatus is one cell of an Overview.
type UnitStatus struct {
	Unit   string `json:"unit"`
	State  State  `json:"state"`
	Reason string `json:"reason"`
	Flags  []Flag `json:"flags"`
	// Deployed describes the last successful deployment, or the published manifests of a materialized Unit.
	Deployed *Deployment `json:"deployed,omitzero"`
}

// A Deployment identifies the deployed version of a Unit.
type Deployment struct {
	// Version is a short label: the chart and the first image, or else the commit.
	Version        string   `json:"version"`
	SourceRevision string   `json:"sourceRevision,omitzero"`
	Images         []string `json:"images,omitzero"`
	// Time is the time of the Receipt, in RFC 3339 format.
	Time string `json:"time,omitzero"`
}

// A Flag marks a Unit that is not simply deployed and up to date.
type Flag string

// The flags. A Unit has at most one of them, besides FlagHeld and FlagBehind.
const (
	FlagFailed       Flag = "failed"
	FlagBlocked      Flag = "blocked"
	FlagUnfinished   Flag = "unfinished"
	FlagPending      Flag = "pending"
	FlagWaiting      Flag = "waiting"
	FlagDeleting     Flag = "deleting"
	FlagMaterialized Flag = "materialized"
	FlagHeld         Flag = "held"
	FlagBehind       Flag = "behind"
)

// A PendingPromotion lists the changes that the next promotion would take from its source.
type PendingPromotion struct {
	Source string `json:"source"`
	// Unclean lists the Units of the source that prevent the promotion.
	Unclean []string         `json:"unclean"`
	Changes []PromotedChange `json:"changes"`
}

// A PromotedChange is one difference between a Unit and the source of its promotion.
type PromotedChange struct {
	Unit    string `json:"unit"`
	Subject string `json:"subject"`
	// From and To are set only for versions, because other values may be secret.
	From string `json:"from,omitzero"`
	To   string `json:"to,omitzero"`
}

func (c PromotedChange) String() string {
	text := c.Unit + ": " + c.Subject
	if c.To != "" {
		text += " " + cmp.Or(c.From, "?") + " -> " + c.To
	}
	return text
}

// A Grid is a table of Units by environment.
type Grid struct {
	Environments []string
	Rows         []GridRow
}

// A GridRow has a cell for each environment, which is nil where the Unit does not exist.
type GridRow struct {
	Unit  string
	Cells []*UnitStatus
}

// gridColumns is the number of environments that fit side by side.
const gridColumns = 4

// Grids lays out the environments that have Units, in as many tables as they need.
func (o Overview) Grids() (grids []Grid) {
	shown := slices.DeleteFunc(slices.Clone(o), func(e EnvironmentStatus) bool { return len(e.Units) == 0 })
	for group := range slices.Chunk(shown, gridColumns) {
		var grid Grid
		cells := map[string][]*UnitStatus{}
		for column, e := range group {
			grid.Environments = append(grid.Environments, e.Name)
			for _, u := range e.Units {
				if cells[u.Unit] == nil {
					cells[u.Unit] = make([]*UnitStatus, len(group))
				}
				cells[u.Unit][column] = &u
			}
		}
		for _, name := range slices.Sorted(maps.Keys(cells)) {
			grid.Rows = append(grid.Rows, GridRow{name, cells[name]})
		}
		grids = append(grids, grid)
	}
	return grids
}

// Cell returns the parts of a table cell, each of which may be empty. u may be nil.
func (u *UnitStatus) Cell(now time.Time) (version, age, flags string) {
	if u == nil {
		return "", "", ""
	}
	if u.Deployed != nil {
		version = u.Deployed.Version
		if at, err := time.Parse(time.RFC3339, u.Deployed.Time); err == nil {
			age = Age(now.Sub(at))
		}
	}
	for _, flag := range u.Flags {
		flags += "," + string(flag)
	}
	return version, age, strings.TrimPrefix(flags, ",")
}

// A Remark is a sentence below the tables, with an optional list.
type Remark struct {
	Text  string
	Items []string
}

// Remarks describes the unreadable environments, the holds and the pending promotions.
func (o Overview) Remarks() (remarks []Remark) {
	for _, e := range o {
		if e.Error != "" {
			remarks = append(remarks, Remark{Text: fmt.Sprintf("Cannot show the Units of %s: %s", e.Name, e.Error)})
		}
		if e.Hold != "" {
			remarks = append(remarks, Remark{Text: fmt.Sprintf("%s is on hold (%s). To resume: gitopsctr lift-hold -e %[1]s", e.Name, e.Hold)})
		}
		p := e.Promotion
		if p == nil || len(p.Changes) == 0 {
			continue
		}
		condition := ""
		if len(p.Unclean) > 0 {
			condition = fmt.Sprintf(", once %s has deployed %s,", p.Source, wording.Some(p.Unclean, 3))
		}
		remark := Remark{Text: fmt.Sprintf("Promoting %s to %s%s would bring:", p.Source, e.Name, condition)}
		for _, change := range p.Changes {
			remark.Items = append(remark.Items, change.String())
		}
		remarks = append(remarks, remark)
	}
	return remarks
}

// An Endpoint is a URL that a Unit has recorded, under the name of its output.
type Endpoint struct{ Unit, Name, URL string }
