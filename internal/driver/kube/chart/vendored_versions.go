package chart

import (
	"fmt"
	"slices"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// compareWithLock returns a Contradiction for each subchart of a name whose version the lock does not have.
func (p parentChart) compareWithLock(name string) []Contradiction {
	if p.Lock == nil {
		return nil
	}
	return p.compareVersions(name, "Chart.lock", versionsOf(name, p.Lock.Dependencies))
}

// compareWithChartFile returns a Contradiction for each subchart of a name whose version Chart.yaml does not allow.
func (p parentChart) compareWithChartFile(name string) []Contradiction {
	return p.compareVersions(name, "Chart.yaml", versionsOf(name, p.Metadata.Dependencies))
}

// compareVersions compares the subcharts of a name with the versions that a file has for it, one for each alias. Each subchart must
// satisfy one of the versions, and each version needs such a subchart.
func (p parentChart) compareVersions(name, file string, versions []string) (found []Contradiction) {
	subcharts := p.named(name)
	if len(subcharts) == 0 || len(versions) == 0 {
		return nil
	}
	for _, s := range subcharts {
		if !slices.ContainsFunc(versions, s.satisfies) {
			found = append(found, p.versionContradiction(s, file, versions))
		}
	}
	if len(found) > 0 {
		return found
	}
	for _, version := range versions {
		if !slices.ContainsFunc(subcharts, func(s subchart) bool { return s.satisfies(version) }) {
			found = append(found, p.versionContradiction(subcharts[0], file, []string{version}))
		}
	}
	return found
}

func (p parentChart) versionContradiction(s subchart, file string, versions []string) Contradiction {
	remedy := p.command(s.Name())
	// Helm's commands replace no directory. They help only if the lock alone is out of date.
	onlyLockIsStale := p.hasStaleLock(s.Name()) && slices.ContainsFunc(versionsOf(s.Name(), p.Metadata.Dependencies), s.satisfies)
	if !s.packed && !onlyLockIsStale {
		remedy = "put that version into " + s.path + ", or declare the one that it has"
	}
	return Contradiction{Dir: p.dir, Dependency: s.Name(), Remedy: remedy,
		Detail:   fmt.Sprintf("%s, which has version %s, but %s has %s", s.path, s.Metadata.Version, file, wording.All(versions)),
		identity: fmt.Sprint(s.Name(), " ", s.Metadata.Version, versions)}
}

// command returns the remedy that brings the archives of a dependency up to date. helm dependency build refuses a stale lock.
func (p parentChart) command(name string) string {
	if p.hasStaleLock(name) {
		return "run helm dependency update " + wording.ShellWord(p.dir) + ", and commit Chart.lock and charts/"
	}
	return "run helm dependency build " + wording.ShellWord(p.dir) + ", and commit charts/"
}

// hasStaleLock reports whether Chart.yaml asks for a version of a dependency that the lock does not have.
func (p parentChart) hasStaleLock(name string) bool {
	if p.Lock == nil {
		return false
	}
	locked := versionsOf(name, p.Lock.Dependencies)
	return slices.ContainsFunc(versionsOf(name, p.Metadata.Dependencies), func(wanted string) bool {
		return !slices.ContainsFunc(locked, func(version string) bool { return allows(wanted, version) })
	})
}

// versionsOf returns the versions or ranges that a list of dependencies has for a name.
func versionsOf(name string, dependencies []*chart.Dependency) (versions []string) {
	for _, d := range dependencies {
		if d != nil && d.Name == name && d.Version != "" {
			versions = append(versions, d.Version)
		}
	}
	return versions
}

func (s subchart) satisfies(wanted string) bool { return allows(wanted, s.Metadata.Version) }

// allows reports whether a version is the wanted one, or in its range.
func allows(wanted, version string) bool {
	return wanted == version || chartutil.IsCompatibleRange(wanted, version)
}
