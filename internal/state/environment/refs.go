package environment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// A StateRefError refuses a branch as one of an environment's own: it is a branch of people, or of something else, and a run
// would write over it.
type StateRefError struct {
	Environment string
	Role        resource.Role
	Ref         string
	// What says what the branch is instead.
	What string
	// danger says what would happen, "" for what its role says.
	danger string
}

func (e *StateRefError) Error() string {
	danger, example := "a run would replace its files", fmt.Sprintf("gitopsctr/%s/%s", e.Role, e.Environment)
	switch e.Role {
	case resource.LeaseRole:
		danger, example = "leases would be written among its files", "gitopsctr/leases"
	case resource.CandidateRole:
		danger, example = "a proposal needs a branch of its own", "gitopsctr/candidates/"+e.Environment+"/mine"
	}
	danger = cmp.Or(e.danger, danger)
	return fmt.Sprintf("the %s ref of %s is %q, %s: %s; name a branch that only gitopsctr writes, for example %s",
		e.Role, e.Environment, e.Ref, e.What, danger, example)
}

// A RoleRef is a branch, and whose it is.
type RoleRef struct {
	Environment string
	Role        resource.Role
	Ref         string
}

// ConfiguredRefs are the branches of all environments of a Project, as their documents have them. Documents that cannot be
// read are left out: they are told of when their own environment is worked on.
func ConfiguredRefs(tree *authored.Tree, p Project, names []string) []RoleRef {
	var out []RoleRef
	for _, name := range names {
		env, _, err := Load(tree, p, name)
		if err != nil {
			continue
		}
		if refs, err := p.Refs(env, resource.RefOverrides{}); err == nil {
			out = append(out, RoleRef{name, resource.DesiredRole, refs.Desired}, RoleRef{name, resource.ObservedRole, refs.Observed})
		}
		if lease, err := p.LeaseRef(name); err == nil && lease != "" {
			out = append(out, RoleRef{name, resource.LeaseRole, lease})
		}
		if ref, fixed := FixedCandidate(p, env, ""); fixed {
			out = append(out, RoleRef{name, resource.CandidateRole, ref})
		}
	}
	return out
}

// FixedCandidate is the candidate ref of an environment when it does not depend on what is proposed.
func FixedCandidate(p Project, env *resource.Environment, override string) (string, bool) {
	ref, err := p.CandidateRef(env, resource.RefOverrides{Candidate: override}, "apply", strings.Repeat("0", 12))
	if err != nil {
		return "", false
	}
	other, err := p.CandidateRef(env, resource.RefOverrides{Candidate: override}, "delete", strings.Repeat("1", 12))
	return ref, err == nil && ref == other
}

// stateRefs are the branches that a run of the scope would write.
func (s *Scope) stateRefs() []RoleRef {
	out := []RoleRef{{s.Environment, resource.DesiredRole, s.Refs.Desired}, {s.Environment, resource.ObservedRole, s.Refs.Observed}}
	if s.Leases != nil {
		out = append(out, RoleRef{s.Environment, resource.LeaseRole, s.Leases.Ref()})
	}
	if s.Configuration.ChangeGate == resource.PullRequestGate {
		if ref, fixed := FixedCandidate(s.Project, s.Configuration, s.CandidateRef); fixed {
			out = append(out, RoleRef{s.Environment, resource.CandidateRole, ref})
		}
	}
	return out
}

// CheckScope is checkRefs for what a run of the scope would write, with the Project's documents from tree.
func (r *Repository) CheckScope(ctx context.Context, tree *authored.Tree, s *Scope) error {
	names, err := Names(tree, s.Project)
	if err != nil {
		return err
	}
	if fault := otherRole(s); fault != nil {
		return fault
	}
	return r.CheckRefs(ctx, s.stateRefs(), slices.Concat(ConfiguredRefs(tree, s.Project, names), NeighbourRefs(tree)))
}

