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
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A rollback restores the content of Units but keeps their present names. So the target is first translated to the
// present names, and then restored like any other state.

// findRenames maps the names that Units had at the target to their present names. A renamed Unit lists its former names in
// its metadata. A former name counts only if the target has a Unit of that name, and that Unit does not still exist with the
// same UID. It fails if the mapping is ambiguous.
func (b *Builder) findRenames() (references.Renames, error) {
	keptName := func(name string) bool {
		then, now := b.atTarget.Unit(name), b.current.Unit(name)
		return then != nil && now != nil && then.Metadata.UID == now.Metadata.UID
	}
	renames := references.Renames{}
	matched := map[string]bool{}
	for _, name := range b.current.Names() {
		for _, former := range b.current.Unit(name).Metadata.FormerNames() {
			if keptName(name) || keptName(former) || b.atTarget.Unit(former) == nil {
				continue
			}
			if other := renames[former]; other != "" {
				return nil, b.ambiguous(fmt.Sprintf("both %s and %s were once named %s", other, name, former))
			}
			renames[former] = name
			matched[name] = true
			break
		}
	}
	for _, name := range b.atTarget.Names() {
		now := b.current.Unit(name)
		if now == nil || keptName(name) {
			continue
		}
		unmatched := renames[name] == "" && !matched[name]
		if unmatched && len(now.Metadata.FormerNames()) > 0 {
			renames[name] = name // it was renamed and then renamed back, which gave it a new UID
		}
	}
	b.addFormerMembers(renames)
	// Two Units of the target must not end up with the same name.
	for _, former := range b.atTarget.Names() {
		if name := renames[former]; name != "" && b.atTarget.Unit(name) != nil && renames[name] == "" {
			return nil, b.ambiguous(fmt.Sprintf("%s is named %s now, which was the name of another Unit", former, name))
		}
	}
	return renames, nil
}

// addFormerMembers adds renames for Units that left a Stack after the Stack was renamed. No present Unit lists their
// earlier names, so they get the new Stack name of the other members.
func (b *Builder) addFormerMembers(renames references.Renames) {
	for _, former := range slices.Sorted(maps.Keys(renames)) {
		was, is := resource.StackOf(former), resource.StackOf(renames[former])
		if was == "" || is == "" || b.liveStack(was) != nil {
			continue
		}
		for _, member := range b.atTarget.Members(was) {
			name := is + "/" + path.Base(member)
			if renames[member] == "" && b.atTarget.Unit(name) == nil {
				renames[member] = name
			}
		}
	}
}

func (b *Builder) ambiguous(why string) error {
	return fmt.Errorf("cannot match the Units of %s with the present ones: %s; choose a later revision, or revert the source instead",
		report.Abbreviate(b.Target.Revision()), why)
}

// translate sets b.files and b.historic to the target with the present names of its Units.
func (b *Builder) translate(ctx context.Context, cache *observed.Cache) (err error) {
	b.files = b.Target
	b.historic = b.atTarget
	if b.renames, err = b.findRenames(); err != nil || len(b.renames) == 0 {
		return err
	}
	t := tree{}
	t.copyFrom(b.Target, "")
	for former := range b.renames { // remove all old files before writing any, because one Unit may take the name of another
		t.replaceUnit(gitstate.EmptySnapshot(), former)
		delete(t, references.Path(former))
	}
	b.translated = map[string]bool{}
	for _, name := range b.atTarget.Names() {
		if err := b.translateUnit(t, b.atTarget.Unit(name)); err != nil {
			return fmt.Errorf("Unit %s: %w", name, err)
		}
	}
	if b.files, err = b.Store.Committer.Draft(ctx, b.Target, t.edits(b.Target)); err != nil {
		return err
	}
	plane := b.atTarget.Desired
	plane.Tree = b.files
	b.historic, err = observed.Load(plane, b.atTarget.Observed, cache)
	return err
}

// translateUnit writes the files of a Unit that was renamed or refers to a renamed one. Its present metadata is added
// later, by adopt.
func (b *Builder) translateUnit(t tree, u *observed.Unit) error {
	name := b.renames.Of(u.Name)
	renamed := u.With(u.Metadata)
	renamed.Metadata.Name = path.Base(name)
	renamed.Spec = b.renames.Spec(u.Kind, u.Spec)
	if b.renames[u.Name] == "" && document.Equal(renamed.Spec, u.Spec) {
		return nil
	}
	b.translated[resource.StackOf(u.Name)], b.translated[resource.StackOf(name)] = true, true
	data, err := renamed.Encode(document.FormatOf(u.Path))
	if err != nil {
		return err
	}
	t.write(resource.UnitsPath+"/"+name+path.Ext(u.Path), data)
	if u.HasPayload() {
		payload := resource.MaterializedPath + "/" + u.Name + "/"
		for _, f := range b.Target.Files(payload) {
			t[resource.MaterializedPath+"/"+name+"/"+strings.TrimPrefix(f.Path, payload)] = desired.File{Blob: f.Blob}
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
