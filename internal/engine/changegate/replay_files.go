package changegate

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// buildsFromFiles reports whether a run with --file reproduces the candidate. It looks for the documents by name, in the whole source
// commit. The candidate thus chooses only among committed documents, as --file does.
func (r *replay) buildsFromFiles(ctx context.Context, s *environment.Scope, revision string, p apply.Purpose) (bool, error) {
	commit, err := r.op.Environments.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return false, r.recordFailure(ctx, "", err)
	}
	if r.keys == nil {
		r.keys = keyCache{}
	}
	index := documentIndex{environments: s.Project.EnvironmentsPath, environment: s.Environment}
	if index.files, err = r.keys.filesOf(commit); err != nil {
		return false, err
	}
	stacks := authored.StacksOf(s.Project.EnvironmentsPath, s.Environment)
	listing, _ := authored.List(authored.Follow(commit), stacks) // buildsFromOwn has recorded the error
	for _, listed := range listing.Stacks {
		key := observed.StackKey(listed.Name)
		index.files[key] = append(index.files[key], stacks)
	}
	after, err := r.proposedState()
	if err != nil {
		return false, err
	}
	for _, partition := range append(r.partitions(), "") {
		for _, files := range index.choices(neededDocuments(r.view.State, after, r.changed, partition)) {
			for _, list := range fileLists(s, index, files, partition) {
				request := apply.Request{Target: s.Target, SourceRevision: revision, Files: r.op.absolute(list), Partition: partition}
				if ok, err := r.buildsWholeOrSelected(ctx, s, request, p); err != nil || ok {
					r.directories = directoriesOf(files)
					return ok, err
				}
			}
		}
	}
	return false, nil
}

// buildsWholeOrSelected tries the documents of a request, without and with --unit.
func (r *replay) buildsWholeOrSelected(ctx context.Context, s *environment.Scope, request apply.Request, p apply.Purpose) (bool, error) {
	in, err := r.op.Apply.Builder.Read(ctx, s, request)
	if err != nil {
		return false, r.recordFailure(ctx, "", err)
	}
	ok, err := r.applies(ctx, s, request, in, p)
	if err != nil || ok || request.Partition != "" {
		return ok, err
	}
	return r.buildsSelection(ctx, s, request, in, p)
}

// neededDocuments returns the documents that a run must have been given to turn one state into another: those of the resources that
// it changed or made wait, and those of all members that the partition keeps. changed are the changed Units.
func neededDocuments(before, after *observed.State, changed []string, partition string) (keys []observed.RootKey) {
	add := func(key observed.RootKey) {
		if !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	for _, name := range after.Names() {
		u := after.Unit(name)
		isMember := partition != "" && after.Roots.PartitionOf(u) == partition
		if u.Metadata.Deletion == nil && (isMember || slices.Contains(changed, name)) {
			add(observed.DeclaredBy(name))
		}
	}
	for _, name := range after.Blocks.Units() {
		if before.Blocks[name] != after.Blocks[name] {
			add(observed.DeclaredBy(name))
		}
	}
	edited := changedRootsOf(before, after)
	roots, _ := after.Roots.All() // the replay reports unreadable roots
	for _, root := range roots.Sorted() {
		isMember := partition != "" && root.Metadata.Partition() == partition
		if root.Metadata.Deletion == nil && (isMember || slices.Contains(edited, root)) {
			add(root.Key())
		}
	}
	return keys
}

// changedRootsOf returns the Stacks and templates of a state that differ from those before.
func changedRootsOf(before, after *observed.State) []*observed.Root {
	was, _ := before.Roots.All() // the replay reports unreadable roots
	is, _ := after.Roots.All()
	return slices.DeleteFunc(is.Sorted(), func(root *observed.Root) bool {
		old := was[root.Key()]
		return old != nil && old.Blob == root.Blob
	})
}

// fileLists returns the ways in which --file may have selected some files: by their names, or by their directories. It omits the
// ways that buildsFromOwn has tried.
func fileLists(s *environment.Scope, index documentIndex, files []string, partition string) [][]string {
	standard := slices.Concat(authored.Collections(s.Project.EnvironmentsPath, s.Environment),
		authored.TemplatesOf(s.Project.EnvironmentsPath, s.Environment, s.Project.StackTemplatesPath))
	elsewhere := slices.ContainsFunc(files, func(file string) bool { return !isBelow(file, standard...) })
	switch {
	case elsewhere:
		return slices.CompactFunc([][]string{files, index.withNeighbours(files)}, slices.Equal)
	case partition != "": // it may have dropped a member whose file stays
		return [][]string{files}
	}
	return nil
}

// absolute returns paths of the repository as the file arguments of a request. A directory, which is given for its listed Stacks,
// replaces the files in it.
func (op *Operation) absolute(files []string) (paths []string) {
	dirs := lists.Unique(slices.DeleteFunc(slices.Clone(files), authored.IsDocument))
	others := slices.DeleteFunc(slices.Clone(files), func(file string) bool { return isBelow(file, dirs...) })
	for _, file := range append(others, dirs...) {
		paths = append(paths, filepath.Join(op.Environments.Store.Clone.Root(), filepath.FromSlash(file)))
	}
	return paths
}