// otherRole refuses a desired ref that is named as observed ones are in the Project, and the other way round: the environment that it belongs to
// may not be there yet. Where the names of both are alike nothing can be told.
func otherRole(s *Scope) error {
	usual, err := s.Project.Refs(&resource.Environment{Name: s.Environment}, resource.RefOverrides{})
	if err != nil {
		return nil //nolint:nilerr // the Scope has refs of its own
	}
	for _, own := range []struct {
		role       resource.Role
		ref, usual string
		other      resource.Role
		template   string
	}{
		{resource.DesiredRole, s.Refs.Desired, usual.Desired, resource.ObservedRole, s.Project.ObservedTemplate},
		{resource.ObservedRole, s.Refs.Observed, usual.Observed, resource.DesiredRole, s.Project.DesiredTemplate},
	} {
		if name := environmentIn(own.template, own.ref); name != "" && environmentIn(own.template, own.usual) == "" {
			return &StateRefError{Environment: s.Environment, Role: own.role, Ref: own.ref,
				What: fmt.Sprintf("the %s ref of %s", own.other, name)}
		}
	}
	return nil
}

// environmentIn is the environment whose ref a template makes so, "" for none.
func environmentIn(template, ref string) string {
	before, after, templated := strings.Cut(template, "{environment}")
	rest, begins := strings.CutPrefix(ref, before)
	name, ends := strings.CutSuffix(rest, after)
	if !templated || !begins || !ends || resource.CheckName(name) != nil {
		return ""
	}
	return name
}

// spelling tells of a ref that Git, too, takes for a branch of another name, "heads/main" or "origin/main", which branch that is; "" for others.
func (r *Repository) spelling(ctx context.Context, ref string) string {
	for _, prefix := range []string{"heads/", "remotes/" + r.Remote + "/", r.Remote + "/"} {
		branch, ok := strings.CutPrefix(ref, prefix)
		if !ok {
			continue
		}
		for _, known := range []string{"refs/heads/" + branch, "refs/remotes/" + r.Remote + "/" + branch} {
			if _, ok := r.Store.Known(ctx, known); ok {
				return branch
			}
		}
	}
	return ""
}

// CheckRefs refuses branches that are something else, as far as the clone and the Project's documents tell; what only the
// remote knows is checked when the branches are read (see checkHeads). configured are those of the whole Project.
func (r *Repository) CheckRefs(ctx context.Context, refs, configured []RoleRef) error {
	for i, own := range refs {
		fault := &StateRefError{Environment: own.Environment, Role: own.Role, Ref: own.Ref}
		for _, other := range slices.Concat(refs[:i], configured) {
			shared := own.Role == resource.LeaseRole && other.Role == resource.LeaseRole // one branch may serve several environments
			if other.Ref == own.Ref && !shared && (other.Environment != own.Environment || other.Role != own.Role) {
				fault.What = fmt.Sprintf("the %s ref of %s", other.Role, other.Environment)
				return fault
			}
			if strings.HasPrefix(own.Ref, other.Ref+"/") || strings.HasPrefix(other.Ref, own.Ref+"/") {
				fault.What = fmt.Sprintf("and the %s ref of %s is %q", other.Role, other.Environment, other.Ref)
				fault.danger = "a branch and a directory of branches cannot have the same name"
				return fault
			}
		}
		if branch := r.spelling(ctx, own.Ref); branch != "" {
			fault.What = fmt.Sprintf("which is another spelling of the branch %q", branch)
			fault.danger = "a new branch of that name would be made beside it"
			return fault
		}
		switch own.Ref {
		case r.Store.Clone.CurrentBranch():
			fault.What = "the branch that the worktree is on, with the source"
			return fault
		case r.Store.Clone.KnownDefaultBranch(r.Remote):
			fault.What = "the default branch of the remote"
			return fault
		}
		for _, known := range []string{"refs/heads/" + own.Ref, "refs/remotes/" + r.Remote + "/" + own.Ref} {
			if head, ok := r.Store.Known(ctx, known); ok {
				if fault.What = holdsProject(head); fault.What != "" {
					return fault
				}
			}
		}
	}
	return nil
}

