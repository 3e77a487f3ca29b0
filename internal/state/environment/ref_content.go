package environment

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// This file checks the content of state branches. refs.go checks their names.

// CheckHeads refuses branches whose content does not fit their role. Missing branches and additional files are allowed.
func (r *Repository) CheckHeads(refs []RoleRef, heads map[string]*gitstate.Snapshot) error {
	for _, own := range refs {
		head := heads[own.Ref]
		problem := &StateRefError{Environment: own.Environment, Role: own.Role, Ref: own.Ref}
		switch {
		case !r.Offline && own.Ref == r.Store.Remote.DefaultBranch():
			problem.What = "the default branch of the remote"
		case head != nil:
			problem.What = foreignContent(own.Role, head)
		}
		if problem.What != "" {
			return problem
		}
	}
	return nil
}

// foreignContent returns a phrase that describes the files of a branch that do not fit its role. It returns "" if there are
// none, or if at least one document fits. A branch with a Project document never fits.
func foreignContent(role resource.Role, head *gitstate.Snapshot) string {
	if what := describeProject(head); what != "" {
		return what
	}
	if role == resource.CandidateRole {
		role = resource.DesiredRole
	}
	var foreign []string
	probed := 0
	for _, f := range head.Files("") {
		switch resource.MarkOf(role, f.Path) {
		case resource.Ours:
			return ""
		case resource.MaybeOurs:
			probed++
			if probed <= maxProbed && belongs(role, head, f.Path) {
				return ""
			}
			foreign = append(foreign, f.Path)
		case resource.NoMark:
			if strings.HasPrefix(f.Path, ".gitopsctr/") || !resource.IsHarmless(f.Path) {
				foreign = append(foreign, f.Path)
			}
		}
	}
	if len(foreign) == 0 {
		return ""
	}
	return fmt.Sprintf("which holds %s and no document of %s %s branch", wording.Some(foreign, 3), article(role), role)
}

// maxProbed limits the documents that are decoded to classify a branch.
const maxProbed = 20

func article(role resource.Role) string {
	if role == resource.ObservedRole {
		return "an"
	}
	return "a"
}

// belongs reports whether a file is a readable document for a branch of this role.
func belongs(role resource.Role, head *gitstate.Snapshot, file string) bool {
	n, err := document.Read(head, file, document.Decode)
	return err == nil && resource.Belongs(role, n.Get("apiVersion").Str(), n.Get("kind").Str())
}

// describeProject returns a phrase for a message if the tree has a Project document, and so is a source branch. Otherwise it
// returns "".
func describeProject(tree *gitstate.Snapshot) string {
	for _, name := range resource.ProjectFileNames() {
		if _, ok := tree.Blob(name); ok {
			return "which holds the Project document " + name
		}
	}
	return ""
}
