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

// New returns a Client. The environment also locates the logins of helm repo add and helm registry login.
func New(o registry.Options) *Client {
	o.ToolConfig = configFile(o.Env, "HELM_REGISTRY_CONFIG", "registry/config.json")
	return &Client{options: o, registry: registry.New(o), known: map[chart.Dependency][]byte{}}
}

// WithLogins returns a Client that prefers a Unit's own logins. With any, it shares no archives with other Units.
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

// Fetch returns the archives of charts, in order.
func (c *Client) Fetch(ctx context.Context, log io.Writer, wanted ...chart.Dependency) ([]Archive, error) {
	c.mu.Lock() // Units of one template need the same charts
	defer c.mu.Unlock()
	repositories := newRepositories(c.options)
	var found []Archive
	for _, w := range wanted {
		data, known := c.known[w]
		if !known {
			var err error
			if at, ok := strings.CutPrefix(w.Repository, "oci://"); ok {
				data, err = c.pull(ctx, w, at, log)
			} else {
				data, err = repositories.fetch(ctx, w)
			}
			if err != nil {
				return nil, err
			}
			c.known[w] = data
		}
		archive := Archive{w, data}
		found = append(found, archive)
		_, _ = fmt.Fprintf(log, "CHART   %s from %s\n", archive, redactURL(w.Repository))
	}
	return found, nil
}
