package adopt

import (
	"path"
	"regexp"
	"slices"
)

const askJobWorkspace = "skipped, because this file selects a workspace (see terraform workspace list). " +
	"Pass --workspace ROOT:NAME, for example --workspace 'ROOT:{environment}' --environments dev,prod, or --workspace ROOT:default"

// selectedWorkspace matches the command or variable that selects a workspace. The program's name is not part of it, because scripts often
// keep that in a variable. The group is the workspace, if it is a literal.
var selectedWorkspace = regexp.MustCompile(
	`(?:[ \t]workspace[ \t]+["']?(?:select|new)\b["']?(?:[ \t]+-\S+)*|\bTF_WORKSPACE\b["']?[ \t]*[:?]?=?)[ \t]*["']?([\w-]*)`)

// findJobWorkspaces marks the roots for which a Makefile, a script or a CI configuration selects a workspace. The name is usually computed,
// so the user is asked for it.
func (a *adoption) findJobWorkspaces() {
	for _, file := range a.jobFiles() {
		data, _ := a.tree.ReadFile(file) // a missing file selects nothing
		text := comment.ReplaceAllString(string(data), "")
		if !selectsWorkspace(text) || a.runsOnlyGitopsctr(file) {
			continue
		}
		for _, r := range rootsOfJob(a.roots, file, text) {
			r.workspaceJob = file
		}
	}
}

// selectsWorkspace reports whether a script may select another workspace than the default one.
func selectsWorkspace(text string) bool {
	return slices.ContainsFunc(selectedWorkspace.FindAllStringSubmatch(text, -1), func(match []string) bool { return match[1] != defaultWorkspace })
}

// rootsOfJob returns the roots that a script may run. It considers those in the nearest directory around the script that has any. If that
// directory is a root or the script names some of them, it returns only these.
func rootsOfJob(roots []*root, file, text string) []*root {
	dir := path.Dir(file)
	inDir := func(r *root) bool { return within(r.home, dir) }
	for dir != "." && !slices.ContainsFunc(roots, inDir) {
		dir = path.Dir(dir)
	}
	near := filter(roots, inDir)
	named := filter(near, func(r *root) bool { return r.home == dir || namesDirectory(text, relative(dir, r.home)) })
	if len(named) > 0 {
		return named
	}
	return near
}

// namesDirectory reports whether a script changes to a directory, assigns it, or has it at the end of a path.
func namesDirectory(text, dir string) bool {
	return regexp.MustCompile(`(?m)(?:/|(?:\bcd|\bpushd|-C|[=:])[ \t]*["']?)` + regexp.QuoteMeta(dir) + `/?(?:$|[\s"';&)])`).MatchString(text)
}

// hasJobWorkspace reports whether a job may select the root's workspace, and its backend lets it.
func (r *root) hasJobWorkspace() bool {
	backend := r.module.Backend
	return r.workspaceJob != "" && backend != nil && backend.Settings["workspaces.name"] == ""
}
