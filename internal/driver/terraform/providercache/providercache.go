// Package providercache lets concurrent runs of terraform init share downloaded providers, also with later runs.
package providercache

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/cache"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

const (
	cacheVariable = "TF_PLUGIN_CACHE_DIR"
	privateDir    = 0o700
	// neverOverwrite makes init use a cached package, or fail if the lock file rejects it. By default init would unpack it
	// again over the files that other Units are executing. The lock file that init updates is discarded with the checkout.
	neverOverwrite = "TF_PLUGIN_CACHE_MAY_BREAK_DEPENDENCY_LOCK_FILE=1"
)

// checksumMismatch matches init's error for a rejected package, wherever its lines wrap.
var checksumMismatch = regexp.MustCompile(`match\s+any\s+of\s+the\s+checksums`)

// A Cache is a directory of provider packages that the Units of a run share as TF_PLUGIN_CACHE_DIR.
//
// The tool does not guard that directory against concurrent writes, so only one init at a time gets its path and "fills" it. Most inits
// need not wait for that. The cache is "warm" for a module if an init of the same module, or with the same lock file, has filled it
// before. Such an init gets a private directory with links to the complete packages. If it lacks a package after all, it downloads that
// into its private directory, which harms no other Unit.
type Cache struct {
	dir     string
	mode    fs.FileMode
	filling *semaphore.Weighted
	// kept is the directory that stores packages between runs. isKept names the packages that are known to be there and that a lock file
	// has verified. It is guarded by filling.
	kept   cache.Dir
	isKept map[string]bool

	mu sync.Mutex
	// warm holds the module IDs and lock file digests of the inits that have filled the cache.
	warm map[string]bool
	// packages maps the relative paths of the complete packages to absolute ones. It is replaced, never modified.
	packages map[string]string
	// checksums maps the checksum of each verified archive to that of its files.
	checksums map[string]string
}

// Caches holds one cache per directory, because a Unit's env may name its own.
type Caches struct {
	fallback string
	kept     cache.Dir
	mu       sync.Mutex
	byDir    map[string]*Cache
}

// New returns the caches of a run. fallback is the directory for environments that name none, or "", and kept
// holds its packages between runs.
func New(fallback string, kept cache.Dir) *Caches {
	return &Caches{fallback: fallback, kept: kept, byDir: map[string]*Cache{}}
}

// For returns the cache that an environment selects, or nil if it shares none.
func (c *Caches) For(env []string) *Cache {
	dir := c.fallback
	mode := fs.FileMode(privateDir)
	kept := c.kept
	if chosen, ok := driver.Lookup(env, cacheVariable); ok {
		// A later step of the job may archive this directory.
		dir = chosen
		mode = 0o755
		kept = ""
	}
	if !filepath.IsAbs(dir) { // a relative directory is inside the Unit's own checkout
		return nil
	}
	dir = filepath.Clean(dir)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byDir[dir] == nil {
		c.byDir[dir] = &Cache{dir: dir, mode: mode, filling: semaphore.NewWeighted(1), warm: map[string]bool{},
			kept: kept, isKept: map[string]bool{}, checksums: map[string]string{}}
	}
	return c.byDir[dir]
}

// An Installation is the init of one root module.
type Installation struct {
	Dir     string // the root module
	ID      string // equal for the same tool, module and commit
	Private string // an existing directory that no other Unit uses
	// Init runs the tool with additional environment variables.
	Init func(env []string) error
	// Verify runs before Init, for each package that is restored from an earlier run into dir. It must call verify, which hashes the files
	// and returns their checksum if the lock file accepts them, or "". It reports whether the lock file does.
	Verify func(locked config.LockedProvider, dir string, verify func() string) bool
	// Unverifiable reports a provider that is not kept for later runs, because the lock file has no checksum of its files and
	// its archive was not seen.
	Unverifiable func(address string)
}

// Install runs an init with the cache, which may be nil.
func (c *Cache) Install(ctx context.Context, in Installation) error {
	if c == nil {
		return in.Init(nil)
	}
	if err := os.MkdirAll(c.dir, c.mode); err != nil {
		return &driver.Error{Op: "create the provider cache", Err: err}
	}
	keys := []string{in.ID, lockDigest(in.Dir)}
	if packages, warm := c.lookup(keys); warm {
		return c.initWithLinks(in, packages)
	}
	if err := c.filling.Acquire(ctx, 1); err != nil {
		return &driver.Error{Op: "init", Detail: "cancelled while waiting for the provider cache", Err: err}
	}
	if packages, warm := c.lookup(keys); warm { // another init has filled the cache while this one waited
		c.filling.Release(1)
		return c.initWithLinks(in, packages)
	}
	defer c.filling.Release(1)
	if err := c.fill(in); err != nil {
		return err
	}
	c.markWarm(append(keys, lockDigest(in.Dir)))
	return nil
}

// lookup returns the complete packages, and reports whether an init with one of the keys has filled the cache.
func (c *Cache) lookup(keys []string) (packages map[string]string, warm bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.packages, slices.ContainsFunc(keys, func(key string) bool { return c.warm[key] })
}

// markWarm records a successful init. The caller holds filling, so no package is being written.
func (c *Cache) markWarm(keys []string) {
	packages := map[string]string{}
	names, _ := fs.Glob(os.DirFS(c.dir), "*/*/*/*/*") // host, namespace, type, version, platform
	for _, name := range names {
		path := filepath.Join(c.dir, name)
		// Skip symbolic links, which the tool creates for packages from an unpacked mirror. Installing from the mirror is faster: the
		// tool hashes such a package less often than a cached one, and each time takes a second for a large provider.
		if info, err := os.Lstat(path); err == nil && info.IsDir() {
			packages[name] = path
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.packages = packages
	for _, key := range keys {
		c.warm[key] = key != ""
	}
}

// Rejected reports whether the output of a failed init says that the lock file has no checksum for a cached package.
func Rejected(output string) bool { return checksumMismatch.MatchString(output) }

// Bypass runs init with an empty cache, so that it downloads its own packages.
func (c *Cache) Bypass(in Installation) error {
	dir := filepath.Join(in.Private, "providers")
	return c.download(in, dir, c.locked(in, dir), map[string]bool{})
}

// initWithLinks runs init with a private cache that links to packages.
func (c *Cache) initWithLinks(in Installation, packages map[string]string) error {
	dir := filepath.Join(in.Private, "provider-links")
	for name, target := range packages {
		link := filepath.Join(dir, name)
		if os.MkdirAll(filepath.Dir(link), privateDir) == nil {
			_ = os.Symlink(target, link) // without the link, init downloads the package
		}
	}
	return c.init(in, dir)
}

// init runs the tool with the cache in dir.
func (c *Cache) init(in Installation, dir string, env ...string) error {
	if err := errors.Join(os.MkdirAll(dir, privateDir), c.completeLockFile(in.Dir)); err != nil {
		return &driver.Error{Op: "prepare the provider cache", Err: err}
	}
	return in.Init(append(env, cacheVariable+"="+dir, neverOverwrite))
}

// archives returns a copy of checksums.
func (c *Cache) archives() map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.checksums)
}

// lockDigest identifies the lock file in dir. It returns "" if there is none.
func lockDigest(dir string) string {
	data, err := os.ReadFile(filepath.Join(dir, tools.LockFile))
	if err != nil {
		return ""
	}
	return document.SHA256Hex(data)
}
