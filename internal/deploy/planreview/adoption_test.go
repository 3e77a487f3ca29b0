package planreview_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

func hostChange(action changeset.Action, host changeset.Value) changeset.Resource {
	return changeset.Resource{Address: "web", Action: action, After: changeset.Object(map[string]changeset.Value{"host": host})}
}

// adoptionWith returns a plan that imports an object, and has the differences.
func adoptionWith(differences ...changeset.Resource) driver.Proposal {
	return driver.Proposal{Resources: append([]changeset.Resource{{Address: "db", Action: changeset.Import}}, differences...),
		Adoption: &driver.Adoption{Differences: differences, Settings: "values"}}
}

func reviewerWith(approvals ...string) *planreview.Reviewer {
	return planreview.New(planreview.Policy{Approvals: approvals}, &environment.Scope{}, environment.Rules{}, nil, driver.NewMasker("canary"))
}

func newUnit(marked bool) planreview.Subject {
	return planreview.Subject{Unit: &observed.Unit{Name: "app", Unit: &resource.Unit{Metadata: resource.Metadata{}.WithExisting(marked)}}}
}

func warningOf(s planreview.Subject, p driver.Proposal) string {
	var warnings []string
	for _, w := range reviewerWith().TakeoverWarnings(p) {
		warnings = append(warnings, w.String())
	}
	if w := reviewerWith().AdoptionWarning(s, p); w != nil {
		warnings = append(warnings, w.Warning.String())
	}
	return strings.Join(warnings, "\n")
}

func TestAdoptionsThatNoReviewAllows(t *testing.T) {
	t.Parallel()
	unit := newUnit(true)
	empty := adoptionWith(hostChange(changeset.Create, changeset.String("a")))
	empty.EmptyState = true
	for name, p := range map[string]driver.Proposal{
		"no objects":        empty,
		"a deletion":        adoptionWith(changeset.Resource{Address: "web", Action: changeset.Destroy}),
		"a replacement":     adoptionWith(hostChange(changeset.Replace, changeset.String("a"))),
		"a sensitive value": adoptionWith(hostChange(changeset.Update, changeset.String("a").Sensitive())),
		"a redacted value":  adoptionWith(hostChange(changeset.Update, changeset.String("https://canary@db"))),
		"an unknown value":  adoptionWith(hostChange(changeset.Update, changeset.Unknown())),
	} {
		t.Run(name, func(t *testing.T) {
			warning := reviewerWith().AdoptionWarning(unit, p)
			if !strings.Contains(warning.OnMerge.String(), "unless it is approved") || warning.EmptyState != p.EmptyState {
				t.Errorf("got the warning %+v", warning)
			}
			_, err := reviewerWith().Admit(t.Context(), unit, p)
			needed, blocked := errors.AsType[*planreview.ApprovalError](err)
			if !blocked {
				t.Fatalf("want a block, got %v", err)
			}
			if _, err := reviewerWith(needed.Code).Admit(t.Context(), unit, p); err != nil {
				t.Errorf("with the approval: %v", err)
			}
		})
	}
	if _, err := reviewerWith().Admit(t.Context(), unit, adoptionWith()); err != nil {
		t.Errorf("without differences: %v", err)
	}
}

func TestMergeAppliesAReplacementButNoDeletion(t *testing.T) {
	t.Parallel()
	r := planreview.New(planreview.Policy{Adoption: true}, &environment.Scope{}, environment.Rules{}, nil, nil)
	for want, changes := range map[string][]changeset.Resource{
		"will be blocked unless it is approved": {{Address: "page", Action: changeset.Destroy}},
		"merging deploys the differences": {{Address: "web", Action: changeset.Replace}, {Address: "old", Action: changeset.Forget},
			{Address: "db (deposed 1a)", Action: changeset.Destroy, LeftoverOf: "db"}},
	} {
		if got := r.AdoptionWarning(newUnit(true), driver.Proposal{Resources: changes}).OnMerge.String(); !strings.Contains(got, want) {
			t.Errorf("want %q in %q", want, got)
		}
	}
}

func TestMergeAppliesAShownDifference(t *testing.T) {
	t.Parallel()
	got := reviewerWith().AdoptionWarning(newUnit(true), adoptionWith(hostChange(changeset.Update, changeset.String("a")))).OnMerge.String()
	if want := "merging deploys the differences:\nThis Unit is marked as existing, but its plan has changes:\nupdate web: host\n"; !strings.Contains(got, want) {
		t.Errorf("want %q in %q", want, got)
	}
}

