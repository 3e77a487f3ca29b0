package stages

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// TestRangesThroughThreeStages draws merges, ranges and releases of one Stack. After each, every stage must run the parts that the ledger
// has for it.
func TestRangesThroughThreeStages(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	start := enginetest.New(t)
	start.Do(`environment staging; set staging spec {promotion: {allowedSources: [dev]}, policy: {promote: proven}}
		set prod spec {promotion: {allowedSources: [staging]}, policy: {promote: proven}}
		stack dev/shop; stack staging/shop; stack prod/shop; share shop`)
	for _, part := range slices.Sorted(maps.Keys(partEdits)) {
		start.Do(partEdits[part] + " v1")
	}
	start.Do("deploy dev; mark merge0 HEAD; promote -e staging --converge --yes; promote -e prod --converge --yes")
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, hosttest.Sized[uint64](t, 1, 2, 16)); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			p := &pipeline{World: start.Fork(t), random: rand.New(rand.NewPCG(seed, 0)),
				ledger: ledger.NewPipeline(slices.Collect(maps.Keys(partEdits)), pipelineStages...)}
			p.merge()
			for range cmp.Or(*rounds, 8) {
				p.merge()
				for range 2 {
					moves := []func(stage int){p.shipRange, p.shipRange, p.release, func(int) { p.release(0) }}
					moves[p.random.IntN(len(moves))](1 + p.random.IntN(2))
					p.check()
				}
			}
			for stage := range pipelineStages {
				p.release(stage)
			}
			p.check()
		})
	}
}

var pipelineStages = []string{"dev", "staging", "prod"}

// partEdits has the step that gives each part a version. The parts are named after their resources.
var partEdits = map[string]string{
	"release": "release shop",
	"shared":  "release shared",
	"linked":  "release linked",
	"size":    "set template spec.unitTemplates.api.spec.terraform.variables.size",
	"disk":    "set template spec.unitTemplates.web.spec.terraform.variables.disk",
}

// A pipeline is one random history of that Stack.
type pipeline struct {
	*enginetest.World
	ledger *ledger.Pipeline
	random *rand.Rand
}

func (p *pipeline) merge() {
	parts := slices.Sorted(maps.Keys(partEdits))
	p.random.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
	parts = parts[:1+p.random.IntN(3)/2]
	version := versionName(p.ledger.Merge(parts...))
	p.T.Logf("merge %s of %v", version, parts)
	for _, part := range parts {
		p.Do(partEdits[part] + " " + version)
	}
	p.Do(fmt.Sprintf("commit Edit to %s; push; mark merge%d HEAD", version, p.ledger.Merges()))
}

// shipRange ships one of the last two merges, or both, with the approvals that it asks for.
func (p *pipeline) shipRange(stage int) {
	span := [][2]int{{1, 0}, {1, 0}, {2, 0}, {2, 1}}[p.random.IntN(4)]
	start, end := p.ledger.Merges()-span[0], p.ledger.Merges()-span[1]
	applies := p.ledger.Range(pipelineStages[stage], start, end)
	p.T.Logf("range after v%d up to v%d in %s, which applies: %t", start+1, end+1, pipelineStages[stage], applies)
	command := []string{"promote", "-e", pipelineStages[stage], "--converge", "--yes",
		"--hotfix", p.Revision(fmt.Sprint("merge", start)) + ".." + p.Revision(fmt.Sprint("merge", end))}
	exit := p.Command(command...)
	for range 2 { // web asks once api has run
		codes := approvalCode.FindAllString(p.Output(), -1)
		if exit == 0 || len(codes) == 0 {
			break
		}
		exit = p.Command(append(command, "--approve", strings.Join(slices.Compact(slices.Sorted(slices.Values(codes))), ","))...)
	}
	if (exit == 0) != applies {
		p.T.Fatalf("the range exits with %d:\n%s", exit, p.Output())
	}
}

