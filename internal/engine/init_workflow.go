package engine

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/adopt"
)

// addWorkflow adds the workflow to the result, unless the file exists.
func (co *Checkout) addWorkflow(result *InitResult, dir string, stages [][]string) (err error) {
	file := WrittenFile{Path: path.Join(dir, "gitopsctr.yml")}
	if _, missing := fs.Stat(co.work, file.Path); missing != nil {
		selfHosted := path.Dir(dir) != ".github" || isSelfHosted(co.store.Remote.URL())
		file.Data, err = scaffold.Workflow{Branch: co.trunk(), Stages: stages, SelfHosted: selfHosted}.YAML()
	} else {
		file.Kept = true
		if slices.ContainsFunc(result.Files, func(f WrittenFile) bool { return !f.Kept && path.Base(f.Path) == "environment.yaml" }) {
			result.Notes = append(result.Notes, adopt.Note{Places: []string{file.Path},
				Text: "add the new environments to this workflow, or delete it and run init again"})
		}
	}
	result.Files = append(result.Files, file)
	return err
}

var (
	remoteHost = regexp.MustCompile(`^(?:\w+://)?(?:[^/@]+@)?([\w-]+\.[\w.-]+)[:/]`)
	// githubHost also matches SSH aliases such as github.com-work.
	githubHost = regexp.MustCompile(`(?i)(^|\.)(github|ghe)\.com([-_][\w-]+)?$`)
)

// isSelfHosted reports whether a remote names a server other than GitHub's. A path, or an SSH alias without a dot, names none.
func isSelfHosted(remote string) bool {
	host := remoteHost.FindStringSubmatch(remote)
	return host != nil && !githubHost.MatchString(host[1])
}

// trunk returns the default branch.
func (co *Checkout) trunk() string {
	for _, name := range []string{co.store.Clone.KnownDefaultBranch("origin"), co.store.Clone.CurrentBranch()} {
		if name != "" {
			return name
		}
	}
	return "main"
}

// WorkflowsOf returns the workflow directory of the repository's forge, or "" if the forge is unknown.
func (co *Checkout) WorkflowsOf() string {
	for _, dir := range []string{".github", ".gitea", ".forgejo"} {
		if info, err := fs.Stat(co.work, dir); err == nil && info.IsDir() {
			return dir + "/workflows"
		}
	}
	remote := co.store.Remote.URL()
	switch {
	case strings.Contains(remote, "github"):
		return ".github/workflows"
	case strings.Contains(remote, "codeberg.org"), strings.Contains(remote, "forgejo"):
		return ".forgejo/workflows"
	case strings.Contains(remote, "gitea"):
		return ".gitea/workflows"
	}
	return ""
}
