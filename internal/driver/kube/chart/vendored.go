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

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A Contradiction is an archive in charts/ that is not the dependency which the chart declares. Helm deploys the archive without a
// word, so an upgrade of the dependency has no effect.
type Contradiction struct {
	// Dir is the directory of the chart, relative to the repository.
	Dir        string
	Dependency string
	// Detail says how the archive differs.
	Detail string
	// identity is equal for the same contradiction in two commits.
	identity string
}

func (c Contradiction) String() string {
	return "the dependency " + c.Dependency + " is deployed from " + c.Detail
}

// Remedy returns the command that brings the archives up to date.
func (c Contradiction) Remedy() string {
	return "run helm dependency build " + wording.ShellWord(c.Dir) + ", and commit charts/"
}

// Contradictions returns those of the chart in r.Dir, and of the file:// dependencies that it loads from their directories. A chart that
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
	archives := archivesOf(c)
	for _, wanted := range c.Metadata.Dependencies {
		source := r.localDir(dir, wanted)
		vendored := slices.ContainsFunc(c.Dependencies(), func(d *chart.Chart) bool { return d.Name() == wanted.Name })
		if !vendored && source != "" && !slices.Contains(chain, source) {
			found = append(found, r.contradictions(append(slices.Clone(chain), source))...)
		}
		detail, identity := compareVersions(c, wanted.Name, archives)
		if detail == "" && source != "" {
			detail, identity = compareWithDirectory(wanted, source, archives)
		}
		contradiction := Contradiction{Dir: filepath.ToSlash(name), Dependency: wanted.Name, Detail: detail, identity: wanted.Name + " " + identity}
		if detail != "" && !slices.Contains(found, contradiction) { // one chart may have several aliases
			found = append(found, contradiction)
		}
	}
	return found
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

// An archive is a packaged chart in charts/.
type archive struct {
	*chart.Chart
	file string
}

// archivesOf returns the archives that Helm loads, by the name of their chart.
func archivesOf(c *chart.Chart) map[string][]archive {
	archives := map[string][]archive{}
	for _, f := range c.Raw {
		if isArchive, _ := path.Match("charts/[^._]*.tgz", f.Name); !isArchive {
			continue
		}
		if loaded, err := chartloader.LoadArchive(bytes.NewReader(f.Data)); err == nil {
			archives[loaded.Name()] = append(archives[loaded.Name()], archive{loaded, f.Name})
		}
	}
	return archives
}

// compareVersions describes an archive of a dependency whose version the chart does not pin. Without a Chart.lock, Chart.yaml pins it.
func compareVersions(c *chart.Chart, name string, archives map[string][]archive) (detail, identity string) {
	pins, file := c.Metadata.Dependencies, "Chart.yaml"
	if c.Lock != nil {
		pins, file = c.Lock.Dependencies, "Chart.lock"
	}
	var versions []string
	for _, pin := range pins {
		if pin != nil && pin.Name == name && pin.Version != "" {
			versions = append(versions, pin.Version)
		}
	}
	for _, a := range archives[name] {
		version := a.Metadata.Version
		allows := func(pinned string) bool { return pinned == version || chartutil.IsCompatibleRange(pinned, version) }
		if len(versions) > 0 && !slices.ContainsFunc(versions, allows) {
			return fmt.Sprintf("%s, which has version %s, but %s has %s", a.file, version, file, wording.All(versions)), fmt.Sprint(version, versions)
		}
	}
	return "", ""
}

// compareWithDirectory describes the archive of a file:// dependency if it differs from the directory.
func compareWithDirectory(wanted *chart.Dependency, dir string, archives map[string][]archive) (detail, identity string) {
	source, err := chartloader.LoadDir(dir)
	if err != nil || len(archives[wanted.Name]) == 0 {
		return "", ""
	}
	present := contentsOf(source)
	for _, a := range archives[wanted.Name] {
		packaged := contentsOf(a.Chart)
		differing := differingKeys(packaged, present)
		if len(differing) == 0 {
			return "", ""
		}
		detail = cmp.Or(detail, fmt.Sprintf("%s, which differs from %s in %s", a.file, wanted.Repository, wording.Some(differing, 3)))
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
