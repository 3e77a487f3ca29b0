package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
)

// TestRollbackOfAnEnvironmentWithAStack shows that everything is keyed by qualified names: the reference fails here.
func TestRollbackOfAnEnvironmentWithAStack(t *testing.T) {
	t.Parallel()
	f := newHistoryFixture(t)
	good := f.publish(f.state("one", "one", ""))
	proof := f.observe()
	bad := f.publish(f.state("two", "two", ""))
	f.observe()

	outcome, err := f.rollback(good)
	if err != nil {
		t.Fatal(err)
	}
	want := fmt.Sprintf("Rollback staging to %s\n\nFrom-Desired-Revision: %s\nTarget-Desired-Revision: %s\nTarget-Observed-Revision: %s\nRequested-Units: all\nMaterialized-Units: app/svc, app/web, lone\nReason: r\n",
		good, bad, good, proof)
	snapshot, err := f.store.SourceSnapshot(t.Context(), outcome.Publication.Revision)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, snapshot.Message()); diff != "" {
		t.Errorf("message (-want +got):\n%s", diff)
	}
	if got := []string{f.variable("app/svc"), f.variable("lone")}; !slices.Equal(got, []string{"one", "one"}) {
		t.Errorf("after the rollback svc and lone have %v, want one and one", got)
	}
	if got := snapshot.Parents(); !slices.Equal(got, []string{bad}) {
		t.Errorf("the rollback's parents are %v, want the old head %s", got, bad)
	}

	if _, err := f.rollback(bad, "lone"); err != nil {
		t.Fatal(err)
	}
	if got := []string{f.variable("app/svc"), f.variable("lone")}; !slices.Equal(got, []string{"one", "two"}) {
		t.Errorf("after the rollback of lone svc and lone have %v, want one and two", got)
	}
	if _, err := f.rollback(bad, "app/svc"); err != nil {
		t.Fatal(err)
	}
	if got := f.variable("app/svc"); got != "two" {
		t.Errorf("after the rollback of one Unit of the Stack svc has %s, want two", got)
	}
}

// A full rollback restores the content of a Stack's Units under their present identities, and leaves out a Stack that is gone.
func TestRollbackAfterAStackChangedItsIdentity(t *testing.T) {
	t.Parallel()
	lone := terraform("lone", "d1-l", "two", "")
	state := func(f historyFixture, stack, svc string) map[string]string {
		units := map[string]string{"svc": terraform("svc", svc, "two", owned(stack)), "web": terraform("web", "d1-w", "same", owned(stack))}
		return map[string]string{"stacks/app.yaml": f.stack(stack, units), "units/app/svc.yaml": units["svc"], "units/app/web.yaml": units["web"], "units/lone.yaml": lone}
	}
	tests := []struct {
		name string
		now  func(f historyFixture) map[string]string
		// want is the UID of app/svc, "" if it stays deleted.
		want string
	}{
		{"another Stack of the same name", func(f historyFixture) map[string]string { return state(f, otherUID, "d1-s") }, "d1-s"},
		{"another Unit of the same name", func(f historyFixture) map[string]string { return state(f, stackUID, "d1-new") }, "d1-new"},
		{"no Stack any more", func(historyFixture) map[string]string { return map[string]string{"units/lone.yaml": lone} }, ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			f := newHistoryFixture(t)
			good := f.publish(f.state("one", "one", ""))
			f.observe()
			f.publish(tt.now(f))
			if _, err := f.rollback(good); err != nil {
				t.Fatal(err)
			}
			if got := f.variable("lone"); got != "one" {
				t.Errorf("lone has %s, want one", got)
			}
			_, p := f.open(t, "")
			svc := p.State.Unit("app/svc")
			if (svc == nil) != (tt.want == "") {
				t.Fatalf("app/svc is %v, want the UID %q", svc, tt.want)
			}
			if svc != nil && (svc.Metadata.UID != tt.want || f.variable("app/svc") != "one") {
				t.Errorf("app/svc has the UID %s and the value %s, want %s and one", svc.Metadata.UID, f.variable("app/svc"), tt.want)
			}
		})
	}
}

