package origin

import (
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A tree holds the files of a commit by path.
type tree map[string]string

func (t tree) Files(prefix string) (files []gitstate.File) {
	for path, text := range t {
		if prefix == "" || path == prefix || strings.HasPrefix(path, strings.TrimSuffix(prefix, "/")+"/") {
			files = append(files, gitstate.File{Path: path, Mode: 0o644, Blob: document.BlobID([]byte(text))})
		}
	}
	slices.SortFunc(files, func(a, b gitstate.File) int { return strings.Compare(a.Path, b.Path) })
	return files
}

func (t tree) ReadFile(path string) ([]byte, error) {
	text, found := t[path]
	if !found {
		return nil, fs.ErrNotExist
	}
	return []byte(text), nil
}

// commits is a History whose revisions sort in the order of their commits.
type commits map[string]tree

func (c commits) Tree(_ context.Context, revision string) (observed.Tree, error) {
	return c[revision], nil
}

func (commits) IsAncestor(_ context.Context, revision, of string) (bool, error) {
	return revision <= of, nil
}

func (commits) DeriveReferences(context.Context, *observed.State, *observed.Unit, string) references.Record {
	return nil
}

// state returns a desired tree with the Units db, app and cron. app has read zone from a shared environment.
func state(t *testing.T, release, zone string) tree {
	t.Helper()
	files := tree{}
	for _, name := range []string{"db", "app", "cron"} {
		files["units/"+name+".yaml"] = fmt.Sprintf("apiVersion: unit.gitopsctr.io/v1\nkind: Command\nmetadata: {name: %s, uid: d1-%[1]s}\n"+
			"spec: {commands: {apply: run}, inputs: {RELEASE: %s, ZONE: %s}}\n", name, release, zone)
	}
	node, err := document.Decode("", []byte("{fromReceipt: {environment: shared, unit: dns, pointer: /outputs/zone}}"))
	if err != nil {
		t.Fatal(err)
	}
	ref, err := expression.Parse("/inputs/ZONE", node)
	if err != nil {
		t.Fatal(err)
	}
	app := observed.UnitIn(files, "app")
	if app == nil {
		t.Fatal("the fixture's Unit is invalid")
	}
	record, err := references.Record{ref}.Encode(app.Spec)
	if err != nil {
		t.Fatal(err)
	}
	files[references.Path("app")] = string(record)
	return files
}

func origins(t *testing.T, history commits, present tree, inForce ...holds.Hold) Set {
	t.Helper()
	loaded, err := observed.Load(observed.Plane{Revision: "9", Tree: present}, observed.Plane{Tree: tree{}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return (&Reader{History: history, ByPromotion: true}).At(gitstate.EmptySnapshot(), loaded, inForce)
}

func rollback(from, target string, units ...string) holds.Hold {
	return holds.Hold{From: from, Target: target, Units: units}
}

func manual(units ...string) holds.Hold { return holds.Hold{Units: units} }

func TestLinks(t *testing.T) {
	t.Parallel()
	covering := func(h holds.Hold, unchanged ...string) holds.Hold {
		h.Unchanged = unchanged
		return h
	}
	tests := []struct {
		name              string
		holds             holds.List
		receipt, artifact Link
	}{
		{"no hold", nil, Live, Live},
		{"another service is rolled back", holds.List{rollback("2", "1", "cron")}, Live, Live},
		{"only the consumer is rolled back", holds.List{rollback("2", "1", "app")}, Pinned, Pinned},
		{"both are rolled back", holds.List{rollback("2", "1", "app", "db")}, Restored, Rebuilt},
		{"both are rolled back separately", holds.List{rollback("2", "1", "db"), rollback("3", "1", "app")}, Restored, Rebuilt},
		{"the producer had its earlier document", holds.List{covering(rollback("2", "1", "app"), "db")}, Restored, Pinned},
		{"the consumer had its earlier document", holds.List{covering(rollback("2", "1", "db"), "app")}, Restored, Live},
		{"the consumer is on hold", holds.List{manual("app")}, Pinned, Pinned},
		{"the producer is on hold", holds.List{manual("db")}, Live, Live},
		{"one hold has both", holds.List{manual("app", "db")}, Live, Live},
		{"the environment is on hold", holds.List{{All: true}}, Live, Live},
		{"the producer is an exception", holds.List{{All: true, Except: []string{"db"}}}, Pinned, Pinned},
		{"the producer was put on hold later", holds.List{manual("app"), {All: true}}, Pinned, Pinned},
		{"a rollback during a hold", holds.List{manual("app"), rollback("2", "1", "app", "db")}, Restored, Rebuilt},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			set := origins(t, nil, state(t, "v1", "north"), tt.holds...)
			app := set.state.Unit("app")
			got := []Link{set.Link(t.Context(), app, "db", expression.FromReceipt), set.Link(t.Context(), app, "db", expression.FromArtifact)}
			if diff := cmp.Diff([]Link{tt.receipt, tt.artifact}, got); diff != "" {
				t.Errorf("links of Receipt and Artifact (-want +got):\n%s", diff)
			}
		})
	}
}

func TestServicesDifferByStack(t *testing.T) {
	t.Parallel()
	set := origins(t, nil, state(t, "v1", "north"))
	for pair, want := range map[[2]string]bool{
		{"app", "db"}: false, {"a/app", "a/db"}: false, {"a/app", "db"}: true, {"app", "a/db"}: true, {"a/app", "b/db"}: true,
	} {
		if got := set.crossesServices(pair[0], pair[1]); got != want {
			t.Errorf("%v: want %t, got %t", pair, want, got)
		}
	}
}

func TestRolledBackServiceTakesAnAddress(t *testing.T) {
	t.Parallel()
	// later has taken a value since its rollback, which shows that the rollback was deployed.
	later := state(t, "v1", "west")
	later["units/app.yaml"] = strings.Replace(later["units/app.yaml"], "spec: {",
		fmt.Sprintf("spec: {resolvedInputs: {receipts: {%q: %s}}, ", resource.ExternalName("shared", "dns"), strings.Repeat("a", 40)), 1)
	history := commits{"1": state(t, "v1", "north"), "2": state(t, "v2", "north"), "3": state(t, "v3", "south")}
	record := references.Read(history["1"], "app", observed.UnitIn(history["1"], "app").Spec)
	encoded, err := record.Encode(observed.UnitIn(later, "app").Spec)
	if err != nil {
		t.Fatal(err)
	}
	later[references.Path("app")] = string(encoded)
	for _, tt := range []struct {
		name    string
		present tree
		holds   holds.List
		want    Link
	}{
		{"the rollback kept it", later, holds.List{rollback("2", "1", "app")}, Live},
		{"the rollback changed it", later, holds.List{rollback("3", "1", "app")}, Pinned},
		{"the rollback is not deployed", history["1"], holds.List{rollback("2", "1", "app")}, Pinned},
		{"it is also on hold", later, holds.List{rollback("2", "1", "app"), manual("app")}, Pinned},
	} {
		set := origins(t, history, tt.present, tt.holds...)
		set.reader.ByPromotion = false
		if got := set.LinkOf(t.Context(), set.state.Unit("app"), record[0]); got != tt.want {
			t.Errorf("%s: want %d, got %d", tt.name, tt.want, got)
		}
	}
}

func TestRollbacksKeepASharedValueOnlyIfNoneChangedIt(t *testing.T) {
	t.Parallel()
	history := commits{"0": state(t, "v0", "north"), "1": state(t, "v1", "north"), "2": state(t, "v2", "north"), "3": state(t, "v3", "south")}
	tests := []struct {
		name  string
		holds holds.List
		want  bool
	}{
		{"the value was the same", holds.List{rollback("2", "1", "app")}, true},
		{"the rollback changed it", holds.List{rollback("3", "1", "app")}, false},
		{"another Unit was rolled back later", holds.List{rollback("3", "1", "app"), rollback("2", "1", "cron")}, false},
		{"the Unit was rolled back further", holds.List{rollback("3", "2", "app"), rollback("2", "1", "app")}, false},
		{"only the rollback of another Unit changed it", holds.List{rollback("2", "1", "app"), rollback("3", "0", "cron")}, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			set := origins(t, history, history["1"], tt.holds...)
			app := set.state.Unit("app")
			if got := set.rollbacksKept(t.Context(), app, set.Recorded(app)); got != tt.want {
				t.Errorf("want %t, got %t", tt.want, got)
			}
		})
	}
}

