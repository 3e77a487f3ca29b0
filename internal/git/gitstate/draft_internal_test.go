package gitstate

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Random edits give the trees that the same files give when they are put into an empty tree, whatever order they came in,
// and the differences between versions are exactly what was edited.
func TestDraftsAgreeWithTreesMadeAtOnce(t *testing.T) {
	t.Parallel()
	s, err := Open(t.Context(), Options{RemoteURL: t.TempDir(), Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	random := rand.New(rand.NewPCG(1, 2))
	files := map[string]string{}
	current := EmptySnapshot()
	for round := range 60 {
		var edits []Edit
		next := maps.Clone(files)
		for range random.IntN(200) + 1 {
			path := fmt.Sprintf("d%d/f%d", random.IntN(3), random.IntN(400))
			switch random.IntN(6) {
			case 0:
				delete(next, path)
				edits = append(edits, Edit{Path: path, Delete: true})
			case 1:
				dir, _, _ := strings.Cut(path, "/")
				if random.IntN(20) > 0 {
					continue
				}
				maps.DeleteFunc(next, func(p, _ string) bool { return strings.HasPrefix(p, dir+"/") })
				edits = append(edits, Edit{Path: dir, Delete: true})
			default:
				next[path] = fmt.Sprint(round, random.IntN(2))
				edits = append(edits, Edit{Path: path, Content: []byte(next[path])})
			}
		}
		next["keep"] = fmt.Sprint(round)
		edits = append(edits, Edit{Path: "keep", Content: []byte(next["keep"])})
		got, err := s.Committer.BuildTree(current, edits)
		if err != nil {
			t.Fatal(err)
		}
		var all []Edit
		for _, path := range slices.Sorted(maps.Keys(next)) {
			all = append(all, Edit{Path: path, Content: []byte(next[path])})
		}
		want, err := s.Committer.BuildTree(nil, all)
		if err != nil {
			t.Fatal(err)
		}
		if got.ID() != want.ID() {
			t.Fatalf("round %d: tree %s, want %s", round, got.ID(), want.ID())
		}
		after := &Snapshot{root: got.root, objects: s.objects}
		if diff := cmp.Diff(differing(files, next), since(after, current)); diff != "" {
			t.Fatalf("round %d (-want +got):\n%s", round, diff)
		}
		if want := len(next); len(after.Files("")) != want {
			t.Fatalf("round %d: %d files, want %d", round, len(after.Files("")), want)
		}
		for path, content := range next {
			if data, err := after.ReadFile(path); err != nil || string(data) != content {
				t.Fatalf("round %d: %s holds %q (%v), want %q", round, path, data, err, content)
			}
		}
		files, current = next, after
	}
}

func differing(before, after map[string]string) []string {
	out := []string{}
	for path := range before {
		if after[path] == "" {
			out = append(out, path)
		}
	}
	for path, content := range after {
		if before[path] != content {
			out = append(out, path)
		}
	}
	slices.Sort(out)
	return out
}

func since(after, before *Snapshot) []string {
	out := []string{}
	for _, d := range after.Since(before) {
		out = append(out, d.Path)
	}
	slices.Sort(out)
	return out
}
