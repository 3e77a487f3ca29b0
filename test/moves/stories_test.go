package moves_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/engine"
)

const (
	rollBack   = "rollback -e dev --to previous --reason bad"
	movesBack  = "The rollback moves these resources back…"
	movesAgain = "A rollback undid these moves…"
	// quiet asserts that a command has neither planned again nor warned.
	quiet = "omits Planning again; omits moved block; omits moved resources"
)

var (
	first  = layout{"server": "a"}
	second = layout{"server": "module.web.a"}
)

// deployMove deploys the layouts first and second to dev, and returns the objects of a Unit.
func (e *estate) deployMove(unit string) map[string]object {
	e.write(first, nil)
	e.Do("tag v1; deploy dev")
	before := e.objects(unit)
	e.write(second, blocks("a>module.web.a"))
	e.Do("tag v2; deploy dev; " + quiet)
	return before
}

func TestPlansAndPagesNameTheMoves(t *testing.T) {
	e := newEstate(t, 1)
	e.addUnit("dev")
	before := e.deployMove("dev/app")
	const back = "module.web.terraform_data.a to terraform_data.a"
	e.Do(rollBack + " --plan; prints 1 to move; prints " + movesBack + back + "; omits will be destroyed")
	if e.Job("operation=rollback", "environment=dev", "rollback-revision=previous", "reason=bad") != 0 {
		t.Fatal(e.Output())
	}
	if page := strings.ReplaceAll(e.Summary(), `\`, ""); !strings.Contains(page, back) {
		t.Errorf("want the move on the page:\n%s", page)
	}
	e.expect("dev/app", first, before)
	e.Do("verify -e dev; " + quiet)

	// The team has removed its block. The reviewed plan has the move that the deployment makes.
	e.write(second, nil)
	e.Do("push; lift-hold -e dev; plan -e dev --out plan.json; prints " + movesAgain + "terraform_data.a to module.web.terraform_data.a")
	e.Do("deploy dev --reviewed plan.json")
	e.expect("dev/app", second, before)
}

func TestIrreversibleMoveNeedsAnApproval(t *testing.T) {
	e := newEstate(t, 0)
	e.addUnit("dev")
	before := e.deployMove("dev/app")
	e.write(layout{"server": "module.web.a", "cache": "a"}, nil)
	e.Do("deploy dev")
	const why = "destroy module.web.terraform_data.a: it cannot move to terraform_data.a, because another resource is there"
	e.Do("rollback -e dev --to v1 --reason bad --plan; prints this plan loses moved or imported resources, so its deployment will need an approval")
	code := approvalCode.FindString(e.Output())
	e.Do("rollback -e dev --to v1 --reason bad --yes; lift-hold -e dev") // the guard does not depend on the hold
	e.Do("! converge -e dev --yes --authored=false; prints the plan loses moved or imported resources (destroy: data) " + why + "; omits disposable")
	e.expect("dev/app", second, before)
	e.Do("converge -e dev --yes --authored=false --approve " + code)
	e.expect("dev/app", first, nil)
}

func TestImportedResourceNeedsAnApproval(t *testing.T) {
	e := newEstate(t, 1)
	e.addUnit("dev")
	e.write(layout{}, nil)
	e.Do("deploy dev")
	e.write(layout{"imported": "a"}, nil)
	e.Do("deploy dev")
	before := e.objects("dev/app")

	// A rollback that does not cross the import needs none.
	e.write(layout{"imported": "b", "cache": "c"}, blocks("a>b"))
	e.Do("deploy dev; " + rollBack + " --converge --yes")

	if e.Job("operation=rollback", "environment=dev", "rollback-revision=previous", "reason=bad") == 0 {
		t.Fatalf("want the rollback to be blocked:\n%s", e.Output())
	}
	e.expect("dev/app", layout{"imported": "a"}, before)
	e.Do("prints destroy terraform_data.a: it was imported after the restored release")
	e.Stdout, e.Stderr = e.Summary(), ""
	e.Do("prints To keep those resources, release a fix…lift-hold…converge…To let `app` destroy `terraform_data.a`, …`approve`")
	e.Do("converge -e dev --yes --authored=false --approve " + approvalCode.FindString(e.Output()))
	if left := e.objects("dev/app"); len(left) > 0 {
		t.Errorf("want the approved rollback to destroy it, got %v", left)
	}
}

// A removed block in the restored code gives the plan that OpenTofu 1.12 makes for a resource with destroy = false.
func TestForgottenResources(t *testing.T) {
	forgets := func(name string) string {
		return "removed {\n  from = " + full(name) + "\n  lifecycle { destroy = false }\n}"
	}
	e := newEstate(t, 0)
	e.addUnit("dev")
	e.write(first, nil, forgets("b"), forgets("c"))
	e.Do("tag v1; deploy dev")
	before := e.objects("dev/app")
	e.write(layout{"server": "b", "imported": "c"}, blocks("a>b"))
	e.Do("deploy dev; " + rollBack + " --converge --yes; prints " + movesBack)
	e.expect("dev/app", first, before)

	e.Do("deploy dev --lift-hold")
	e.write(layout{"server": "b", "cache": "a"}, nil)
	e.Do("deploy dev; ! rollback -e dev --to v1 --reason bad --converge --yes; prints forget terraform_data.b: it cannot move to terraform_data.a")
	e.expect("dev/app", layout{"server": "b"}, before)
}

// A release hands the database to another root, after it was renamed. The restored code would create an empty one.
func TestCreatingAForgottenResourceNeedsAnApproval(t *testing.T) {
	e := newEstate(t, 1)
	e.addUnit("dev")
	e.write(layout{"database": "a", "server": "s"}, nil)
	e.Do("tag v1; deploy dev")
	e.write(layout{"database": "b", "server": "s"}, blocks("a>b"))
	e.Do("deploy dev")
	e.write(layout{"server": "s"}, nil, "removed {\n  from = terraform_data.b\n  lifecycle { destroy = false }\n}")
	e.Do("deploy dev")

	// A rollback that does not cross the handover needs none, even if it creates a resource.
	e.write(layout{}, nil)
	e.Do("deploy dev; " + rollBack + " --converge --yes")
	before := e.objects("dev/app")

	const why = "create terraform_data.a: a later release stopped managing this resource"
	e.Do("rollback -e dev --to v1 --reason bad --plan; prints " + why)
	code := approvalCode.FindString(e.Output())
	e.Do("! rollback -e dev --to v1 --reason bad --converge --yes; prints " + why)
	e.Do("lift-hold -e dev; ! converge -e dev --yes --authored=false; prints " + why)
	e.expect("dev/app", layout{"server": "s"}, before)
	e.Do("converge -e dev --yes --authored=false --approve " + code)
	e.expect("dev/app", layout{"database": "a", "server": "s"}, before)
}

func TestOrdinaryDeletionsNeedNoApproval(t *testing.T) {
	e := newEstate(t, 0)
	e.addUnit("dev")
	e.write(layout{}, nil)
	e.Do("tag v0; deploy dev")
	before := e.deployMove("dev/app")

	// A revert is no rollback, so it does what the tool does.
	e.write(first, nil)
	e.Do("deploy dev; " + quiet)
	if e.objects("dev/app")["server"].id == before["server"].id {
		t.Error("want the revert to replace the server")
	}
	e.write(second, blocks("a>module.web.a"))
	e.Do("deploy dev; rollback -e dev --to v0 --reason bad --converge --yes; " + quiet)
	if left := e.objects("dev/app"); len(left) > 0 {
		t.Errorf("want the rollback to delete what its target lacked, got %v", left)
	}
}

func TestFailedReleaseIsRecordedWithoutSecrets(t *testing.T) {
	const record = ".gitopsctr/moves/units/app.json"
	e := newEstate(t, 1)
	configure := e.Configure
	e.Configure = func(c *engine.Config) {
		configure(c)
		c.Masker.Add("correct-horse")
	}
	e.addUnit("dev")
	e.write(layout{"server": "a", "login": "b"}, nil)
	e.Do("tag v1; deploy dev")
	before := e.objects("dev/app")
	e.write(layout{"server": "c", "login": `b["correct-horse"]`}, blocks("a>c", `b>b["correct-horse"]`), failing)
	e.Do("push; ! converge -e dev --yes; show observed/dev:" + record + "; prints terraform_data.c; omits terraform_data.b")

	e.Do("rollback -e dev --to v1 --reason bad --yes; mark intact observed/dev; checkout observed/dev; write " + record + " {}; push; checkout main")
	e.Do("! converge -e dev --yes --authored=false; prints " + record + "…restore or delete that file on gitopsctr/observed/dev")
	e.Do("branch observed/dev intact; converge -e dev --yes --authored=false")
	e.expect("dev/app", first, before)
}

func TestMoveOfTheTargetRanAtALaterCommit(t *testing.T) {
	e := newEstate(t, 0)
	e.addUnit("dev")
	e.write(first, nil)
	e.Do("deploy dev")
	before := e.objects("dev/app")
	e.write(second, blocks("a>module.web.a"))
	e.Do("push; apply -e dev --authored; mark target desired/dev; manifests dev/other; deploy dev")
	e.write(layout{"server": "c"}, blocks("module.web.a>c"))
	e.Do("deploy dev; rollback -e dev --unit app --to ${target} --reason bad --converge --yes")
	e.expect("dev/app", second, before)
}

func TestRenamedStackBehindAChangeGate(t *testing.T) {
	e := newEstate(t, 0)
	e.Do("stack dev/app; unset template spec.unitTemplates.web")
	e.Do("set template spec.unitTemplates.api.spec.source.path modules/app; set template spec.unitTemplates.api.spec.terraform.backend.path " + e.states + "/api")
	before := e.deployMove("api")
	e.Do("rename dev/app shop; deploy dev; files observed/dev; prints .gitopsctr/moves/units/shop/api.json; omits units/app/")
	e.Do("set dev spec.changeGate pullRequest; push; rollback -e dev --service shop --to v1 --reason bad --yes")
	e.Do("plan -e dev --candidate ${candidate}; prints " + movesBack + "; merge dev; converge -e dev --yes --authored=false")
	e.expect("api", first, before)
	e.Do("unset dev spec.changeGate; remove dev/shop; push; delete stack shop -e dev --yes; converge -e dev --yes --authored=false")
	e.Do("files observed/dev; omits .gitopsctr/moves")
}

func TestPromotionTargetAndItsHotfixes(t *testing.T) {
	hosttest.Full(t)
	const promote = "promote -e prod --converge --yes"
	e := newEstate(t, 1)
	e.addUnit("dev")
	e.addUnit("prod")
	e.Do("set prod spec.policy {promote: proven, reviewedPlan: require, destroy: approve}")
	e.write(first, nil)
	e.Do("tag v1; deploy dev; " + promote)
	before := e.objects("prod/app")
	e.write(second, blocks("a>module.web.a"))
	e.Do("deploy dev; " + promote)
	e.write(second, nil)
	e.Do("tag v3; deploy dev; " + promote + "; rollback -e prod --to v1 --reason bad --converge --yes")
	e.expect("prod/app", first, before)

	// A hotfix of the restored code needs no move.
	e.Do("checkout fix v1")
	e.write(first, nil)
	hotfix := promote + " --lift-hold --hotfix fix"
	e.Do("push; checkout main; ! " + hotfix + "; " + quiet + "; " + hotfix + " --approve ${code}")
	e.expect("prod/app", first, before)

	// main lacks the hotfix, so only a promotion that names the service replaces it.
	e.write(second, nil)
	e.Do("deploy dev; ! " + promote + "; prints would lose commits; " + promote + " --service app; prints " + movesAgain)
	e.expect("prod/app", second, before)
}

// Each row is a pair of releases for which the tool refuses the first plan, or our first block.
func TestRefusals(t *testing.T) {
	resource := func(name, arguments string) string {
		return fmt.Sprintf("resource \"terraform_data\" %q {\n%s\n}\n", name, arguments)
	}
	protected := func(key string) string {
		return "triggers_replace = " + full(key) + ".id == \"\" ? \"\" : \"server\"\nlifecycle { prevent_destroy = true }\n"
	}
	for name, row := range map[string]struct {
		v1, v2 func(*estate)
		want   layout
	}{
		"a chain of the target's own blocks": {
			v1:   func(e *estate) { e.write(layout{"server": "c"}, blocks("a>b", "b>c")) },
			v2:   func(e *estate) { e.write(layout{"server": "d"}, blocks("c>d")) },
			want: layout{"server": "c"},
		},
		"prevent_destroy on a resource that a new key would replace": {
			v1: func(e *estate) { e.write(layout{"key": "b"}, nil, resource("a", protected("b")+"count = 1")) },
			v2: func(e *estate) {
				e.write(layout{"key": "c"}, blocks(`a[0]>a["k"]`, "b>c"), resource("a", protected("c")+`for_each = toset(["k"])`))
			},
			want: layout{"server": "a[0]", "key": "b"},
		},
		"a block that turns off an implied move": {
			v1: func(e *estate) { e.write(layout{"role0": "a", "role1": "b"}, nil) },
			v2: func(e *estate) {
				e.write(nil, blocks("a>a[0]", "b>a[1]"), resource("a", "count = 2\ntriggers_replace = \"role${count.index}\""))
			},
			want: layout{"role0": "a", "role1": "b"},
		},
	} {
		for number := range hosttest.Sized[uint64](t, 1, 1, 2) {
			t.Run(fmt.Sprint(name, " ", number), func(t *testing.T) {
				e := newEstate(t, number)
				e.addUnit("dev")
				row.v1(e)
				e.Do("deploy dev")
				before := e.objects("dev/app")
				row.v2(e)
				e.Do("deploy dev; " + rollBack + " --converge --yes; omits Error:")
				e.expect("dev/app", row.want, before)
			})
		}
	}
}
