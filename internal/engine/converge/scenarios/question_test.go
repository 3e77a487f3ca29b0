package scenarios

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A dialogue is one run of a command in a terminal.
type dialogue struct {
	name, given, command string
	// answers has an entry for each question: "y" or "n", and then the steps that happen before the user gives that answer.
	answers []string
	exit    int
	// prints is part of the screen. The commands that it recommends are run before the steps in then.
	prints, then string
}

const (
	hotfixApp = "checkout fix v1; release app fix; deploy dev --allow-older-source --unit app; checkout main"
	// unplannable makes the plan of db fail.
	unplannable = "remove modules/db/release; "

	publishApp     = "release app v2; push; apply -e dev --authored"
	appIsPublished = "DECLINED no ref was moved and nothing was run, but the change of app is published…gitopsctr rollback"
	appStays       = "converge -e dev --yes --authored=false; live dev/app v1 input=v1"
	markCache      = "delete unit cache -e dev --yes"
	guardCache     = "set dev spec.policy.destroy approve; var dev/cache disk big; deploy dev; " + markCache
	cacheIsMarked  = "the deletion of cache is published, and the next run applies it…--cancel"
	promoteCache   = "unit prod/cache; push; promote -e prod --converge --yes; release cache v2; deploy dev; promote -e prod"
)

var dialogues = []dialogue{
	{name: "a hotfix during the question", given: "release app v2", command: "converge",
		answers: []string{"y " + hotfixApp, "n"}, exit: 1, prints: "another run has changed app…DECLINED no ref was moved",
		then: "converge -e dev --yes --authored=false; live dev/app fix input=v1"},
	{name: "a hotfix of a Unit that the plan did not change", given: "release cache v2", command: "converge",
		answers: []string{"y " + hotfixApp, "y"}, prints: "another run has changed app", then: "live dev/app v1 input=v1; live dev/cache v2"},
	{name: "a hotfix during a later question", given: "release cache v2", command: "converge",
		answers: []string{"y drift dev/cache manual", "y " + hotfixApp, "n"}, exit: 1, prints: "another run has changed app",
		then: "converge -e dev --yes --authored=false; live dev/app fix input=v1"},
	{name: "a deployment of another service", given: "release cache v2", command: "converge --unit cache",
		answers: []string{"y " + hotfixApp}, then: "live dev/app fix input=v1; live dev/cache v2"},
	{name: "a job deploys the same commit", given: "release db v2", command: "converge",
		answers: []string{"y deploy dev"}, then: "live dev/app v1 input=v2"},
	{name: "a job deploys a newer commit", given: "release db v2", command: "converge",
		answers: []string{"y release db v3; deploy dev"}, then: "live dev/db v3"},
	{name: "a hold during the question", given: "release db v2", command: "converge",
		answers: []string{"y hold -e dev --reason incident"}, prints: "HELD", then: "live dev/db v1"},
	{name: "reconcile after a hotfix", given: "release app v2; push; apply -e dev --authored", command: "reconcile --unit app",
		answers: []string{"y " + hotfixApp}, then: "live dev/app fix input=v1"},

	{name: "a declined update", given: "release db v2", command: "converge",
		answers: []string{"y drift dev/app v1 input=v1 disk=1", "n"}, exit: 1,
		prints: "DECLINED the change of app is published, and the next run applies it…gitopsctr rollback",
		then:   "deploy dev; live dev/db v2; live dev/app v1 disk=1 input=v1"},
	{name: "a declined new Unit", given: "unit dev/queue", command: "converge",
		answers: []string{"y drift dev/queue old", "n"}, exit: 1, prints: "remove its document…--keep-resources",
		then: "remove dev/queue; deploy dev; live dev/queue old"},
	{name: "a declined new Stack", given: "stack dev/shop", command: "converge",
		answers: []string{"y drift dev/shop/api old", "n"}, exit: 1, prints: "no command withdraws the change of shop/api"},
	{name: "a declined teardown", given: "stack dev/shop; deploy dev; delete stack shop -e dev --yes", command: "converge --authored=false",
		answers: []string{"y drift dev/shop/web v1 input=v1 disk=1", "n"}, exit: 1, prints: "gitopsctr delete stack -e dev --name shop…--cancel",
		then: "deploy dev; live dev/shop/web v1 disk=1 input=v1"},

	{name: "a first no to a published change", given: publishApp, command: "converge", answers: []string{"n"}, exit: 1,
		prints: appIsPublished, then: appStays},
	{name: "a first no to reconcile", given: publishApp, command: "reconcile --unit app", answers: []string{"n"}, exit: 1,
		prints: appIsPublished, then: appStays},
	{name: "a no to a rollback", given: publishApp, command: "rollback --to previous --reason slow --unit app", answers: []string{"n"}, exit: 1,
		prints: appIsPublished, then: appStays},
	{name: "a no to the deletion of a changed Unit", given: publishApp, command: "delete unit app", answers: []string{"n"}, exit: 1,
		prints: appIsPublished, then: appStays},
	{name: "a no about another Unit", given: publishApp, command: "delete unit cache", answers: []string{"n"}, exit: 1,
		prints: "¶…DECLINED no ref was moved and nothing was run¶"},
	{name: "a first no to a teardown", given: markCache, command: "converge --authored=false", answers: []string{"n"}, exit: 1,
		prints: cacheIsMarked, then: "deploy dev; live dev/cache v1"},
	{name: "a no to cancelling a deletion", given: markCache, command: "delete unit cache --cancel", answers: []string{"n"}, exit: 1,
		prints: cacheIsMarked, then: "deploy dev; live dev/cache v1"},
	{name: "a no to a promotion that is published", given: promoteCache, command: "promote --converge -e prod", answers: []string{"n"}, exit: 1,
		prints: "the change of cache is published…gitopsctr rollback -e prod", then: "converge -e prod --yes --authored=false; live prod/cache v1"},
	{name: "a no to a further promotion", given: promoteCache + "; release cache v3; deploy dev", command: "promote -e prod", answers: []string{"n"}, exit: 1,
		prints: "the change of cache is published…gitopsctr rollback -e prod", then: "converge -e prod --yes --authored=false; live prod/cache v1"},

	{name: "no Unit can proceed", given: unplannable + "release app v2", command: "converge",
		exit: 1, prints: "FAILED db…no Unit can proceed…no ref was moved", then: "converge -e dev --yes --authored=false; live dev/app v1 input=v1"},
	{name: "another Unit can proceed", given: unplannable + "release cache v2", command: "converge",
		answers: []string{"y"}, exit: 1, prints: "db: not planned", then: "live dev/cache v2"},
	{name: "a correction can be proposed", command: "converge",
		given:   unplannable + "push; apply -e dev --authored; set dev spec.changeGate pullRequest; release db v2",
		answers: []string{"y"}, exit: 1, prints: "db: not planned…PROPOSE"},
	{name: "--yes needs no plan", given: unplannable, command: "converge --yes",
		exit: 1, then: "! converge -e dev --yes --authored=false"},

	{name: "a teardown that needs a code", given: guardCache, command: "converge --authored=false",
		exit: 1, prints: "BLOCKED cache…repeat the command with --approve cache:…no ref was moved",
		then: "live dev/cache v1 disk=big; converge -e dev --yes --authored=false --approve ${code}; live dev/cache none"},
	{name: "such a teardown with its code", given: guardCache + "; ! converge -e dev --yes --authored=false",
		command: "converge --authored=false --approve CODE", answers: []string{"y"}, prints: "DESTROY 1 unit", then: "live dev/cache none"},
	{name: "such a teardown by reconcile", given: guardCache, command: "reconcile --unit cache",
		exit: 1, prints: "BLOCKED cache…repeat the command with --approve cache:", then: "converge -e dev --yes --authored=false --approve ${code}; live dev/cache none"},
	{name: "such a teardown beside other work", given: guardCache + "; remove dev/cache; release db v2", command: "converge",
		answers: []string{"y"}, exit: 1, prints: "--approve…cache:…APPROVE Publish", then: "deploy dev --approve ${code}; live dev/cache none"},
	{name: "a confirmed plan needs no warning", given: "set dev spec.policy.reviewedPlan warn; unit dev/queue", command: "converge",
		answers: []string{"y"}, prints: "DONE queue", then: "omits without a reviewed plan"},
	{name: "an unconfirmed plan does", given: "set dev spec.policy.reviewedPlan warn; unit dev/queue", command: "converge --yes",
		prints: "deployed without a reviewed plan"},

	{name: "drift names its repair", given: "drift dev/cache manual", command: "verify",
		exit: 1, prints: "NEXT to undo the drift", then: "live dev/cache v1"},
	{name: "prod before its first promotion", given: "unit prod/cache; set prod spec.policy.promote proven", command: "converge -e prod",
		prints: "nothing has been promoted", then: "live prod/cache v1; release cache v2; push; converge -e prod --yes; omits nothing has been"},

	{name: "a rollback needs no review", given: "release db v2; deploy dev; set dev spec.policy.reviewedPlan require",
		command: "rollback --to previous --reason slow --converge",
		answers: []string{"y"}, prints: "PLAN db…PLAN app…RESTORE…APPROVE", then: "live dev/app v1 input=v1"},
	{name: "a gated rollback is only proposed", given: "release db v2; deploy dev; set dev spec.changeGate pullRequest",
		command: "rollback --to previous --reason slow --converge",
		answers: []string{"y"}, prints: "PROPOSE", then: "omits PLAN; live dev/db v2"},
}