// release gives a stage what the one before it runs.
func (p *pipeline) release(stage int) {
	if stage == 0 {
		p.T.Log("deploy dev")
		p.ledger.Release("dev", ledger.Main)
		p.Do("deploy dev")
		return
	}
	isReady := p.ledger.Release(pipelineStages[stage], pipelineStages[stage-1])
	p.T.Logf("release to %s, which is ready: %t", pipelineStages[stage], isReady)
	exit := p.Command("promote", "-e", pipelineStages[stage], "--converge", "--yes")
	if isReady && (exit != 0 || strings.Contains(p.Output(), "DROPS") || strings.Contains(p.Output(), "UNMERGED")) {
		p.T.Fatalf("the release exits with %d, or warns:\n%s", exit, p.Output())
	}
}

// check compares both Units of each stage with the ledger.
func (p *pipeline) check() {
	for _, stage := range pipelineStages {
		v := p.ledger.Parts(stage)
		for unit, want := range map[string]string{
			"api": fmt.Sprintf("v%d linked=v%d shared=v%d size=v%d", v["release"], v["linked"], v["shared"], v["size"]),
			"web": fmt.Sprintf("v%d disk=v%d input=v%[1]d linked=v%[3]d shared=v%[4]d", v["release"], v["disk"], v["linked"], v["shared"]),
		} {
			if got := p.Live(stage + "/shop/" + unit); got != want {
				p.T.Fatalf("want %s in %s/shop/%s, got %s:\n%s", want, stage, unit, got, p.Output())
			}
		}
	}
}

// shipEdit merges a zone of eu alone, and ships the range of that merge through the form.
func (u *unreleased) shipEdit() {
	if u.ledger.IsSuspended("eu", u.shop) {
		return
	}
	e := u.nextEdit(ledger.Zone)
	u.nextVersion()
	u.mergeEdit(e)
	form := formOf("promote", "environment=eu", "service="+u.shop, "revision="+u.Revision("HEAD~")+".."+u.Revision("HEAD"))
	request := u.ledger.RangeOfLastEdit("eu", u.shop)
	u.approveAll(u.start(form, func(string, bool) ledger.Request { return request }), noFault)
}

// TestFormDropsAHotfixOnPurpose follows the page of a stage's plan that has refused to lose a hotfix.
func TestFormDropsAHotfixOnPurpose(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	c := newCompany(t, directServices).fork(t, 1)
	c.Do(`set eu spec.policy {}; set us spec.policy {}; deploy dev; checkout fix main; write modules/legacy/fix.txt fixed; finish Fix
		promote -e eu --hotfix fix --converge --yes; release legacy v3; deploy dev`)
	release := func(form map[string]string) (passed bool) {
		run := c.newRun(form, func(string, bool) ledger.Request { return ledger.Request{} })
		jobs := c.jobsOf(run)
		if !c.planPromotion(run, jobs) {
			return false
		}
		for _, job := range jobs {
			c.putArtifact(c.Dir, job.artifact)
			passed = c.runJob(run, "operation=deliver", "environment="+job.environment)
			c.takeArtifact()
		}
		return passed
	}
	if release(formOf("promote", "environment="+regionStage)) || !strings.Contains(c.pages[0], "drop-hotfix") {
		t.Fatalf("want a plan that refuses, and names the entry:\n%s", c.pages)
	}
	c.Do("live eu/legacy v1")
	page, err := reporttest.ReadPage(c.pages[0])
	c.Check(err)
	advice := page.FirstAdvice()
	if !release(formOf(advice.Operation, append(advice.Fields, "environment="+advice.Environment)...)) {
		t.Fatalf("the advised run has failed:\n%s", c.pages)
	}
	c.Do("live eu/legacy v3; live us/legacy v3")
}

// TestRangesOfSettings makes that move where the range applies and where it needs an unreleased edit, because few seeds draw both.
func TestRangesOfSettings(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	u := &unreleased{company: newCompany(t, stackServices.withSharedRoots()).fork(t, 1), shop: "orders"}
	u.begin()
	u.shipEdit()
	u.Do("live eu/orders/api v2 input=v1 linked=v1 shared=v1 zone=v4")
	u.mergeSetting("eu", u.shop, u.nextVersion())
	u.shipEdit()
	u.Do("live eu/orders/api v2 input=v1 linked=v1 shared=v1 zone=v4")
	u.approveAll(u.promoteSettings("eu", u.shop), noFault)
	u.releaseHead()
}
