package terragrunt

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
)

// markGitRoot makes a checkout the root of a Git repository, for get_repo_root() and its relatives. The repository names its
// commit and origin, but has no objects and no credentials. It reports false if there is one already.
func markGitRoot(root, revision, origin string) (bool, error) {
	git := filepath.Join(root, ".git")
	if err := os.Mkdir(git, 0o700); errors.Is(err, fs.ErrExist) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	config := ""
	if origin != "" {
		config = "[remote \"origin\"]\n\turl = " + strconv.Quote(origin) + "\n"
	}
	return true, errors.Join(
		os.Mkdir(filepath.Join(git, "objects"), 0o700),
		os.Mkdir(filepath.Join(git, "refs"), 0o700),
		os.WriteFile(filepath.Join(git, "HEAD"), []byte(revision+"\n"), 0o600),
		os.WriteFile(filepath.Join(git, "config"), []byte(config), 0o600),
	)
}
