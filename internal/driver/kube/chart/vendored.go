package chart

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartloader "helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A Contradiction is a subchart in charts/ that is not the dependency which the chart declares. Helm deploys the subchart without a
// word, so an upgrade of the dependency has no effect.
type Contradiction struct {
	// Dir is the directory of the chart, relative to the repository.
	Dir        string
	Dependency string
	// Detail says how the subchart differs.
	Detail string
	// Remedy says how to make the two agree.
	Remedy string
	// identity is equal for the same contradiction in two commits.
	identity string
}

func (c Contradiction) String() string {
	return "the dependency " + c.Dependency + " is deployed from " + c.Detail
}

// Contradictions returns those of the chart in r.Dir, and of the dependencies that it loads from directories. A chart that
// cannot be loaded has none; rendering reports it.
func (r Request) Contradictions() []Contradiction { return r.contradictions([]string{r.Dir}) }

// contradictions examines the last directory of chain, which lists those from the top chart down to it.
func (r Request) contradictions(chain []string) (found []Contradiction) {
	dir := chain[len(chain)-1]
	c, err := chartloader.LoadDir(dir)
	if err != nil {
		return nil
	}
	name, _ := filepath.Rel(r.Root, dir) // both are absolute
	parent := parentChart{Chart: c, dir: filepath.ToSlash(name), subcharts: subchartsOf(c)}
	for _, s := range parent.subcharts {
		if !s.packed {
			found = append(found, r.contradictions(append(slices.Clone(chain), filepath.Join(dir, s.path)))...)
		}
	}
	for _, wanted := range c.Metadata.Dependencies {
		source := r.localDir(dir, wanted)
		if !parent.vendors(wanted) {
			if source != "" && !slices.Contains(chain, source) {
				found = append(found, r.contradictions(append(slices.Clone(chain), source))...)
			}
			continue
		}
		for _, next := range parent.contradictionsOf(wanted, source) {
			// One chart may have several aliases, and Chart.yaml often has the same version as the lock.
			if !slices.ContainsFunc(found, func(other Contradiction) bool { return other.Dir == next.Dir && other.identity == next.identity }) {
				found = append(found, next)
			}
		}
	}
	return found
}

// A parentChart is a chart with the contents of its charts/ directory.
type parentChart struct {
	*chart.Chart
	// dir is relative to the repository.
	dir       string
	subcharts []subchart
}

// vendors reports whether a dependency is deployed from charts/.
func (p parentChart) vendors(wanted *chart.Dependency) bool {
	return isVendored(wanted, p.Metadata.Dependencies, p.Dependencies())
}

// contradictionsOf returns those of one vendored dependency. source is its file:// directory, or "".
func (p parentChart) contradictionsOf(wanted *chart.Dependency, source string) []Contradiction {
	locked, declared := p.compareWithLock(wanted.Name), p.compareWithChartFile(wanted.Name)
	found := slices.Concat(locked, declared)
	awaitsBuild := len(locked) > 0 || (p.Lock == nil && len(declared) > 0) // that replaces the archive, so its files do not matter
	if source == "" || awaitsBuild {
		return found
	}
	if detail, identity := compareWithDirectory(wanted, source, p.named(wanted.Name)); detail != "" {
		found = append(found, Contradiction{Dir: p.dir, Dependency: wanted.Name, Detail: detail, Remedy: p.command(wanted.Name),
			identity: wanted.Name + " " + identity})
	}
	return found
}

// named returns the subcharts with a name.
func (p parentChart) named(name string) []subchart {
	return slices.DeleteFunc(slices.Clone(p.subcharts), func(s subchart) bool { return s.Name() != name })
}

// localDir returns the directory of a file:// dependency, or "" if the repository has none.
func (r Request) localDir(parent string, wanted *chart.Dependency) string {
	name, local := strings.CutPrefix(wanted.Repository, localScheme)
	if !local {
		return ""
	}
	dir, _ := r.resolve(parent, name) // without the directory, the archive is the only source
	return dir
}

