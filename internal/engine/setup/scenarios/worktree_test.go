package scenarios

import (
	"io/fs"
	"os"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var worktreeSteps = map[string]enginetest.Step{"wrote-nothing": wroteNothing}

// wroteNothing asserts that the worktree has exactly the files of HEAD.
func wroteNothing(w *enginetest.World, _ string) {
	if diff := cmp.Diff(w.At("HEAD").Files, worktreeFiles(w)); diff != "" {
		w.T.Fatalf("the worktree has changed (-want +got):\n%s", diff)
	}
}

func worktreeFiles(w *enginetest.World) map[string]string {
	files := map[string]string{}
	w.Check(fs.WalkDir(os.DirFS(w.Dir), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case path == ".git":
			return fs.SkipDir
		case !entry.IsDir():
			files[path] = w.Read(path)
		}
		return nil
	}))
	return files
}
