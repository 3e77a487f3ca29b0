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
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A rollback restores content, not identity. The target is therefore translated to the present names of its Units, and then restored
// like any other state (docs/spec/moves.md).

// findRenames returns the Units of the target that have another name now. UIDs tell a renamed Unit from one that took its name.
func (b *Candidate) findRenames() (references.Renames, error) {
	lives := func(name string) bool {
		then, now := b.proven.Unit(name), b.current.Unit(name)
		return then != nil && now != nil && then.Metadata.UID == now.Metadata.UID
	}
	renames, matched := references.Renames{}, map[string]bool{}
	for _, name := range b.current.Names() {
		for _, former := range b.current.Unit(name).Metadata.FormerNames() {
			if lives(name) || lives(former) || b.proven.Unit(former) == nil {
				continue
			}
			if other := renames[former]; other != "" {
				return nil, b.ambiguous(fmt.Sprintf("both %s and %s were once named %s", other, name, former))
			}
			renames[former], matched[name] = name, true
			break
		}
	}
	for _, name := range b.proven.Names() {
		if now := b.current.Unit(name); now != nil && !lives(name) && renames[name] == "" && !matched[name] && len(now.Metadata.FormerNames()) > 0 {
			renames[name] = name // it had another name in between, and so has a new UID
		}
	}
	b.addFormerMembers(renames)
	for _, former := range b.proven.Names() {
		if name := renames[former]; name != "" && b.proven.Unit(name) != nil && renames[name] == "" {
			return nil, b.ambiguous(fmt.Sprintf("%s is named %s now, which was the name of another Unit", former, name))
		}
	}
	return renames, nil
}

// addFormerMembers adds the Units that have left a Stack after it was renamed. No present Unit lists their earlier names, so they
// follow the other Units of their Stack.
func (b *Candidate) addFormerMembers(renames references.Renames) {
	for _, former := range slices.Sorted(maps.Keys(renames)) {
		was, is := resource.StackOf(former), resource.StackOf(renames[former])
		if was == "" || is == "" || b.liveStack(was) != nil {
			continue
		}
		for _, member := range b.proven.Members(was) {
			name := is + "/" + path.Base(member)
			if renames[member] == "" && b.proven.Unit(name) == nil {
				renames[member] = name
			}
		}
	}
}

func (b *Candidate) ambiguous(why string) error {
	return fmt.Errorf("cannot match the Units of %s with the present ones: %s; choose a later revision, or revert the source instead",
		report.Abbreviate(b.Target.Revision()), why)
}

// translate sets the state to restore: the target with the present names.
func (b *Candidate) translate(ctx context.Context, cache *observed.Cache) (err error) {
	b.files, b.historic = b.Target, b.proven
	if b.renames, err = b.findRenames(); err != nil || len(b.renames) == 0 {
		return err
	}
	t := tree{}
	t.copyFrom(b.Target, "")
	for former := range b.renames { // first, because one Unit may take the name of another
		t.replaceUnit(gitstate.EmptySnapshot(), former)
		delete(t, references.Path(former))
	}
	b.translated = map[string]bool{}
	for _, name := range b.proven.Names() {
		if err := b.translateUnit(t, b.proven.Unit(name)); err != nil {
			return fmt.Errorf("Unit %s: %w", name, err)
		}
	}
	if b.files, err = b.Store.Committer.Draft(ctx, b.Target, t.edits(b.Target)); err != nil {
		return err
	}
	plane := b.proven.Desired
	plane.Tree = b.files
	b.historic, err = observed.Load(plane, b.proven.Observed, cache)
	return err
}

// translateUnit writes the files of a Unit that was renamed or names a renamed one. adopt gives it the present metadata later.
func (b *Candidate) translateUnit(t tree, u *observed.Unit) error {
	name, renamed := b.renames.Of(u.Name), u.With(u.Metadata)
	renamed.Metadata.Name, renamed.Spec = path.Base(name), b.renames.Spec(u.Kind, u.Spec)
	if b.renames[u.Name] == "" && document.Equal(renamed.Spec, u.Spec) {
		return nil
	}
	b.translated[resource.StackOf(u.Name)], b.translated[resource.StackOf(name)] = true, true
	data, err := renamed.Encode(document.FormatOf(u.Path))
	if err != nil {
		return err
	}
	t.write(resource.UnitsPath+"/"+name+path.Ext(u.Path), data)
	if !u.Spec.Get("materialization").IsNull() {
		payload := resource.MaterializedPath + "/" + u.Name + "/"
		for _, f := range b.Target.Files(payload) {
			t[resource.MaterializedPath+"/"+name+"/"+strings.TrimPrefix(f.Path, payload)] = treeFile{blob: f.Blob}
		}
	}
	if record := references.Read(b.Target, u.Name, u.Spec); record != nil {
		if data, err = b.renames.Record(record).Encode(renamed.Spec); err != nil {
			return err
		}
		t.write(references.Path(name), data)
	}
	return nil
}
