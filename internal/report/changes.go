package report

import (
	"regexp"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// Changes says where the recent first-parent commits of the source branch are live. status and the comment "Environments" print it.
type Changes struct {
	Branch   string `json:"branch"`
	Revision string `json:"revision"`
	// Searched counts the commits that were read. Complete is set if the branch has no earlier change.
	Searched int  `json:"searched"`
	Complete bool `json:"complete"`
	// Commits are those commits, newest first, and Since is the time of the oldest.
	Commits []Change  `json:"commits"`
	Since   time.Time `json:"-"`
	// Environments are all environments. The sources of promotions precede their targets.
	Environments []string `json:"-"`
	// Cells and Other are set only for a terminal. Other has the pending work that none of the Commits explains.
	Cells []Cell `json:"-"`
	Other Change `json:"-"`
}

// A Change is one commit. It has a Place for each service that it affects in each environment.
type Change struct {
	Commit string  `json:"commit"`
	Title  string  `json:"title"`
	Places []Place `json:"places"`
}

// A Place has the state of a change in one service of one environment. Its texts are redacted.
type Place struct {
	Service     string      `json:"service"`
	Environment string      `json:"environment"`
	State       ChangeState `json:"state"`
	// Units are the Units that lack the change. If none does, they are all that it affects. After a failure, the failed one is first.
	Units []string `json:"units"`
	// Time is that of the failure, the rollback or the hold. For a comment, it also says since when the change is live.
	Time time.Time `json:"time,omitzero"`
	// By is the stored text of the Actor who has rolled back the change, or has placed the hold.
	By string `json:"by,omitzero"`
	// Reason is that of the rollback or the hold, or else explains the next step.
	Reason string `json:"reason,omitzero"`
	// WaitsFor is the environment that must get the change first.
	WaitsFor string `json:"waitsFor,omitzero"`
	// Remedy is the next step, and Command its command line.
	Remedy  *remedy.Remedy `json:"-"`
	Command string         `json:"command,omitzero"`
	Failure *FailedAttempt `json:"-"`
	// Lacks is the part of the change that the Units lack. Released is set if the desired branch has that part.
	Lacks    ChangePart `json:"-"`
	Released bool       `json:"-"`
}

// A ChangePart is something that a change does to a Unit. Of several, the highest counts.
type ChangePart int

// The parts of a change.
const (
	EditedFields ChangePart = iota + 1
	EditedFiles
	AddedUnit
	RemovedUnit
)

// A ChangeState says what has become of a change. A change has none where it affects nothing.
type ChangeState string

// The states of a change.
const (
	ChangeReverted   ChangeState = "reverted"  // a later commit has undone it, and it does not run
	ChangeLive       ChangeState = "live"      // the Receipt of each affected Unit has it
	ChangePublished  ChangeState = "published" // another controller deploys it
	ChangeWaiting    ChangeState = "waiting"
	ChangeUnknown    ChangeState = "unknown" // the history of a Unit is out of reach
	ChangeHeld       ChangeState = "held"
	ChangeRolledBack ChangeState = "rolled back"
	ChangeFailed     ChangeState = "failed"
)

// ChangeStates lists the states, the most urgent last.
var ChangeStates = []ChangeState{ChangeReverted, ChangeLive, ChangePublished, ChangeWaiting, ChangeUnknown, ChangeHeld, ChangeRolledBack, ChangeFailed}

// Outranks reports whether a state needs more attention than another, which may be "".
func (s ChangeState) Outranks(other ChangeState) bool {
	return slices.Index(ChangeStates, s) > slices.Index(ChangeStates, other)
}

// Runs reports whether the change has arrived.
func (s ChangeState) Runs() bool { return s == ChangeLive || s == ChangePublished }

// Pending reports whether the change may have yet to arrive.
func (s ChangeState) Pending() bool { return s.Outranks(ChangePublished) }

// At returns the Place of a service in an environment, or the zero value if the change does not affect it.
func (c Change) At(service, environment string) Place {
	if i := c.indexOf(service, environment); i >= 0 {
		return c.Places[i]
	}
	return Place{}
}

func (c Change) indexOf(service, environment string) int {
	return slices.IndexFunc(c.Places, func(p Place) bool { return p.Service == service && p.Environment == environment })
}

// With returns the change together with an earlier one, such as another commit of its pull request. Each Place is the more urgent one.
func (c Change) With(earlier Change) Change {
	c.Places = slices.Clone(c.Places)
	for _, p := range earlier.Places {
		if i := c.indexOf(p.Service, p.Environment); i < 0 {
			c.Places = append(c.Places, p)
		} else if p.State.Outranks(c.Places[i].State) {
			c.Places[i] = p
		}
	}
	return c
}

// Masked redacts the reasons and the users of a change with hide.
func (c Change) Masked(hide func(string) string) Change {
	c.Title, c.Places = hide(c.Title), slices.Clone(c.Places)
	for i, p := range c.Places {
		c.Places[i].Reason, c.Places[i].By = hide(p.Reason), hide(p.By)
	}
	return c
}

var pullRequestInTitle = regexp.MustCompile(`\(([#!]\d+)\)$`)

// Name returns the pull request of the change, as its title has it, or else some digits of its commit.
func (c Change) Name(digits int) string {
	if match := pullRequestInTitle.FindStringSubmatch(c.Title); match != nil {
		return match[1]
	}
	return c.Commit[:min(digits, len(c.Commit))]
}

// A ServiceGroup has the services in which a change has the same states and next steps.
type ServiceGroup struct {
	Services []string
	// Places has one entry for each environment, which is zero where the change does not affect the services.
	Places []Place
}

// ByService returns the Places of a change, sorted by service. The remedies of a group select all its services.
func (c Change) ByService(environments []string) (groups []ServiceGroup) {
	byService := map[string][]Place{}
	var services []string
	for _, p := range c.Places {
		if byService[p.Service] == nil {
			byService[p.Service], services = make([]Place, len(environments)), append(services, p.Service)
		}
		byService[p.Service][slices.Index(environments, p.Environment)] = p
	}
	slices.Sort(services)
	for _, service := range services {
		places := byService[service]
		i := slices.IndexFunc(groups, func(g ServiceGroup) bool { return slices.EqualFunc(g.Places, places, Place.resembles) })
		if i < 0 {
			groups = append(groups, ServiceGroup{Services: []string{service}, Places: places})
			continue
		}
		groups[i].Services = append(groups[i].Services, service)
		for j, p := range places {
			groups[i].Places[j] = groups[i].Places[j].joinedWith(p)
		}
	}
	return groups
}

// resembles reports whether two Places differ at most in their times and in the services that they promote.
func (p Place) resembles(other Place) bool {
	samePromotion := p.selectsPromotion() && other.selectsPromotion()
	sameCause := p.By == other.By && p.Reason == other.Reason && p.WaitsFor == other.WaitsFor && p.Failure == other.Failure
	return p.State == other.State && sameCause && (p.Command == other.Command || samePromotion)
}

func (p Place) selectsPromotion() bool {
	return p.Remedy != nil && p.Remedy.Operation == remedy.Promote && !p.Remedy.Settings && len(p.Remedy.Covered) > 0
}

func (p Place) joinedWith(other Place) Place {
	if other.Time.After(p.Time) {
		p.Time = other.Time
	}
	if !p.selectsPromotion() {
		return p
	}
	r, o := *p.Remedy, other.Remedy
	r.Services, r.Units, r.Covered = slices.Concat(r.Services, o.Services), slices.Concat(r.Units, o.Units), slices.Concat(r.Covered, o.Covered)
	return p.Advising(&r)
}

// Advising returns the Place with a next step, which may be nil.
func (p Place) Advising(r *remedy.Remedy) Place {
	if r != nil {
		p.Remedy, p.Command = r, r.Short()
	}
	return p
}

// A Cell says what one service runs in one environment.
type Cell struct {
	Service, Environment string
	// Runs starts with the newest change up to which everything runs. The later changes that were picked follow, oldest first.
	Runs []Change
	// Time is that of the last deployment, or zero. Flag is the most urgent one of the service, or "".
	Time time.Time
	Flag Flag
}
