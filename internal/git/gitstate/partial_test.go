package gitstate_test

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

// A partial clone supplies the commits whose files it has. The others come from the remote with all their files.
func TestPartialCloneSuppliesCompleteCommits(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 3)
	gittest.Run(t, remote, "config", "uploadpack.allowFilter", "true")
	gittest.Run(t, remote, "config", "uploadpack.allowAnySHA1InWant", "true")
	for name, tc := range map[string]struct {
		flags   []string
		hasHead bool
	}{
		"blobless": {[]string{"--filter=blob:none"}, true},
		"treeless": {[]string{"--filter=tree:0"}, true},
		"sparse":   {[]string{"--filter=blob:none", "--sparse"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			clone := filepath.Join(t.TempDir(), "clone")
			gittest.Run(t, ".", append([]string{"clone", "--quiet", "file://" + remote, clone}, tc.flags...)...)
			s := storetest.Open(t, gitstate.Options{Workspace: clone})
			for revision, want := range map[string]bool{"HEAD": tc.hasHead, "HEAD~": false} {
				if _, got := s.Known(t.Context(), revision); got != want {
					t.Errorf("%s is known: want %t, got %t", revision, want, got)
				}
			}
			first, err := s.SourceSnapshot(t.Context(), ids[0])
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(map[string]string{"dir/stable": "stable\n", "n": "0\n"}, storetest.Contents(t, first)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