func TestOnlyARollbackWaivesTheReview(t *testing.T) {
	t.Parallel()
	history := commits{"1": state(t, "v1", "north"), "2": state(t, "v2", "north")}
	unchanged := holds.Hold{From: "2", Target: "1", Units: []string{"db"}, Unchanged: []string{"app"}}
	tests := []struct {
		name    string
		present string
		hold    holds.Hold
		want    bool
	}{
		{"rolled back", "1", rollback("2", "1", "app"), true},
		{"another Unit is rolled back", "1", rollback("2", "1", "db"), false},
		{"put on hold", "1", manual("app"), false},
		{"covered, with the earlier document", "1", unchanged, true},
		{"covered, and edited since", "2", unchanged, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got, err := origins(t, history, history[tt.present], tt.hold).Restoring(t.Context(), "app")
			if err != nil || got != tt.want {
				t.Errorf("want %t, got %t and %v", tt.want, got, err)
			}
		})
	}
}

func TestFrozenUnits(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name string
		hold holds.Hold
		want []string
	}{
		{"a rollback", holds.Hold{Target: "1", Units: []string{"db"}, Unchanged: []string{"app"}}, []string{"db"}},
		{"a selection", manual("app"), []string{"app"}},
		{"the environment", holds.Hold{All: true}, []string{"app", "db", "new"}},
		{"with exceptions", holds.Hold{All: true, Except: []string{"db", "new"}}, []string{"app"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			set := origins(t, nil, state(t, "v1", "north"), tt.hold)
			free := func(unit string) bool { return !set.Hold(unit).Frozen() }
			got := slices.DeleteFunc([]string{"app", "db", "new", resource.ExternalName("shared", "dns")}, free)
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