// A subchart is an archive or a directory in charts/. The Chart of a directory has only its metadata.
type subchart struct {
	*chart.Chart
	// path is relative to the parent chart.
	path   string
	packed bool
}

// subchartsOf returns the subcharts that Helm loads.
func subchartsOf(c *chart.Chart) (subcharts []subchart) {
	for _, f := range c.Raw {
		if isArchive, _ := path.Match("charts/[^._]*.tgz", f.Name); isArchive {
			if loaded, err := chartloader.LoadArchive(bytes.NewReader(f.Data)); err == nil {
				subcharts = append(subcharts, subchart{Chart: loaded, path: f.Name, packed: true})
			}
		}
		if isDirectory, _ := path.Match("charts/[^._]*/Chart.yaml", f.Name); isDirectory {
			if metadata := new(chart.Metadata); yaml.Unmarshal(f.Data, metadata) == nil {
				subcharts = append(subcharts, subchart{Chart: &chart.Chart{Metadata: metadata}, path: path.Dir(f.Name)})
			}
		}
	}
	return subcharts
}

// compareWithDirectory describes the archive of a file:// dependency if it differs from the directory.
func compareWithDirectory(wanted *chart.Dependency, dir string, subcharts []subchart) (detail, identity string) {
	archives := slices.DeleteFunc(subcharts, func(s subchart) bool { return !s.packed })
	source, err := chartloader.LoadDir(dir)
	if err != nil || len(archives) == 0 {
		return "", ""
	}
	present := contentsOf(source)
	for _, a := range archives {
		packaged := contentsOf(a.Chart)
		differing := differingKeys(packaged, present)
		if len(differing) == 0 {
			return "", ""
		}
		detail = cmp.Or(detail, fmt.Sprintf("%s, which differs from %s in %s", a.path, wanted.Repository, wording.Some(differing, 3)))
		for _, name := range differing {
			identity += fmt.Sprintf("%q %x %x\n", name, packaged[name], present[name])
		}
	}
	return detail, identity
}

// contentsOf returns a digest for each file of a chart that can affect its objects. Packaging rewrites Chart.yaml and adds the
// dependencies, so only some fields of those count.
func contentsOf(c *chart.Chart) map[string][sha256.Size]byte {
	contents := map[string][sha256.Size]byte{
		"Chart.yaml":  sha256.Sum256(fmt.Append(nil, c.Metadata.Version, " ", c.Metadata.AppVersion, pinsOf(c))),
		"values.yaml": sha256.Sum256(fmt.Append(nil, c.Values)), // fmt sorts the keys of maps
	}
	for _, f := range slices.Concat(c.Templates, c.Files) {
		base := path.Base(f.Name)
		isIncidental := strings.HasPrefix(base, ".") || path.Ext(base) == ".md" || strings.HasPrefix(f.Name, "charts/") || strings.HasPrefix(base, "requirements.")
		if !isIncidental {
			contents[f.Name] = sha256.Sum256(bytes.ReplaceAll(f.Data, []byte("\r\n"), []byte("\n")))
		}
	}
	return contents
}

// pinsOf lists the dependencies that a Chart.yaml asks for.
func pinsOf(c *chart.Chart) (pins []string) {
	for _, d := range c.Metadata.Dependencies {
		pins = append(pins, d.Name+" "+d.Version)
	}
	return pins
}

// differingKeys returns the sorted keys whose values differ, or that only one of the maps has.
func differingKeys[V comparable](a, b map[string]V) []string {
	both := maps.Clone(a)
	maps.Copy(both, b)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(both)), func(key string) bool { return a[key] == b[key] })
}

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
// satisfy one of the versions, and each version needs such a subchart unless it comes from its repository.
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
		comesFromRepository := slices.ContainsFunc(p.Metadata.Dependencies, func(d *chart.Dependency) bool {
			return d.Name == name && allows(d.Version, version) && !p.vendors(d)
		})
		if !comesFromRepository && !slices.ContainsFunc(subcharts, func(s subchart) bool { return s.satisfies(version) }) {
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