// TestRollbackBesideADeletion shows that a deletion under way survives a full rollback and blocks only its own, and
// that a finalized Unit comes back as a new one.
func TestRollbackBesideADeletion(t *testing.T) {
	t.Parallel()
	f := newHistoryFixture(t)
	plain := func(lone, extra string) map[string]string {
		return map[string]string{"units/lone.yaml": terraform("lone", "d1-l", lone, extra), "units/net.yaml": terraform("net", "d1-n", lone, "")}
	}
	good := f.publish(plain("one", ""))
	f.observe()
	deletion := "  deletion: {generation: 1, resourceDigest: '" + digestOne + "'}\n"
	f.publish(plain("two", deletion))

	if _, err := f.rollback(good, "lone"); err == nil || !strings.Contains(err.Error(), "lone is being deleted") {
		t.Errorf("rollback of a Unit that is being deleted: got %v, want a refusal", err)
	}
	if _, err := f.rollback(good, "net"); err != nil || f.variable("net") != "one" {
		t.Errorf("rollback of one Unit beside a deletion: got %v and the value %s, want one", err, f.variable("net"))
	}
	f.publish(plain("two", deletion))
	if _, err := f.rollback(good); err != nil {
		t.Fatal(err)
	}
	_, p := f.open(t, "")
	if got := p.State.Unit("lone").Metadata.Deletion; got == nil || got.Generation != 1 {
		t.Errorf("after a full rollback lone has the deletion %v, want the mark that it had", got)
	}
	if got := []string{f.variable("lone"), f.variable("net")}; !slices.Equal(got, []string{"two", "one"}) {
		t.Errorf("after a full rollback lone and net have %v, want two (frozen) and one", got)
	}

	tombstone := &records.Tombstone{GVK: resource.GVK{APIVersion: resource.UnitAPI, Kind: "Terraform"}, Name: "lone", QualifiedName: "lone", UID: "d1-l", DeletionGeneration: 1}
	data, err := tombstone.Encode()
	if err != nil {
		t.Fatal(err)
	}
	f.publish(map[string]string{"units/net.yaml": terraform("net", "d1-n", "three", ""), tombstone.Path(): string(data)})
	if _, err := f.rollback(good); err != nil {
		t.Fatal(err)
	}
	_, p = f.open(t, "")
	lone := p.State.Unit("lone")
	reborn := resource.UnitProvenance{Kind: lone.Kind, Name: "lone", Source: lone.Source(), SourceRevision: lone.Source().Revision, FinalizedUIDs: []string{"d1-l"}}
	if want := reborn.UID(); lone.Metadata.UID != want {
		t.Errorf("lone came back with the UID %s, want the new one %s", lone.Metadata.UID, want)
	}
	if _, ok := p.Desired.Blob(tombstone.Path()); !ok {
		t.Error("the rollback lost the tombstone")
	}
}

func TestRollbackUnblocksOnlyRestoredUnits(t *testing.T) {
	t.Parallel()
	f := newHistoryFixture(t)
	units := func(value string) map[string]string {
		return map[string]string{"units/lone.yaml": terraform("lone", "d1-l", value, ""), "units/net.yaml": terraform("net", "d1-n", value, "")}
	}
	good := f.publish(units("one"))
	f.observe()
	blocked := units("two")
	data, err := records.TransitionBlocks{"lone": "receipt does not exist: net", "new": "receipt does not exist: net"}.Encode()
	if err != nil {
		t.Fatal(err)
	}
	blocked[resource.BlocksPath] = string(data)
	f.publish(blocked)
	if _, err := f.rollback(good); err != nil {
		t.Fatal(err)
	}
	if got := []string{f.variable("lone"), f.variable("net")}; !slices.Equal(got, []string{"one", "one"}) {
		t.Errorf("lone and net have %v, want one for both", got)
	}
	_, p := f.open(t, "")
	if diff := cmp.Diff(records.TransitionBlocks{"new": "receipt does not exist: net"}, p.State.Blocks); diff != "" {
		t.Errorf("blocks (-want +got):\n%s", diff)
	}
}

// TestRollbackWaitsForEffects shows that a lease anywhere in the environment forbids a rollback, of other Units too.
func TestRollbackWaitsForEffects(t *testing.T) {
	t.Parallel()
	files := maps.Clone(stagingFiles)
	files["gitopsctr.yaml"] = "apiVersion: gitopsctr.io/v1\nkind: Project\nmetadata: {name: shop}\nspec: {effectLease: {store: {branch: {ref: gitopsctr/leases}}}}\n"
	files["deployment/environments/staging/environment.yaml"] = "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: staging}\nspec: {}\n"
	f := historyFixture{newGateFixture(t, files, nil), t}
	units := func(value string) map[string]string {
		return map[string]string{"units/lone.yaml": terraform("lone", "d1-l", value, ""), "units/net.yaml": terraform("net", "d1-n", value, "")}
	}
	good := f.publish(units("one"))
	f.observe()
	head := f.publish(units("two"))
	held := &records.EffectLease{Name: "lone", QualifiedName: "lone", UID: "d1-l", Token: "lease-" + strings.Repeat("0", 64), Owner: "someone", DesiredRevision: head}
	data, err := held.Encode()
	if err != nil {
		t.Fatal(err)
	}
	lease := func(edit gitstate.Edit) {
		t.Helper()
		edit.Path = held.Path()
		edits := []gitstate.Edit{edit, {Path: resource.LeaseStorePath, Content: []byte("branch\n")}}
		if _, err := f.environments.Queue.Update(t.Context(), "gitopsctr/leases", func(*gitstate.Snapshot) ([]push.Change, error) {
			return []push.Change{{Message: "lease", Edits: edits}}, nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	lease(gitstate.Edit{Content: data})
	for _, selection := range [][]string{nil, {"lone"}} {
		_, err = f.rollback(good, selection...)
		var leased *leases.LeasedError
		if !errors.As(err, &leased) {
			t.Fatalf("rollback of %v: got %v, want a LeasedError", selection, err)
		}
		if got := slices.Sorted(maps.Keys(leased.Reasons)); !slices.Equal(got, []string{"lone"}) {
			t.Errorf("the leased Units are %v, want lone", got)
		}
	}
	if _, err := f.rollback(good, "net"); err != nil {
		t.Errorf("beside the lease of another Unit: %v", err)
	}
	lease(gitstate.Edit{Delete: true})
	if _, err := f.rollback(good, "lone"); err != nil {
		t.Errorf("after the lease was released: %v", err)
	}
}