// holdsProject says that a branch is one of source, "" when it is not.
func holdsProject(tree *gitstate.Snapshot) string {
	for _, name := range resource.ProjectFileNames() {
		if _, ok := tree.Blob(name); ok {
			return "which holds the Project document " + name
		}
	}
	return ""
}

// CheckHeads refuses branches whose present content is not that of their role. A branch that does not exist is all right,
// and so are files of people beside ours.
func (r *Repository) CheckHeads(refs []RoleRef, heads map[string]*gitstate.Snapshot) error {
	for _, own := range refs {
		head := heads[own.Ref]
		fault := &StateRefError{Environment: own.Environment, Role: own.Role, Ref: own.Ref}
		switch {
		case !r.Offline && own.Ref == r.Store.Remote.DefaultBranch():
			fault.What = "the default branch of the remote"
		case head != nil:
			fault.What = foreignContent(own.Role, head)
		}
		if fault.What != "" {
			return fault
		}
	}
	return nil
}

// foreignContent says what a branch holds that cannot be one of the role, "" when it can. Its first document that tells
// decides; that all of them are right is for their readers to say.
func foreignContent(role resource.Role, head *gitstate.Snapshot) string {
	if what := holdsProject(head); what != "" {
		return what
	}
	if role == resource.CandidateRole {
		role = resource.DesiredRole
	}
	var odd []string
	doubtful := 0
	for _, f := range head.Files("") {
		switch resource.MarkOf(role, f.Path) {
		case resource.Ours:
			return ""
		case resource.MaybeOurs:
			if doubtful++; doubtful <= maxDoubtful && belongs(role, head, f.Path) {
				return ""
			}
			odd = append(odd, f.Path)
		case resource.NoMark:
			if strings.HasPrefix(f.Path, ".gitopsctr/") || !resource.IsHarmless(f.Path) {
				odd = append(odd, f.Path)
			}
		}
	}
	if len(odd) == 0 {
		return ""
	}
	return fmt.Sprintf("which holds %s and no document of %s %s branch", wording.Some(odd, 3), article(role), role)
}

// maxDoubtful bounds how many documents are looked at to learn what a branch is.
const maxDoubtful = 20

func article(role resource.Role) string {
	if role == resource.ObservedRole {
		return "an"
	}
	return "a"
}

// belongs tells whether a file is a document of a branch with this role. What cannot be read is for the branch's own readers
// to name.
func belongs(role resource.Role, head *gitstate.Snapshot, file string) bool {
	data, err := head.ReadFile(file)
	if err != nil {
		return false
	}
	n, err := document.Decode(file, data)
	return err == nil && resource.Belongs(role, n.Get("apiVersion").Str(), n.Get("kind").Str())
}

// asFault places a refused ref in the document that names it.
func (e *StateRefError) asFault(p Project, env *resource.Environment) *document.Error {
	fault := &document.Error{File: env.File, Message: e.Error(), Pointer: "/spec/refs/" + string(e.Role)}
	n := env.Document
	if !n.Path("spec", "refs").Has(string(e.Role)) {
		fault.File, fault.Pointer, n = p.File, "/spec/environmentDefaults/refs/"+string(e.Role), p.Document
	}
	if e.Role == resource.LeaseRole {
		fault.File, fault.Pointer, n = p.File, "/spec/effectLease/store/branch/ref", p.Document
	}
	fault.Line, fault.Column = n.Locate(fault.Pointer)
	return fault
}

// Placed puts a refused ref in the document that names it; one that a flag or an input named has no document.
func (s *Scope) Placed(err error) error {
	var fault *StateRefError
	if !errors.As(err, &fault) {
		return err
	}
	override := map[resource.Role]string{resource.DesiredRole: s.DesiredRef, resource.ObservedRole: s.ObservedRef,
		resource.CandidateRole: s.CandidateRef}
	if override[fault.Role] != "" {
		return err
	}
	return Placed(err, s.Project, s.Configuration)
}

// Placed is a refused ref with its place, or the error as it is.
func Placed(err error, p Project, env *resource.Environment) error {
	var fault *StateRefError
	if errors.As(err, &fault) {
		return fault.asFault(p, env)
	}
	return err
}
