package previous

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/observed/observedtest"
)

func TestMain(m *testing.M) { storetest.Main(m) }

// readerOf returns the Reader for an apply of the Unit db. Both arguments are words of observedtest.State: the version of its Receipt, or
// "" for none, and the desired one. attempt may be nil.
func readerOf(t *testing.T, deployed, desired string, attempt *records.Attempt) Reader {
	t.Helper()
	remote, _ := storetest.SourceRemote(t, 1)
	store := storetest.Open(t, gitstate.Options{Workspace: storetest.ShallowClone(t, remote)})
	publish := func(ref, file string, data []byte, err error) *gitstate.Snapshot {
		if err != nil {
			t.Fatal(err)
		}
		storetest.Publish(t, store, ref, "Change", map[string]string{file: string(data)})
		return storetest.Fetch(t, store, ref)
	}
	file := resource.UnitPath("db", document.YAML)
	publishUnit := func(word string) *gitstate.Snapshot {
		data, err := observedtest.Unit(t, word).Encode(document.YAML)
		return publish("desired", file, data, err)
	}
	r := Reader{Action: report.Apply, View: &environment.View{}, Environments: &environment.Repository{Store: store.Store}, Workflows: &Workflows{}}
	if deployed != "" {
		commit := publishUnit(deployed)
		r.Receipt = &observed.Receipt{Receipt: &resource.Receipt{Subject: resource.Subject{QualifiedName: "db"}, UnitBlob: commit.BlobID(file),
			DesiredRevision: commit.Revision()}}
	}
	if attempt != nil {
		data, err := attempt.Encode()
		r.View.Observed = publish("observed", records.AttemptPath("db"), data, err)
	}
	r.View.Desired = publishUnit(desired)
	state, err := observed.Load(observed.PlaneOf("desired", r.View.Desired), observed.PlaneOf("observed", r.View.Observed), nil)
	if err != nil {
		t.Fatal(err)
	}
	r.View.State, r.Unit = state, state.Unit("db")
	return r
}

func TestOnlyAPlanOrDeploymentOfANewDocumentIsARelease(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		unit             string
		action           report.Action
		rolledBack, want bool
	}{
		"a deployment":           {unit: "db", action: report.Apply, want: true},
		"a plan":                 {unit: "db", action: report.Plan, want: true},
		"a rollback":             {unit: "db", action: report.Apply, rolledBack: true},
		"a drift check":          {unit: "db", action: report.Verify},
		"a teardown":             {unit: "db!", action: report.Destroy},
		"the plan of a teardown": {unit: "db!", action: report.Plan},
	} {
		s := Subject{Unit: observedtest.State(t, c.unit).Unit("db"), Action: c.action, RolledBack: c.rolledBack}
		if got := s.IsRelease(); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}

func TestTheLastDeployment(t *testing.T) {
	t.Parallel()
	type answers struct {
		HasReceipt bool
		// SpecPath is the source.path of DeployedSpec, and CalledPath that of the Unit that WithDeployed passes on.
		SpecPath, CalledPath string
		Fails                bool
		Uncounted            int
	}
	for name, c := range map[string]struct {
		deployed string
		edit     func(*observed.Receipt)
		want     answers
	}{
		"a new Unit":      {want: answers{Fails: true}},
		"a deployed Unit": {deployed: "db=old", want: answers{HasReceipt: true, SpecPath: "old", CalledPath: "old", Uncounted: 1}},
		"counted secrets": {deployed: "db=old", edit: func(r *observed.Receipt) { r.Deployment.SecretCounts = map[string]int64{} },
			want: answers{HasReceipt: true, SpecPath: "old", CalledPath: "old"}},
		"another kind": {deployed: "db=tf:old", want: answers{HasReceipt: true, SpecPath: "old", Fails: true, Uncounted: 1}},
		"a Receipt without its commit": {deployed: "db=old", edit: func(r *observed.Receipt) { r.DesiredRevision = "" },
			want: answers{HasReceipt: true, Fails: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := readerOf(t, c.deployed, "db=new", nil)
			if c.edit != nil {
				c.edit(r.Receipt)
			}
			h := r.ForCall(t.Context(), func(_ context.Context, earlier *resource.Unit, call func(driver.Unit) error) error {
				return call(driver.NewBareUnit(driver.Facts{Spec: earlier.Spec}))
			})
			got := answers{HasReceipt: h.HasReceipt(), SpecPath: h.DeployedSpec(t.Context()).Path("source", "path").Str(), Uncounted: len(h.UncountedRuns())}
			err := h.WithDeployed(t.Context(), func(u driver.Unit) error {
				got.CalledPath = u.Spec.Path("source", "path").Str()
				return nil
			})
			got.Fails = err != nil
			if diff := cmp.Diff(c.want, got); diff != "" || errors.Is(err, driver.ErrNoReceipt) == c.want.HasReceipt {
				t.Errorf("got the error %v (-want +got):\n%s", err, diff)
			}
		})
	}
}

func TestResultsAfterAFailure(t *testing.T) {
	t.Parallel()
	data, err := observedtest.Unit(t, "db=new").Encode(document.YAML)
	if err != nil {
		t.Fatal(err)
	}
	failed := func(blob string, dirty bool) *records.Attempt {
		return &records.Attempt{UnitBlob: blob, DesiredRevision: blob, Operation: records.AttemptApply, Outcome: records.AttemptFailed, Dirty: dirty,
			Time: time.Unix(1, 0), MaskedOutputs: []string{"url"}}
	}
	same, other := document.BlobID(data), document.BlobID(nil)
	for name, c := range map[string]struct {
		attempt *records.Attempt
		want    driver.Previous
	}{
		"no failure":                      {},
		"the same document, with changes": {failed(same, true), driver.Previous{Dirty: true, Secrets: driver.SecretHistory{MaskedOutputs: []string{"url"}}}},
		"another document, with changes":  {failed(other, true), driver.Previous{Dirty: true}},
		"another document, no changes":    {failed(other, false), driver.Previous{}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := readerOf(t, "db=old", "db=new", c.attempt).Results("", false)
			if diff := cmp.Diff(c.want, got); diff != "" || err != nil {
				t.Errorf("got the error %v (-want +got):\n%s", err, diff)
			}
		})
	}
}
