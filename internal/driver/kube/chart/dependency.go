package chart

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartloader "helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"sigs.k8s.io/yaml"
)

// A Dependency names one version of a chart to download. Repository is an HTTP URL, or an oci:// URL for a registry.
type Dependency struct{ Name, Version, Repository string }

func (d Dependency) String() string { return d.Name + " " + d.Version }

// A MissingError lists the dependencies of a chart that are not in its charts/ directory.
type MissingError struct{ Charts []Dependency }

func (e *MissingError) Error() string {
	names := make([]string, len(e.Charts))
	for i, d := range e.Charts {
		names[i] = d.String()
	}
	return "its charts/ directory lacks " + strings.Join(names, ", ")
}

const localScheme = "file://"

// addDependencies adds to c the dependencies that are not in its charts/ directory: local ones from the repository, and remote ones
// from r.Charts. It returns the remote ones that r.Charts lacks. chain lists the directories from the top chart down to c, to
// detect cycles.
func (r Request) addDependencies(c *chart.Chart, chain []string) (missing []Dependency, err error) {
	subcharts := slices.Clone(c.Dependencies())
	added := map[Dependency]bool{} // one chart may have several aliases
	for i, wanted := range c.Metadata.Dependencies {
		if isVendored(wanted, c.Metadata.Dependencies, subcharts) {
			continue
		}
		d := Dependency{Name: wanted.Name, Repository: wanted.Repository}
		local := strings.HasPrefix(wanted.Repository, localScheme)
		if !local {
			if d, err = locked(c, i); err != nil {
				return nil, err
			}
		}
		switch {
		case added[d]: // an earlier alias has handled it
		case local:
			more, err := r.addLocal(c, wanted, chain)
			if err != nil {
				return nil, fmt.Errorf("the dependency %s: %w", wanted.Repository, err)
			}
			missing = append(missing, more...)
		case r.Charts[d] == nil:
			missing = append(missing, d)
		default:
			dependency, err := chartloader.LoadArchive(bytes.NewReader(r.Charts[d]))
			if err != nil {
				return nil, fmt.Errorf("the archive of a dependency: %w", err)
			}
			c.AddDependency(dependency)
		}
		added[d] = true
	}
	return missing, nil
}

// isVendored reports whether one of the subcharts in charts/ stands for a declared dependency. As in Helm, the name decides, and a wrong
// version is a Contradiction. The exception is a subchart that has the version of another alias, if the wanted one has a repository.
func isVendored(wanted *chart.Dependency, declared []*chart.Dependency, subcharts []*chart.Chart) bool {
	return slices.ContainsFunc(subcharts, func(s *chart.Chart) bool {
		fits := func(version string) bool { return allows(version, s.Metadata.Version) }
		servesAnotherAlias := wanted.Version != "" && !fits(wanted.Version) && slices.ContainsFunc(versionsOf(wanted.Name, declared), fits)
		return s.Name() == wanted.Name && (!servesAnotherAlias || wanted.Repository == "")
	})
}

// addLocal loads a file:// dependency and adds it to parent. It returns the dependency's own dependencies that must be fetched.
func (r Request) addLocal(parent *chart.Chart, wanted *chart.Dependency, chain []string) ([]Dependency, error) {
	dir, err := r.resolve(chain[len(chain)-1], strings.TrimPrefix(wanted.Repository, localScheme))
	if err != nil {
		return nil, err
	}
	if slices.Contains(chain, dir) {
		return nil, errors.New("it depends on itself")
	}
	c, err := chartloader.LoadDir(dir)
	if err != nil {
		return nil, err
	}
	if c.Name() != wanted.Name || !chartutil.IsCompatibleRange(wanted.Version, c.Metadata.Version) {
		return nil, fmt.Errorf("it is %s %s, but Chart.yaml asks for %s %s", c.Name(), c.Metadata.Version, wanted.Name, wanted.Version)
	}
	parent.AddDependency(c)
	return r.addDependencies(c, append(chain, dir))
}

// LocalDependencies returns the relative paths of the file:// dependencies of the chart in dir.
func LocalDependencies(tree fs.FS, dir string) (paths []string) {
	for _, name := range []string{"Chart.yaml", "requirements.yaml"} {
		var metadata chart.Metadata
		if data, err := fs.ReadFile(tree, path.Join(dir, name)); err != nil || yaml.Unmarshal(data, &metadata) != nil {
			continue // rendering reports it
		}
		for _, d := range metadata.Dependencies {
			if d != nil && strings.HasPrefix(d.Repository, localScheme) {
				paths = append(paths, strings.TrimPrefix(d.Repository, localScheme))
			}
		}
	}
	return paths
}

// exactVersion matches a complete version such as 1.2.3. It does not match 1.2, which Helm reads as a range.
var exactVersion = regexp.MustCompile(`^v?\d+\.\d+\.\d+([-+][0-9A-Za-z.+-]+)?$`)

// locked returns the chart's i-th dependency at the version that Chart.lock pins, so that a commit always means the same chart.
// Without a Chart.lock, the version in Chart.yaml must be exact.
func locked(c *chart.Chart, i int) (Dependency, error) {
	wanted := c.Metadata.Dependencies[i]
	if wanted.Repository == "" {
		return Dependency{}, fmt.Errorf("its charts/ directory lacks %s; run helm dependency build, and commit charts/", wanted.Name)
	}
	alias := strings.HasPrefix(wanted.Repository, "@") || strings.HasPrefix(wanted.Repository, "alias:")
	if c.Lock == nil {
		if alias || !exactVersion.MatchString(wanted.Version) {
			return Dependency{}, fmt.Errorf("it has no Chart.lock that pins the version of %s (%q from %s); run helm dependency update, and commit Chart.lock",
				wanted.Name, wanted.Version, wanted.Repository)
		}
		return Dependency{wanted.Name, wanted.Version, wanted.Repository}, nil
	}
	if len(c.Lock.Dependencies) == len(c.Metadata.Dependencies) {
		entry := c.Lock.Dependencies[i]
		sameChart := entry != nil && entry.Name == wanted.Name
		if sameChart && (alias || entry.Repository == wanted.Repository) {
			if chartutil.IsCompatibleRange(wanted.Version, entry.Version) {
				return Dependency{entry.Name, entry.Version, entry.Repository}, nil
			}
		}
	}
	return Dependency{}, fmt.Errorf("its Chart.lock does not match %s %s of %s in Chart.yaml; run helm dependency update, and commit Chart.lock",
		wanted.Name, wanted.Version, wanted.Repository)
}
