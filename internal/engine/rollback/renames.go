package rollback

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A rollback restores the content of Units but keeps their present names. So the target is first translated to the
// present names, and then restored like any other state.

// A translation is the target with the present names of its Units.
type translation struct {
	// files and historic are its tree and its state.
	files    *gitstate.Snapshot
	historic *observed.State
	// renames maps the names at the target to the present ones.
	renames references.Renames
	// translated has the Stacks with a Unit that was renamed since the target, or that refers to a renamed Unit.
	translated map[string]bool
}

// translate gives the Units of the target, whose state is atTarget, the names that they have in a view.
func translate(ctx context.Context, store *gitstate.Store, view *environment.View, target *gitstate.Snapshot,
	atTarget *observed.State) (translation, error) {
	renames, err := findRenames(view.State, atTarget)
	if err != nil {
		return translation{}, fmt.Errorf("cannot match the Units of %s with the present ones: %w; "+
			"choose a later revision, or revert the source instead", report.Abbreviate(target.Revision()), err)
	}
	if len(renames) == 0 {
		return translation{files: target, historic: atTarget}, nil
	}
	t := tree{}
	t.copyFrom(target, "")
	for former := range renames { // remove all old files before writing any, because one Unit may take the name of another
		t.replaceUnit(gitstate.EmptySnapshot(), former)
		delete(t, references.Path(former))
	}
	translated := map[string]bool{}
	for _, name := range atTarget.Names() {
		written, err := translateUnit(target, renames, atTarget.Unit(name))
		if err != nil {
			return translation{}, fmt.Errorf("Unit %s: %w", name, err)
		}
		if len(written) > 0 {
			maps.Copy(t, written)
			translated[resource.StackOf(name)], translated[resource.StackOf(renames.Of(name))] = true, true
		}
	}
	files, err := store.Committer.Draft(ctx, target, t.edits(target))
	if err != nil {
		return translation{}, err
	}
	plane := atTarget.Desired
	plane.Tree = files
	historic, err := observed.Load(plane, atTarget.Observed, view.Cache)
	return translation{files: files, historic: historic, renames: renames, translated: translated}, err
}

// nameAtTarget returns the name that a Unit had at the target.
func (t translation) nameAtTarget(unit string) string {
	for former, name := range t.renames {
		if name == unit {
			return former
		}
	}
	return unit
}

// findRenames maps the names that Units had at the target to their present names. A renamed Unit lists its former names in
// its metadata. A former name counts only if the target has a Unit of that name, and that Unit does not still exist with the
// same UID. It fails if the mapping is ambiguous.
func findRenames(current, atTarget *observed.State) (references.Renames, error) {
	keptName := func(name string) bool {
		then, now := atTarget.Unit(name), current.Unit(name)
		return then != nil && now != nil && then.Metadata.UID == now.Metadata.UID
	}
	renames := references.Renames{}
	matched := map[string]bool{}
	for _, name := range current.Names() {
		for _, former := range current.Unit(name).Metadata.FormerNames() {
			if keptName(name) || keptName(former) || atTarget.Unit(former) == nil {
				continue
			}
			if other := renames[former]; other != "" {
				return nil, fmt.Errorf("both %s and %s were once named %s", other, name, former)
			}
			renames[former] = name
			matched[name] = true
			break
		}
	}
	for _, name := range atTarget.Names() {
		now := current.Unit(name)
		if now == nil || keptName(name) {
			continue
		}
		unmatched := renames[name] == "" && !matched[name]
		if unmatched && len(now.Metadata.FormerNames()) > 0 {
			renames[name] = name // it was renamed and then renamed back, which gave it a new UID
		}
	}
	renames = withFormerMembers(current, atTarget, renames)
	// Two Units of the target must not end up with the same name.
	for _, former := range atTarget.Names() {
		if name := renames[former]; name != "" && atTarget.Unit(name) != nil && renames[name] == "" {
			return nil, fmt.Errorf("%s is named %s now, which was the name of another Unit", former, name)
		}
	}
	return renames, nil
}

// withFormerMembers returns the renames with those of Units that left a Stack after it was renamed. No present Unit lists their
// earlier names, so they get the new Stack name of the other members.
func withFormerMembers(current, atTarget *observed.State, renames references.Renames) references.Renames {
	renames = maps.Clone(renames)
	for _, former := range slices.Sorted(maps.Keys(renames)) {
		was, is := resource.StackOf(former), resource.StackOf(renames[former])
		if was == "" || is == "" || liveStack(current, was) != nil {
			continue
		}
		for _, member := range atTarget.Members(was) {
			name := is + "/" + path.Base(member)
			if renames[member] == "" && atTarget.Unit(name) == nil {
				renames[member] = name
			}
		}
	}
	return renames
}

// translateUnit returns the new files of a Unit that was renamed or refers to a renamed one, and none for any other. Its present
// metadata is added later, by adopt.
func translateUnit(target *gitstate.Snapshot, renames references.Renames, u *observed.Unit) (tree, error) {
	name := renames.Of(u.Name)
	renamed := u.With(u.Metadata)
	renamed.Metadata.Name = path.Base(name)
	renamed.Spec = renames.Spec(u.Kind, u.Spec)
	if renames[u.Name] == "" && document.Equal(renamed.Spec, u.Spec) {
		return nil, nil
	}
	data, err := renamed.Encode(document.FormatOf(u.Path))
	if err != nil {
		return nil, err
	}
	t := tree{}
	t.write(resource.UnitsPath+"/"+name+path.Ext(u.Path), data)
	if u.HasPayload() {
		payload := resource.MaterializedPath + "/" + u.Name + "/"
		for _, f := range target.Files(payload) {
			t[resource.MaterializedPath+"/"+name+"/"+strings.TrimPrefix(f.Path, payload)] = desired.File{Blob: f.Blob}
		}
	}
	if record := references.Read(target, u.Name, u.Spec); record != nil {
		if data, err = renames.Record(record).Encode(renamed.Spec); err != nil {
			return nil, err
		}
		t.write(references.Path(name), data)
	}
	return t, nil
}
