package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func TestEnvironmentThatHasLongBeenInvalid(t *testing.T) {
	const fromTopic = "push; checkout topic valid; release db v2; push"
	enginetest.Table{
		Given: "unit dev/db; deploy dev; tag valid; set dev spec.changeGate typo; " + strings.Repeat("commit; ", 50),
		Rows: []enginetest.Row{{
			Name:     "its last valid version applies for 50 commits",
			Given:    fromTopic,
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v2",
		}, {
			Name:    "after that its policy is unknown",
			Given:   "commit; " + fromTopic,
			Refuses: "converge -e dev --yes",
			Says:    "read the policy of dev: branch main: …/spec/changeGate",
			Allows:  "checkout main; set dev spec.changeGate none; release db v2; deploy dev; live dev/db v2",
		}},
	}.Run(t)
}

func TestProducerAtAnEarlierReceipt(t *testing.T) {
	t.Parallel()
	w := enginetest.New(t)
	w.Do("unit dev/db; deploy dev")
	earlier := document.BlobID([]byte(w.At("observed/dev").Files["units/db.yaml"]))
	w.Do("release db v2; deploy dev")
	view, err := w.Engine().Stages.Environments.View(t.Context(), environment.Target{Environment: "prod"})
	w.Check(err)

	const want = "dev:db was never deployed with the Receipt 111111111111"
	if _, err := view.WithReceipts(t.Context(), records.ExternalReceipts{"dev:db": strings.Repeat("1", 40)}); err == nil || err.Error() != want {
		t.Errorf("want the error %q, got %v", want, err)
	}

	view, err = view.WithReceipts(t.Context(), records.ExternalReceipts{"dev:db": earlier})
	w.Check(err)
	receipt, err := view.State.External().Producers["dev:db"].Receipt("db")
	w.Check(err)
	if receipt.Blob != earlier {
		t.Errorf("want the Receipt %s, got %s", earlier, receipt.Blob)
	}
}
