// Package checkouts tests that no checkout loosens the rules of an environment, or silently reverts merged documents that it runs
// (docs/spec/invariants.md). It runs each command that writes from a checkout that lacks a merged change.
package checkouts

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestCheckoutRevertsNothing(t *testing.T) {
	hosttest.Long(t)
	t.Setenv("PATH", "")
	starts := map[string]*enginetest.World{}
	for _, policy := range []string{byCommit, byPromotion, proven} {
		starts[policy] = start(t, policy)
	}
	for seed := range len(changes) * hosttest.Sized(t, 3, 3, 18) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			s := newSituation(seed)
			t.Log(s)
			worlds := map[string]*enginetest.World{}
			for _, c := range writersOf(t, seed) {
				if c.given == marked && s.change.released {
					continue // the release would finish the deletion
				}
				if worlds[c.given] == nil {
					worlds[c.given] = starts[s.policy].Fork(t)
					worlds[c.given].Do(c.given)
					s.merge(worlds[c.given])
					worlds[c.given].Do("checkout feature fork; " + s.checkout)
				}
				t.Run(c.command, func(t *testing.T) {
					w := worlds[c.given].Fork(t)
					o := outcome{World: w, situation: s, writer: c, before: w.Remote.Branches()}
					s.entry.run(w, c)
					o.log = w.Output()
					s.change.check(o)
				})
			}
		})
	}
}

// A change is an edit that the checkout lacks.
type change struct {
	name, edit string
	// before are steps that the checkout does have.
	before string
	// policy is the one that prod must have had before, or "" for any.
	policy string
	// released is set if the edit takes effect by a release. A rule does so by its merge.
	released bool
	// check fails the test if the command has undone or bypassed the edit.
	check func(outcome)
}

var changes = []change{
	{name: "gate", edit: "set prod spec.changeGate pullRequest", check: func(o outcome) {
		if !strings.Contains(o.writer.command, "--torn-down-by-hand") { // it only finishes a published deletion
			o.wantUnmoved("desired/prod")
		}
		o.wantLive("app", "v2 size=1")
	}},
	{name: "sources", edit: "set prod spec.promotion.allowedSources [staging]; release app v3; deploy dev", check: func(o outcome) {
		isPatch := o.writer.is("promote --settings") || o.writer.is("promote --hotfix")
		keepsSource := isPatch && strings.Contains(o.situation.policy, "proven")
		if o.writer.is("promote") && !keepsSource && strings.Contains(o.At("desired/prod").Files["promotion.yaml"], "desired/dev") {
			o.wantUnmoved("desired/prod")
		}
	}},
	{name: "refs", edit: "set prod spec.refs {desired: live, observed: seen}; branch live desired/prod; branch seen observed/prod",
		check: func(o outcome) { o.wantUnmoved("desired/prod", "observed/prod", "holds/prod") }},
	{name: "changesBy", policy: byCommit, edit: "set prod spec.policy.changesBy promotion", check: func(o outcome) {
		if !o.writer.is("promote") && !o.writer.is("rollback") {
			o.deploy()
			o.wantLive("app", "v2 size=1")
		}
	}},
	{name: "reviewedPlan", policy: byCommit, edit: "set prod spec.policy.reviewedPlan require", check: func(o outcome) {
		if !o.writer.is("promote --converge") && !o.writer.is("rollback") { // the first is its own review, and the second is exempt
			o.wantLive("app", "v2 size=1")
		}
	}},
	{name: "setting", released: true, edit: "var prod/app size 5", check: func(o outcome) { o.wantKept("app", "size=5") }},
	{name: "template", released: true, edit: "set template spec.unitTemplates.api.spec.terraform.variables.size 5",
		check: func(o outcome) { o.wantKept("shop/api", "size=5") }},
	{name: "new service", released: true, edit: "unit dev/mail; unit prod/mail", check: func(o outcome) {
		if o.writer.everyday {
			o.situation.entry.run(o.World, writer{command: "status", inputs: "status"})
		}
		if advice := regexp.MustCompile(`gitopsctr delete .*mail`); advice.MatchString(o.log + o.Output()) {
			o.T.Errorf("want no advice to delete mail, got:\n%s\n%s", o.log, o.Output())
		}
		o.wantKept("mail", "v1")
	}},
	{name: "minimumEvidence", before: "manifests dev/site; manifests prod/site; set dev spec.promotionPolicy.minimumEvidence materialized",
		edit: "unset dev spec.promotionPolicy; deploy dev", check: func(o outcome) {
			// A hotfix or setting reads dev as it was before it had the Unit.
			releases := o.writer.is("promote --converge") || o.writer.is("promote --from-environment")
			if releases && o.At("desired/prod").Files["units/site.yaml"] != "" {
				o.T.Errorf("want no promotion of site, which dev has only published:\n%s", o.log)
			}
		}},
	{name: "leases", edit: "lock prod/app; drift prod/app busy", check: outcome.wantLocked},
	{name: "lease branch", before: "set project spec.effectLease {store: {branch: {ref: locks}}}",
		edit: "lock prod/app; drift prod/app busy", check: outcome.wantLocked},
}

// An outcome is the world after a command.
type outcome struct {
	*enginetest.World
	situation situation
	writer    writer
	// before are the branches before the command, and log is its output.
	before map[string]string
	log    string
}

func (o outcome) wantUnmoved(branches ...string) {
	for _, name := range branches {
		if o.before["gitopsctr/"+name] != o.Remote.Branches()["gitopsctr/"+name] {
			o.T.Errorf("want %s to stay, but it moved:\n%s", name, o.log)
		}
	}
}

// deploy deploys whatever the command has published.
func (o outcome) deploy() {
	if o.before["gitopsctr/desired/prod"] != o.Revision("desired/prod") {
		o.Command("converge", "-e", "prod", "--authored=false", "--yes") // it fails for a hotfix that needs an approval
	}
}

func (o outcome) wantLive(unit, want string) {
	if got := o.Live("prod/" + unit); !strings.Contains(got, want) {
		o.T.Errorf("want %s to run %q, got %q:\n%s", unit, want, got, o.log)
	}
}

// wantLocked checks that neither the document nor the resources of app have changed under the lease of another run.
func (o outcome) wantLocked() {
	o.wantLive("app", "busy")
	const file = "units/app.yaml"
	if o.At("desired/prod").Files[file] != o.At("merged").Files[file] {
		o.T.Errorf("want the leased Unit to keep its document:\n%s", o.log)
	}
}

// wantKept checks that a Unit keeps a released value. A rollback is meant to revert it. So may be the deployment of a chosen commit, which
// must then warn.
func (o outcome) wantKept(unit, want string) {
	choosesCommit := !o.writer.is("promote") || o.writer.is("promote --hotfix")
	warns := regexp.MustCompile(`DROPS +this removes commits from .*` + unit).MatchString(o.log)
	if o.writer.is("rollback") || (choosesCommit && warns) {
		return
	}
	o.deploy()
	o.wantLive(unit, want)
}