func TestAdviceOfABlockedAdoption(t *testing.T) {
	t.Parallel()
	const removeMark, noObjects = "remove spec.existing", "none of its objects"
	plan := func(empty bool, edit func(*driver.Proposal)) driver.Proposal {
		p := adoptionWith(changeset.Resource{Address: "web", Action: changeset.Destroy})
		p.EmptyState = empty
		edit(&p)
		return p
	}
	withRelease := func(p *driver.Proposal) { p.Adoption.Release = "the release shop/web" }
	taking := func(p *driver.Proposal) {
		p.Adoption = nil
		p.Takeovers = []driver.Takeover{{From: "the release shop/old", Addresses: []string{"web"}, Remedy: "set releaseName"}}
	}
	for name, c := range map[string]struct {
		marked      bool
		plan        driver.Proposal
		want, lacks []string
	}{
		"nothing runs":            {true, plan(true, func(*driver.Proposal) {}), []string{noObjects, removeMark}, nil},
		"objects run":             {true, plan(false, func(*driver.Proposal) {}), []string{"marked as existing"}, []string{removeMark}},
		"the release exists":      {true, plan(true, withRelease), []string{"the release shop/web"}, []string{noObjects, removeMark}},
		"another release runs":    {true, plan(true, func(p *driver.Proposal) { p.Adoption.Lead = "Rename." }), []string{"Rename."}, []string{removeMark}},
		"found without the mark":  {false, plan(false, withRelease), []string{"adoption: review"}, []string{"existing"}},
		"other names and no mark": {false, plan(true, withRelease), []string{"other names"}, []string{"existing", noObjects}},
		"a takeover":              {false, plan(false, taking), []string{"the release shop/old", "Set releaseName."}, []string{"existing"}},
	} {
		promoted := planreview.New(planreview.Policy{ByPromotion: true}, &environment.Scope{}, environment.Rules{}, nil, nil)
		_, err := promoted.Admit(t.Context(), newUnit(c.marked), c.plan)
		if !errors.Is(err, planreview.ErrBlocked) || !strings.Contains(err.Error(), "needs a new promotion") {
			t.Fatalf("%s: want a block that asks for a promotion, got %v", name, err)
		}
		warning := warningOf(newUnit(c.marked), c.plan)
		if w := reviewerWith().AdoptionWarning(newUnit(c.marked), c.plan); (w != nil && w.EmptyState) != c.plan.EmptyState {
			t.Errorf("%s: want an empty state: %t, got %q", name, c.plan.EmptyState, warning)
		}
		for _, text := range []string{err.Error(), warning} {
			for _, part := range slices.Concat(c.want, c.lacks) {
				if want := slices.Contains(c.want, part); strings.Contains(text, part) != want {
					t.Errorf("%s: want %q: %t, got:\n%s", name, part, want, text)
				}
			}
		}
	}
}

func TestPlanOfAnUnbuiltImage(t *testing.T) {
	t.Parallel()
	replacing := func(running string) driver.Proposal {
		p := adoptionWith()
		p.Adoption.Images = []driver.ImageUpdate{{Resource: hostChange(changeset.Update, changeset.Unknown()), Field: "/host", Running: running, Unbuilt: true}}
		return p
	}
	for running, recorded := range map[string]bool{"vendor/web:1": true, "": false, "canary/web:1": false} {
		r := planreview.New(planreview.Policy{Mode: planreview.Warn}, &environment.Scope{}, environment.Rules{}, nil, driver.NewMasker("canary"))
		r.Add(newUnit(false), replacing(running))
		warning := warningOf(newUnit(false), replacing(running))
		if got := r.Record().Units["app"].RunningImages; (len(got) == 1) != recorded || strings.Contains(warning, "without a reviewed plan or an approval") != recorded {
			t.Errorf("%q: want it recorded: %t, got %q and %q", running, recorded, got, warning)
		}
	}
}

func TestCodeForADeployedUnitMustMeetABlock(t *testing.T) {
	t.Parallel()
	deployed := newUnit(false)
	deployed.Receipt = &observed.Receipt{Receipt: &resource.Receipt{}}
	reviewer := func(codes ...string) *planreview.Reviewer {
		return planreview.New(planreview.Policy{Adoption: true, Approvals: codes}, &environment.Scope{}, environment.Rules{}, nil, nil)
	}
	update := driver.Proposal{Resources: []changeset.Resource{hostChange(changeset.Update, changeset.String("a"))}}
	taking := update
	taking.Takeovers = []driver.Takeover{{From: "the release shop/old", Addresses: []string{"web"}}}
	_, err := reviewer().Admit(t.Context(), deployed, taking)
	needed, blocked := errors.AsType[*planreview.ApprovalError](err)
	if !blocked {
		t.Fatalf("want a block, got %v", err)
	}
	if _, err := reviewer(needed.Code).Admit(t.Context(), deployed, update); !errors.Is(err, report.ErrUnneededApproval) {
		t.Errorf("with a code that nothing checks: got %v", err)
	}
	approved := reviewer(needed.Code)
	for _, p := range []driver.Proposal{taking, update} { // a Unit may run twice
		if _, err := approved.Admit(t.Context(), deployed, p); err != nil {
			t.Errorf("with the approval: %v", err)
		}
	}
}
