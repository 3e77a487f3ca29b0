package checkout

import (
	"context"
	"fmt"
	"os"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// checkUntracked refuses a Unit that lists a directory which has only untracked files in the user's working tree, such as
// the output of an earlier job step. The tool would find nothing there and destroy the resources made from those files.
// If only some of the files are untracked, it warns: they may be drafts or an editor's leftovers. A single file is a warning
// too: either it is optional, or the tool fails without it.
func (s *Sources) checkUntracked(ctx context.Context, u driver.Unit, index *source.Index) error {
	for _, read := range s.Drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec, Tree: index.FileSystem()}).Files().Reads {
		visible := contentFiles(read, u.SourceDir)
		missing, err := s.uncommitted(ctx, slices.DeleteFunc(contentFiles(read, s.Root), func(file string) bool {
			_, found := slices.BinarySearch(visible, file)
			return found
		}))
		if err != nil {
			return err
		}
		if len(missing) == 0 {
			continue
		}
		const fix = "commit them, build them with spec.prepare, or remove them from the working tree"
		problem := fmt.Sprintf("%s reads untracked files, which the Unit's checkout does not have: %s", read.Location, wording.Some(missing, 3))
		if read.Listing && len(visible) == 0 {
			return fmt.Errorf("%s; %s", problem, fix)
		}
		s.Emit(report.Problem{Severity: report.Warning, Unit: u.QualifiedName, Message: problem, Fix: fix})
	}
	return nil
}

// uncommitted drops the files that HEAD has: a Unit may be pinned to a commit from before they were added.
func (s *Sources) uncommitted(ctx context.Context, files []string) ([]string, error) {
	if len(files) == 0 {
		return nil, nil
	}
	head, known := s.Store.Known(ctx, "HEAD")
	if !known {
		return files, nil
	}
	index, err := s.Index(ctx, head.Revision())
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(files, func(file string) bool {
		_, committed := index.Real(file)
		return committed
	}), nil
}

// contentFiles returns the sorted files below dir that a read matches, without the placeholders that keep an empty
// directory in Git.
func contentFiles(read driver.FileRead, dir string) []string {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil
	}
	defer func() { _ = root.Close() }()
	return slices.DeleteFunc(read.Matches(root.FS()), func(file string) bool {
		return slices.Contains([]string{".gitkeep", ".gitignore", ".keep"}, path.Base(file))
	})
}
