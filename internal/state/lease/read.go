package lease

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Find returns the lease of a Unit, or nil.
func Find(tree *gitstate.Snapshot, unit string) (*records.EffectLease, error) {
	path, err := representation(tree, resource.LeasesPath+"/"+unit)
	if err != nil || path == "" {
		return nil, err
	}
	return read(tree, path, unit)
}

// All returns the leases sorted by path. An unreadable lease is an error, because it may protect any Unit.
func All(tree *gitstate.Snapshot) ([]*records.EffectLease, error) {
	var paths []string
	for _, f := range tree.Files(resource.LeasesPath) {
		paths = append(paths, f.Path)
	}
	index, err := resource.Index(paths, resource.LeasesPath)
	if err != nil {
		return nil, err
	}
	var out []*records.EffectLease
	for _, path := range paths {
		name, ok := resource.QualifiedNameOf(path, resource.LeasesPath)
		if !ok || index[name] != path {
			continue
		}
		l, err := read(tree, path, name)
		if err != nil {
			return nil, err
		}
		out = append(out, l)
	}
	return out, nil
}

// read decodes the lease file at path, and checks that it names the given Unit.
func read(tree *gitstate.Snapshot, path, unit string) (*records.EffectLease, error) {
	l, err := document.Read(tree, path, records.DecodeEffectLease)
	if err != nil {
		return nil, err
	}
	if l.QualifiedName != unit {
		return nil, &document.Error{File: path, Pointer: "/qualifiedName",
			Message: fmt.Sprintf("names %q, but the file is the lease of %q", l.QualifiedName, unit)}
	}
	return l, nil
}

// SnapshotOf describes a Unit of the desired branch as leases record it; every field is "" for a Unit that is not there.
func SnapshotOf(tree *gitstate.Snapshot, unit string) (*records.LeaseSnapshot, error) {
	snapshot := &records.LeaseSnapshot{}
	path, err := representation(tree, resource.UnitsPath+"/"+unit)
	if err != nil {
		return nil, err
	}
	if path != "" {
		u, err := document.Read(tree, path, resource.DecodeUnit)
		if err != nil {
			return nil, err
		}
		kind, _ := resource.UnitKindOf(u.Kind)
		snapshot.UnitPath = path
		snapshot.GVK = u.GVK()
		snapshot.Driver = kind.Driver
		snapshot.UnitBlob = tree.BlobID(path)
		snapshot.SourceRevision = u.SourceRevision()
	}
	if snapshot.CleanupPath, err = representation(tree, resource.CleanupPath+"/"+unit); err != nil {
		return nil, err
	}
	if snapshot.CleanupPath != "" {
		snapshot.CleanupBlob = tree.BlobID(snapshot.CleanupPath)
	}
	return snapshot, nil
}

// representation returns the path of the document with the given stem in whichever format exists, or "".
func representation(tree *gitstate.Snapshot, stem string) (string, error) {
	return resource.Representation(stem, func(path string) bool { return tree.BlobID(path) != "" })
}
