package versions

import (
	"context"
	"errors"
	"io"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/observed/observedtest"
)

const aws = "registry.terraform.io/hashicorp/aws"

// chooserOf returns the Chooser for a Unit in an environment without promotions. Its Receipt records a version of the provider aws.
func chooserOf(t *testing.T, action report.Action, provider string) Chooser {
	t.Helper()
	state := observedtest.State(t, "db=tf:db")
	receipt := &observed.Receipt{Receipt: &resource.Receipt{},
		Deployment: records.Deployment{Versions: records.Versions{Providers: map[string]string{aws: provider}}}}
	return Chooser{View: &environment.View{State: state}, Unit: state.Unit("db"), Receipt: receipt, Action: action}
}

func TestPinnedProviders(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		pinned, last string
		rejected     bool
		// want has the version of each attempt, "" for the newest.
		want     []string
		warnings int
	}{
		"a newer pin":                        {pinned: "5.10.0", last: "5.9.0", want: []string{"5.10.0"}},
		"an older pin cannot read the state": {pinned: "5.9.0", last: "5.10.0", want: []string{"5.10.0"}},
		"the tool rejects the pin":           {pinned: "5.9.0", last: "5.9.0", rejected: true, want: []string{"5.9.0", ""}, warnings: 1},
	} {
		k := NewKeeper(chooserOf(t, report.Apply, c.last), nil)
		k.choice = &pinChoice{Providers: map[string]string{aws: c.pinned}, origin: report.Textf("dev")}
		var got []string
		err := k.Retrying(func(ctx context.Context) error {
			pins, err := k.ForCall(ctx, io.Discard).Pins()
			got = append(got, pins.Providers[aws])
			if c.rejected && pins.Providers != nil {
				return errors.Join(err, driver.ErrProvidersRejected)
			}
			return err
		})(t.Context())
		if diff := cmp.Diff(c.want, got); diff != "" || err != nil || len(k.Warnings(false)) != c.warnings {
			t.Errorf("%s: got the error %v and the warnings %v (-want +got):\n%s", name, err, k.Warnings(false), diff)
		}
	}
}

func TestAccept(t *testing.T) {
	t.Parallel()
	type outcome struct {
		Refused, Recorded bool
		Warnings          int
	}
	differs := []driver.ModuleDifference{{Path: "vpc", Pinned: records.ModuleVersion{Version: "1.0.0"}, Newest: records.ModuleVersion{Version: "1.1.0"}}}
	retest := &remedy.Remedy{Operation: remedy.Reapply, Environment: "dev", Name: "db"}
	for name, c := range map[string]struct {
		action   report.Action
		retest   *remedy.Remedy
		resolved driver.Resolved
		want     outcome
	}{
		"a release with its tested modules": {report.Apply, retest, driver.Resolved{Older: differs}, outcome{Recorded: true}},
		"its plan names the newer ones":     {report.Plan, retest, driver.Resolved{Older: differs}, outcome{Recorded: true, Warnings: 1}},
		"a release without one of them":     {report.Apply, retest, driver.Resolved{Missed: differs}, outcome{Refused: true}},
		"a hotfix without one of them":      {report.Apply, nil, driver.Resolved{Missed: differs}, outcome{Recorded: true, Warnings: 1}},
	} {
		var got outcome
		k := NewKeeper(chooserOf(t, c.action, "5.0.0"), func(records.Versions) { got.Recorded = true })
		k.choice = &pinChoice{origin: report.Textf("dev"), retest: c.retest}
		got.Refused = k.ForCall(t.Context(), io.Discard).Accept(c.resolved) != nil
		got.Warnings = len(k.Warnings(false))
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestTheVersionsOfARecordedRun(t *testing.T) {
	t.Parallel()
	providers := map[string]string{aws: "5.0.0"}
	inReceipt := records.Versions{Providers: providers, Modules: map[string]records.ModuleVersion{"vpc": {Version: "sha256:1", Commit: "abc"}}}
	inRecord := records.Versions{Providers: map[string]string{aws: "6.0.0"}}
	receipt := &resource.Receipt{Controller: NewResolved("tofu 1.13.0", inReceipt).AddTo(document.NewMap())}
	for name, c := range map[string]struct {
		recorded  records.Versions
		sameCalls bool
		want      records.Versions
	}{
		"the deployment record comes first": {recorded: inRecord, sameCalls: true, want: inRecord},
		"a Receipt with the same calls":     {sameCalls: true, want: inReceipt},
		"a Receipt with other calls":        {want: records.Versions{Providers: providers}},
	} {
		if diff := cmp.Diff(c.want, recordedRun{Receipt: receipt, Recorded: c.recorded}.versions(c.sameCalls)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
