//go:build linux

package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// Only prod has recorded that app reads a shared file, and that file is edited.
func TestReadsWaitForTheRecordOfTheCounterpart(t *testing.T) {
	const (
		promote  = "promote -e prod --converge --yes"
		edit     = "write shared/app.txt v2; deploy dev; omits deploys v2"
		recorded = "reconcile -e dev --unit app --reapply --yes; deploy dev; prints deploys v2; "
		proven   = "set prod spec.policy.promote proven; push; " + promote + "; "
		hotfix   = "checkout fix main; write shared/app.txt fixed; push; checkout main"
	)
	waits := func(name, given, command string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given + edit, Succeeds: command, Then: "omits deploys v2; " + recorded + command + "; prints deploys v2"}
	}
	enginetest.Table{
		Programs: true,
		Steps:    readsSteps,
		Given:    readers + "; reader prod/app shared/app.txt; push; " + promote + "; unrecord dev",
		Rows: []enginetest.Row{
			waits("a proven promotion", proven, promote),
			waits("a promotion without a policy", "", promote),
			waits("a converge", "", "converge -e prod --yes"),
			{Name: "promote: head takes the edit", Given: "set prod spec.policy.promote head; " + edit, Succeeds: promote, Says: "deploys v2"},
			{
				Name: "so does a hotfix, which is then kept", Given: hotfix, Succeeds: promote + " --hotfix fix", Says: "deploys fixed",
				Then: "write job/notes more; deploy dev; ! " + promote + "; prints because they lack commits",
			},
			{
				Name: "and a gated one", Given: "gate prod; " + hotfix + "; promote -e prod --hotfix fix; accept prod",
				Succeeds: "converge -e prod --yes --authored=false", Says: "deploys fixed",
			},
		},
	}.Run(t)
}
