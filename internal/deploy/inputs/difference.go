package inputs

import (
	"context"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
)

// Difference divides the files that Changed returns among a Unit and its modules. The result is not Compared if a commit cannot be read.
func (c *Comparer) Difference(ctx context.Context, u Unit, from, to string) difference.Files {
	changed, err := c.Changed(ctx, u, from, to)
	if err != nil || len(changed) == 0 {
		return difference.Files{Compared: err == nil}
	}
	files := difference.Files{Compared: true, All: changed, Own: slices.Clone(changed)}
	before, _ := c.analyzer.Index(ctx, from) // Changed has read both
	after, _ := c.analyzer.Index(ctx, to)
	hashed := selection{} // a driver may also name files that the hash has, such as var files
	hashed.addSource(before, u.Source)
	hashed.addSource(after, u.Source)
	for _, part := range slices.Concat(c.External(u, after), c.External(u, before)) {
		isOwn := hashed[part.Path] || isPlainFile(part)
		if isOwn || !differs(part, before, after) || slices.Contains(files.Modules, part.Name) {
			continue
		}
		module := selection{}
		module.addPart(before, part)
		module.addPart(after, part)
		files.Modules = append(files.Modules, part.Name)
		files.Own = slices.DeleteFunc(files.Own, module.covers)
	}
	locker, locks := c.drivers[u.Kind].(driver.VersionLocker)
	if !locks {
		return files
	}
	if i := slices.Index(files.Own, path.Join(u.Source.Path, locker.LockFile())); i >= 0 {
		files.LockFile = files.Own[i]
		files.Own = slices.Delete(files.Own, i, i+1)
		files.Providers = changedProviders(locker, files.LockFile, before, after)
	}
	return files
}

// changedProviders returns the providers that a lock file has in both trees, with different versions.
func changedProviders(locker driver.VersionLocker, file string, before, after *source.Index) (providers []difference.Provider) {
	old, _ := before.FileSystem().ReadFile(file) // a missing file has no versions
	next, _ := after.FileSystem().ReadFile(file)
	from, to := locker.LockedVersions(old), locker.LockedVersions(next)
	for _, name := range slices.Sorted(maps.Keys(to)) {
		if from[name] != "" && from[name] != to[name] {
			providers = append(providers, difference.Provider{Name: name, From: from[name], To: to[name]})
		}
	}
	return providers
}