var recommended = regexp.MustCompile(`(?m)to (?:prevent that|undo the drift|promote)[^:]*:\s+gitopsctr (.*)$`)

// yesFor returns the flag that a recommended deployment needs without a terminal.
func yesFor(command string) string {
	if strings.HasPrefix(command, "reconcile") || strings.HasPrefix(command, "promote") {
		return " --yes"
	}
	return ""
}

func TestDialogues(t *testing.T) {
	hosttest.Long(t)
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	start.Do("unit dev/db; unit dev/app db; unit dev/cache; deploy dev; mark v1 HEAD")
	for _, d := range dialogues {
		t.Run(d.name, func(t *testing.T) {
			t.Parallel()
			w := start.Fork(t)
			w.Do(d.given + "\npush")
			asked := 0
			args := strings.Fields(strings.ReplaceAll(d.command, "CODE", w.Code()))
			if !slices.Contains(args, "-e") {
				args = append(args, "-e", "dev")
			}
			exit := w.InTerminal(func(string) bool {
				if asked++; asked > len(d.answers) {
					return false
				}
				answer, meanwhile, _ := strings.Cut(d.answers[asked-1], " ")
				w.Do(meanwhile)
				return answer == "y"
			}, args...)
			if asked != len(d.answers) || exit != d.exit {
				t.Fatalf("want %d questions and exit code %d, got %d and %d:\n%s", len(d.answers), d.exit, asked, exit, w.Output())
			}
			w.Do("prints " + d.prints)
			for _, match := range recommended.FindAllStringSubmatch(w.Output(), -1) {
				w.Do(match[1] + yesFor(match[1]))
			}
			w.Do(d.then)
		})
	}
}
