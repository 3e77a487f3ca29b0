// Package planreview decides whether a plan may be applied: it must stay within the reviewed plans, destroy nothing if that is
// forbidden, and pass the user's plan check.
//
// Every run compares a Unit's current plan with the plans reviewed since its last complete deployment,
// so a blocked change stays blocked and a deployed plan allows nothing a second time.
// Anything that cannot be compared is not reviewed.
package planreview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Mode says how a change that was not reviewed is treated.
type Mode int

// The modes. Plans are recorded in all but Off.
const (
	Off Mode = iota
	Warn
	// Posted is the default. It is Deletions for the Units that have a reviewed plan, and blocks no other.
	Posted
	Deletions
	Require
)

// modeNames are the values of policy.reviewedPlan, by Mode.
var modeNames = []string{Off: "off", Warn: resource.ReviewWarn, Posted: "", Deletions: resource.ReviewDeletions, Require: resource.ReviewRequire}

// ModeOf returns the Mode of a value of the option reviewed-plan, or Off if that is not set.
func ModeOf(name string) Mode {
	if name == "" {
		return Off
	}
	return Mode(slices.Index(modeNames, name))
}

// String returns the value of policy.reviewedPlan. Posted has none, and reports differences only under the option warn.
func (m Mode) String() string { return cmp.Or(modeNames[m], resource.ReviewWarn) }

// guardsDeletions reports whether the mode blocks unreviewed deletions, and no other changes.
func (m Mode) guardsDeletions() bool { return m == Posted || m == Deletions }

// A Policy holds the conditions for applying a plan. The zero Policy has none.
type Policy struct {
	Mode Mode
	// Quiet is set if neither the Environment nor an option asks for reviews. Only a block then mentions them.
	Quiet bool
	// Files are the reviewed plans. Without any, they come from the PullRequests merged into SourceBranch, or into the desired
	// branch behind a change gate.
	Files        []*changeset.Record
	PullRequests PullRequests
	SourceBranch string
	// ForbidDestroy blocks plans that destroy or replace any resource, even a disposable one.
	ForbidDestroy bool
	// Destroy and Disposable are the Environment's fields of these names.
	Destroy    string
	Disposable []string
	// Approvals are the codes of blocked plans that an operator has approved.
	Approvals []string
	// Checks must all accept each plan.
	Checks []environment.PlanCheck
	// Proven blocks a promoted Unit if it has files that the promotion's source environment has not run, as after a hotfix.
	Proven bool
	// Adoption checks the Units that meet the objects of another tool, also if they are not marked as existing.
	Adoption bool
	// ByPromotion is set if an edit of a Unit reaches the environment only with a promotion.
	ByPromotion bool
}

// Under returns the options of a run combined with the policy of its environment. The stricter setting wins.
func (p Policy) Under(declared *environment.Policy) Policy {
	mode := Mode(slices.Index(modeNames, declared.ReviewedPlan))
	p.Quiet = mode == Posted && p.Mode == Off
	p.Mode = max(p.Mode, mode)
	p.Destroy = declared.Destroy
	p.Disposable = declared.Disposable
	p.Checks = slices.Concat(declared.Checks, p.Checks)
	p.SourceBranch = cmp.Or(p.SourceBranch, declared.Branch)
	p.Proven = declared.Proven()
	p.Adoption = declared.ReviewsAdoption()
	p.ByPromotion = declared.ByPromotion()
	return p
}

// Active reports whether the policy needs to see plans.
func (p Policy) Active() bool {
	return p.Mode != Off || len(p.Checks) > 0 || p.GuardsOnlyData() || p.TakesApprovals()
}

// GuardsLosses reports whether destroying or replacing a resource needs an approval, whether or not it holds data.
func (p Policy) GuardsLosses() bool { return p.ForbidDestroy || p.Destroy == resource.DestroyApprove }

// GuardsOnlyData reports whether it needs one only if the resource holds data.
func (p Policy) GuardsOnlyData() bool { return !p.ForbidDestroy && p.Destroy == resource.DestroyData }

// GuardsSomeLosses reports whether it may need one, depending on the resource or on the reviewed plans.
func (p Policy) GuardsSomeLosses() bool { return p.GuardsOnlyData() || p.Mode.guardsDeletions() }

// PullRequests finds reviewed plans on a forge. It is not called concurrently.
type PullRequests interface {
	// Merged returns the pull request that brought a commit into a branch, or the zero value.
	Merged(ctx context.Context, commit, branch string) (PullRequest, error)
}

// ErrNoForge marks the error of PullRequests that have no forge to ask.
var ErrNoForge = errors.New("pull requests cannot be read")

// A PullRequest is a merged pull request with the plan that it showed.
type PullRequest struct {
	Number int
	// Record is nil if there is no valid one. Problem then says why.
	Record  *changeset.Record
	Problem error
	// Verify, if set, must succeed before the Record counts. It costs a request, so call it only for a Record that is needed.
	Verify func(context.Context) error
}

var approvalCode = regexp.MustCompile(`^\S+:[0-9a-f]{16}$`)

// CheckApprovals refuses malformed approval codes.
func (p Policy) CheckApprovals() error {
	for _, code := range p.Approvals {
		if !approvalCode.MatchString(code) {
			return fmt.Errorf("%q is not an approval code; copy UNIT:CODE from the report of the blocked run", code)
		}
	}
	return nil
}

// ApprovedUnits returns the Units that the approval codes name.
func (p Policy) ApprovedUnits() (units []string) {
	for _, code := range p.Approvals {
		unit, _, _ := strings.Cut(code, ":")
		units = append(units, unit)
	}
	return units
}

// ErrNothingBlocked refuses approval codes that would never be compared with a plan: the operator expects only the approved
// changes, but the run would apply any.
var ErrNothingBlocked = errors.New("this run would apply unapproved changes too; keep the option that blocked the Unit: " +
	"--reviewed or --fail-on-destroy (in the Action, reviewed, reviewed-plan: require or fail-on: destroy)")

// TakesApprovals reports whether the policy can block any plan until it is approved. The guards of adoptions and of some losses block only
// some plans, so they do not count; see Reviewer.isStray.
func (p Policy) TakesApprovals() bool {
	hasGuard := p.GuardsLosses() || p.Proven || len(p.Checks) > 0
	return p.Mode == Require || hasGuard
}

// ReadFiles reads plan records. Relative names start at dir.
func ReadFiles(dir string, names []string, environment string) ([]*changeset.Record, error) {
	var records []*changeset.Record
	for _, name := range names {
		file, err := os.Open(platform.Absolute(dir, name))
		if err != nil {
			return nil, err
		}
		record, err := changeset.Decode(file)
		_ = file.Close() // it was only read
		if err != nil {
			return nil, fmt.Errorf("%s: %w; create it with plan --out", name, err)
		}
		if record.Environment != environment {
			return nil, fmt.Errorf("%s is a plan of environment %q, not %q", name, record.Environment, environment)
		}
		records = append(records, record)
	}
	return records, nil
}

// WriteFile writes a plan record without following links in the workspace. A nil record, from a plan that failed, replaces
// an older file with one that allows nothing.
func WriteFile(dir, name, workspace, environment string, record *changeset.Record) error {
	if record == nil {
		record = changeset.NewRecord(environment)
	}
	data, err := record.Encode()
	if err != nil {
		return fmt.Errorf("write the plan record: %w", err)
	}
	if err := outfile.Write(platform.Absolute(dir, name), data, 0o644, workspace); err != nil {
		return fmt.Errorf("write the plan record: %w", err)
	}
	return nil
}
