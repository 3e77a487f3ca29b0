// Package chartrepo downloads Helm charts from HTTP repositories and OCI registries, with the credentials that helm would use.
package chartrepo

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// maxChart limits the size of a chart archive. Helm applies the same limit to its content.
const maxChart = 100 << 20

// A Client caches the archives of one run, so that all Units get the same bytes. It is safe for concurrent use.
type Client struct {
	options  registry.Options
	registry *registry.Client

	mu    sync.Mutex
	known map[chart.Dependency][]byte
}

// New returns a Client. It also uses the logins of "helm repo add" and "helm registry login", whose files it finds through o.Env.
func New(o registry.Options) *Client {
	o.ToolConfig = configFile(o.Env, "HELM_REGISTRY_CONFIG", "registry/config.json")
	return &Client{options: o, registry: registry.New(o), known: map[chart.Dependency][]byte{}}
}

// WithLogins returns a Client that prefers a Unit's own logins. If there are any, the Client has its own cache, so that other
// Units do not get the archives that these logins can read.
func (c *Client) WithLogins(logins []registry.Login) *Client {
	if len(logins) == 0 {
		return c
	}
	options := c.options
	options.Preferred = logins
	return New(options)
}

// configFile returns the path of one of Helm's configuration files, which a variable may override.
func configFile(env []string, variable, name string) string {
	look := func(name string) string { value, _ := driver.Lookup(env, name); return value }
	switch {
	case look(variable) != "":
		return look(variable)
	case look("HELM_CONFIG_HOME") != "":
		return filepath.Join(look("HELM_CONFIG_HOME"), name)
	case look("XDG_CONFIG_HOME") != "":
		return filepath.Join(look("XDG_CONFIG_HOME"), "helm", name)
	case runtime.GOOS == "windows":
		return filepath.Join(look("APPDATA"), "helm", name)
	case runtime.GOOS == "darwin":
		return filepath.Join(look("HOME"), "Library", "Preferences", "helm", name)
	}
	return filepath.Join(look("HOME"), ".config", "helm", name)
}

// An Archive is a packaged chart.
type Archive struct {
	chart.Dependency
	Data []byte
}

// Digest identifies the archive, as a repository's index does.
func (a Archive) Digest() string { return "sha256:" + document.SHA256Hex(a.Data) }

// String names the chart with its digest.
func (a Archive) String() string { return a.Name + "-" + a.Version + "@" + a.Digest() }

// Fetch returns the archives of the wanted charts, in order. It downloads those that are not cached, and logs each digest.
func (c *Client) Fetch(ctx context.Context, log io.Writer, wanted ...chart.Dependency) ([]Archive, error) {
	c.mu.Lock() // held during downloads, since concurrent Units often need the same charts
	defer c.mu.Unlock()
	puller := puller{registry: c.registry, log: log}
	repositories := newRepositories(c.options, puller)
	var found []Archive
	for _, dependency := range wanted {
		data, known := c.known[dependency]
		if !known {
			var err error
			if at, ok := strings.CutPrefix(dependency.Repository, "oci://"); ok {
				data, err = puller.pullChart(ctx, dependency, at)
			} else {
				data, err = repositories.fetch(ctx, dependency)
			}
			if err != nil {
				return nil, err
			}
			c.known[dependency] = data
		}
		archive := Archive{dependency, data}
		found = append(found, archive)
		_, _ = fmt.Fprintf(log, "CHART   %s from %s\n", archive, redactURL(dependency.Repository))
	}
	return found, nil
}
