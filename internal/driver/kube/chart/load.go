package chart

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"helm.sh/helm/v4/pkg/chart/loader"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartloader "helm.sh/helm/v4/pkg/chart/v2/loader"
)

// Load reads the chart in r.Dir with its dependencies, and applies the checks of "helm template". If some dependencies must be
// downloaded first, it returns a *MissingError. The caller then adds their archives to r.Charts and calls Load again.
func (r Request) Load() (*chart.Chart, error) {
	loaded, err := loader.LoadDir(r.Dir)
	if err != nil {
		return nil, err
	}
	c, ok := loaded.(*chart.Chart)
	if !ok {
		return nil, errors.New("its apiVersion is not v1 or v2")
	}
	if kind := c.Metadata.Type; kind != "" && kind != "application" {
		return nil, fmt.Errorf("it is a %s chart, which can only be a dependency of another one", kind)
	}
	missing, err := r.addDependencies(c, []string{r.Dir})
	if err != nil {
		return c, err
	}
	if len(missing) > 0 {
		return c, &MissingError{missing}
	}
	return c, nil
}

// LoadArchive reads a packaged chart that is to be installed.
func LoadArchive(data []byte) (*chart.Chart, error) {
	c, err := chartloader.LoadArchive(bytes.NewReader(data))
	if err != nil {
		return c, err
	}
	if c.Metadata.Type == "library" {
		return nil, fmt.Errorf("%s is a library chart, which can only be a dependency of another one", c.Name())
	}
	return c, nil
}

// ReadFile reads a file of the repository by its path relative to Dir.
func (r Request) ReadFile(name string) ([]byte, error) {
	file, err := r.resolve(r.Dir, name)
	if err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}

// Digest identifies the files of a loaded chart and of its dependencies.
func Digest(c *chart.Chart) string {
	sum := sha256.New()
	writeFiles(sum, c)
	return fmt.Sprintf("sha256:%x", sum.Sum(nil))
}

// writeFiles writes a chart's files and the digests of its dependencies to w. The files already have a stable order. The digests
// are sorted, because Helm's loader takes the dependencies from a map.
func writeFiles(w io.Writer, c *chart.Chart) {
	for _, f := range c.Raw {
		_, _ = fmt.Fprintf(w, "%q %d %s", f.Name, len(f.Data), f.Data) // a hash does not fail
	}
	var digests []string
	for _, dependency := range c.Dependencies() {
		digests = append(digests, Digest(dependency))
	}
	slices.Sort(digests)
	_, _ = fmt.Fprint(w, digests)
}

// IsExactVersion reports whether a version is complete, and not a range.
func IsExactVersion(version string) bool { return exactVersion.MatchString(version) }
