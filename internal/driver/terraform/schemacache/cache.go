// Package schemacache saves Terraform and OpenTofu from loading a large provider schema in every command that only reads.
//
// The tool reattaches (TF_REATTACH_PROVIDERS) to a proxy in this process. The proxy answers the schema calls from memory, reduced
// to the types that the configuration and the state name, and forwards every other call to a real provider. The package knows
// only the field numbers of the schema messages. Whenever it cannot show that a result is the native one, it returns ErrRepeat.
//
// Under the same conditions, it saves init from installing a package that the run has verified already (Cache.Install).
// See docs/internals/performance.md.
package schemacache

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// DefaultMinSize is the size of a schema, in bytes, below which the tool loads it fast enough.
const DefaultMinSize = 1 << 20

// A Cache holds the schemas and the verified packages of one run. It is safe for concurrent use, and a nil Cache is off.
type Cache struct {
	// Dir is an existing directory for sockets. If its path is too long for them, the cache is not used.
	Dir string
	// MinSize is the size of the smallest schema to cache, in bytes.
	MinSize int
	// TreatAsUntested treats every release like one after newestTested, so that tests can try those rules with the installed tools.
	TreatAsUntested bool
	// Announce, if set, receives at most one message: that the tool keeps the cache from serving a large provider.
	Announce func(message string)

	announcement sync.Once
	// incompatible holds the paths of the tools that have failed with errIncompatible.
	incompatible sync.Map

	mu       sync.Mutex
	entries  map[key]*entry
	verified []verifiedPackage
	// checksums holds the result of each hashPackage, also for the packages that a lock file has rejected.
	checksums map[stamp]string
}

// announceOff reports once per run why plans are slow.
func (c *Cache) announceOff(reason string) {
	if c.Announce != nil {
		c.announcement.Do(func() {
			c.Announce("plans with large providers are slower: the schema cache is off, because " + reason)
		})
	}
}

// A key identifies a schema. It includes the environment, because providers derive parts of their schema from it: an argument
// with a default in a variable is required only if that variable is not set.
type key struct {
	files stamp
	env   [sha256.Size]byte
}

// An entry is the result of asking a provider for its schema. Only the holder of loading may write its fields, or read schema.
type entry struct {
	loading *semaphore.Weighted
	loaded  atomic.Bool
	schema  *schema
}

// schemaOf returns the schema of a provider, or nil if the tool must start that provider itself. Concurrent Units share one load.
func (c *Cache) schemaOf(ctx context.Context, p provider, m Module) *schema {
	e := c.entry(p, m)
	if e.loading.Acquire(ctx, 1) != nil {
		return nil
	}
	defer e.loading.Release(1)
	if e.loaded.Load() {
		return e.schema
	}
	s, err := loadSchema(ctx, launch{provider: p, dir: m.Dir, env: m.Env}, c.Dir)
	e.loaded.Store(ctx.Err() == nil)
	if err != nil { // if the provider is broken, the tool reports it
		return nil
	}
	if s.optional && len(s.response) >= c.MinSize {
		e.schema = s
	}
	return e.schema
}

func (c *Cache) entry(p provider, m Module) *entry {
	k := key{files: p.stamp, env: environmentDigest(m.Env)}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil {
		c.entries = map[key]*entry{}
	}
	if c.entries[k] == nil {
		c.entries[k] = &entry{loading: semaphore.NewWeighted(1)}
	}
	return c.entries[k]
}

// unitVariables differ between Units and do not configure providers. The last two name a Terragrunt unit's relay.
var unitVariables = []string{"TF_WORKSPACE", "PWD", "TG_TF_PATH", "TERRAGRUNT_TFPATH"}

// environmentDigest identifies an environment without the tool's own variables that differ between Units.
func environmentDigest(env []string) [sha256.Size]byte {
	values := driver.Variables(env)
	maps.DeleteFunc(values, func(name, _ string) bool {
		return slices.Contains(unitVariables, name) || strings.HasPrefix(name, "TF_VAR_") || strings.HasPrefix(name, "TF_CLI_ARGS")
	})
	var text []byte
	for _, name := range slices.Sorted(maps.Keys(values)) {
		text = fmt.Appendf(text, "%s=%s\x00", name, values[name])
	}
	return sha256.Sum256(text)
}
