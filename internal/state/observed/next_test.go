package observed_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A version is a Differing tree.
type version struct{ tree }

func (v version) Differences(before observed.Tree) ([]gitstate.Difference, bool) {
	old, ok := before.(version)
	if !ok {
		return nil, false
	}
	var out []gitstate.Difference
	for path := range union(old.tree, v.tree) {
		d := gitstate.Difference{Path: path, Mode: 0o644}
		if text, ok := old.tree[path]; ok {
			d.Before = blob(text)
		}
		if text, ok := v.tree[path]; ok {
			d.After = blob(text)
		}
		if d.Before != d.After {
			out = append(out, d)
		}
	}
	return out, true
}

func union(a, b tree) tree {
	out := maps.Clone(a)
	maps.Copy(out, b)
	return out
}

// A summary is everything that a State says of its Units.
func summary(t *testing.T, s *observed.State) []string {
	t.Helper()
	out := []string{"deleting " + strings.Join(s.Deleting(), " "), "opaque " + strings.Join(s.OpaqueRoots(), " "),
		"receipts " + strings.Join(s.ReceiptNames(), " "), fmt.Sprint("blocks ", s.Blocks)}
	statuses, err := s.Statuses(s.Names())
	if err != nil {
		t.Fatal(err)
	}
	for _, status := range statuses {
		r, err := s.Receipt(status.Unit)
		if err != nil {
			t.Fatal(err)
		}
		at := "none"
		if r != nil {
			at = r.Path + " " + r.Blob
		}
		path := ""
		if u := s.Unit(status.Unit); u != nil {
			path = u.Path + " " + u.Blob
		}
		out = append(out, fmt.Sprint(status, path, at, s.Consumers(status.Unit)))
	}
	return out
}

// Next returns the same State as Load, and leaves the previous one unchanged.
func TestNextIsAsLoad(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(3, 4))
	names := []string{"a", "b", "c", "d", "e", "stack/a", "stack/b"}
	desired, seen := tree{}, tree{}
	edit := func() {
		name := names[random.IntN(len(names))]
		local := name[strings.LastIndexByte(name, '/')+1:]
		unitPath, receiptPath := "units/"+name+".yaml", "units/"+name+".yaml"
		switch random.IntN(10) {
		case 0:
			delete(desired, unitPath)
		case 1, 2, 3:
			extra := ""
			if random.IntN(4) == 0 {
				extra = "  deletion: {generation: 1, resourceDigest: \"" + digest + "\"}\n"
			}
			text := strings.ReplaceAll(unit(local, "", extra), "path: tf", fmt.Sprint("path: tf", random.IntN(3)))
			if random.IntN(2) == 0 {
				producer := names[random.IntN(len(names))]
				text = strings.ReplaceAll(text, "resolvedInputs: null", fmt.Sprintf(
					"resolvedInputs: {artifacts: {}, importedArtifacts: {}, importedArtifactEvidence: {}, promotions: {}, receipts: {%s: %s}}", producer, strings.Repeat("b", 40)))
			}
			desired[unitPath] = text
		case 4:
			delete(seen, receiptPath)
		case 5, 6:
			text := receipt(local, "Terraform", blob(desired[unitPath]))
			seen[receiptPath] = strings.ReplaceAll(text, "qualifiedName: "+local, "qualifiedName: "+name)
		case 7:
			seen["units/"+name+".json"] = seen[receiptPath]
			if text := seen[receiptPath]; text == "" || random.IntN(2) == 0 {
				delete(seen, "units/"+name+".json")
			} else {
				seen["units/"+name+".yml"] = text
				delete(seen, "units/"+name+".json")
			}
		case 8:
			blocks := records.TransitionBlocks{}
			for range random.IntN(3) {
				blocks[names[random.IntN(len(names))]] = fmt.Sprint("receipt does not exist: ", random.IntN(2))
			}
			delete(desired, resource.BlocksPath)
			if data, err := blocks.Encode(); err != nil {
				t.Fatal(err)
			} else if data != nil {
				desired[resource.BlocksPath] = string(data)
			}
		case 9:
			path := resource.CleanupPath + "/root.yaml"
			desired[path] = "x: 1\n"
			if random.IntN(2) == 0 {
				delete(desired, path)
			}
		}
	}
	plane := func(ref string, files tree) observed.Plane {
		return observed.Plane{Ref: ref, Revision: ref, Tree: version{maps.Clone(files)}}
	}
	state, err := observed.Load(plane("desired", desired), plane("observed", seen), observed.NewCache())
	if err != nil {
		t.Fatal(err)
	}
	before := summary(t, state)
	for round := range 400 {
		for range random.IntN(4) + 1 {
			edit()
		}
		next, err := observed.Next(state, plane("desired", desired), plane("observed", seen))
		if err != nil {
			t.Fatal(err)
		}
		whole, err := observed.Load(plane("desired", desired), plane("observed", seen), nil)
		if err != nil {
			t.Fatal(err)
		}
		now := summary(t, next)
		if diff := cmp.Diff(summary(t, whole), now); diff != "" {
			t.Fatalf("round %d (-load +next):\n%s", round, diff)
		}
		if diff := cmp.Diff(before, summary(t, state)); diff != "" {
			t.Fatalf("round %d changed the State before (-was +is):\n%s", round, diff)
		}
		touched, known := next.Touched(state)
		if !known {
			t.Fatalf("round %d: what was touched is not known", round)
		}
		for i := range now {
			if name, ok := strings.CutPrefix(now[i], "{"); ok && !slices.Contains(before, now[i]) && !slices.Contains(touched, strings.Fields(name)[0]) {
				if u := strings.Fields(name)[0]; !consumersOnly(before, now[i], u) {
					t.Fatalf("round %d: %s changed and is not among the touched %v", round, u, touched)
				}
			}
		}
		state, before = next, now
	}
}

// consumersOnly reports whether two lines of a Unit differ only in its consumers.
func consumersOnly(before []string, line, unit string) bool {
	cut := func(s string) string { return s[:strings.LastIndexByte(s, '[')] }
	return slices.ContainsFunc(before, func(old string) bool { return strings.HasPrefix(old, "{"+unit+" ") && cut(old) == cut(line) })
}

// A second representation is an error, as in Load.
func TestNextFindsTwoRepresentations(t *testing.T) {
	t.Parallel()
	plane := func(files tree) observed.Plane { return observed.Plane{Ref: "r", Revision: "r", Tree: version{files}} }
	for _, added := range []string{"units/a.json", "units/a.yml"} {
		state, err := observed.Load(plane(tree{"units/a.yaml": unit("a", "", "")}), plane(tree{}), observed.NewCache())
		if err != nil {
			t.Fatal(err)
		}
		files := tree{"units/a.yaml": unit("a", "", ""), added: unit("a", "", "")}
		if added == "units/a.json" {
			files[added] = `{"apiVersion": "unit.gitopsctr.io/v1", "kind": "Terraform"}`
		}
		_, got := observed.Next(state, plane(files), plane(tree{}))
		if got == nil {
			t.Errorf("%s: no error", added)
		}
	}
}
