// Package tools chooses the Terraform or OpenTofu executable of a Unit, by its fields, the options of the run and version files.
// It runs a program only to ask for its version.
package tools

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Options are the choices of a run.
type Options struct {
	// Env is the environment in which programs are searched and asked for their version.
	Env []string
	// Tool is the program to use unless a Unit names another tool or version; "" to choose.
	Tool string
	// TerraformVersion or TofuVersion is the exact version for Units that name none, "" to choose; at most one is set.
	TerraformVersion, TofuVersion string
	// Installer fetches an exact version that is not in PATH; nil means that nothing is fetched.
	Installer Installer
}

// An Installer downloads and verifies one version of a product. Calls are sequential, with at most one per version.
type Installer interface {
	Install(ctx context.Context, product Product, version string) (path string, err error)
}

// A Finder chooses the tool of each Unit, and caches program versions and downloads. It is safe for concurrent use.
type Finder struct {
	options Options
	env     []string

	mu       sync.Mutex
	versions map[string]string // by path and pinned version

	// onlyTofu reports whether PATH has tofu but not terraform.
	onlyTofu func() bool

	// fetching is held while the installer runs, and guards fetched.
	fetching *semaphore.Weighted
	fetched  map[Pin]fetchResult
}

type fetchResult struct {
	path string
	err  error
}

// NewFinder returns a Finder with empty caches.
func NewFinder(o Options) *Finder {
	return &Finder{
		options: o, env: Environment(o.Env), versions: map[string]string{},
		fetching: semaphore.NewWeighted(1), fetched: map[Pin]fetchResult{},
		onlyTofu: sync.OnceValue(func() bool {
			_, terraformErr := driver.LookPath(o.Env, string(Terraform))
			_, tofuErr := driver.LookPath(o.Env, string(OpenTofu))
			return terraformErr != nil && tofuErr == nil
		}),
	}
}

// ExpectsTofu predicts whether OpenTofu will run the root module in dir.
func (f *Finder) ExpectsTofu(unit Request, tree fs.FS, dir string) bool {
	p, _ := f.Requested(unit, tree, dir) // the driver reports an invalid pin when it runs
	return p.Product == OpenTofu || (p.Product == "" && f.onlyTofu())
}

// Expected predicts the product that runs for p, or returns "" if PATH has none. preferred is a program to try first, or "".
func (f *Finder) Expected(p Pin, preferred string) Product {
	if p.Product != "" {
		return p.Product
	}
	for _, name := range []string{cmp.Or(preferred, string(Terraform)), string(Terraform), string(OpenTofu)} {
		if _, err := driver.LookPath(f.options.Env, name); err == nil {
			return productAt(name)
		}
	}
	return ""
}

// Find returns a program that satisfies p: the configured one, else one on PATH, else a download.
func (f *Finder) Find(ctx context.Context, env []string, dir string, p Pin) (Program, error) {
	var candidates []Program
	if f.options.Tool != "" && p.Product == productAt(f.options.Tool) {
		path, err := driver.LookPath(env, f.options.Tool)
		if err == nil && filepath.IsAbs(path) {
			_, err = os.Stat(path)
		}
		if err != nil {
			return Program{}, &driver.Error{Op: "terraform", Detail: err.Error(),
				Fix: "it is chosen by --terraform, the input terraform or the variable GITOPSCTR_TERRAFORM: correct the path there", Err: err}
		}
		candidates = append(candidates, At(env, path))
	}
	for _, product := range []Product{Terraform, OpenTofu} {
		if path, err := driver.LookPath(env, string(product)); err == nil && (p.Product == "" || p.Product == product) {
			candidates = append(candidates, At(env, path))
		}
	}
	switch {
	case p.Version != "":
		return f.exactly(ctx, dir, p, candidates)
	case len(candidates) > 0:
		return candidates[0], nil
	case p.Product != "" && p.Ignored != nil:
		return Program{}, &driver.Error{Op: string(p.Product), Detail: fmt.Sprintf("%s, and %s was not found in PATH", p.Ignored.Detail, p.Product),
			Fix: p.Ignored.Fix}
	case p.Product != "":
		return Program{}, driver.Invalid("/terraform/tool", string(p.Product)+" was not found in PATH",
			driver.WithUpdate(env, "install it, or set terraform.version to download it"))
	}
	return Program{}, &driver.Error{Op: "terraform", Detail: "neither terraform nor tofu was found in PATH",
		Fix: driver.WithUpdate(env, "install one of them, or download one with --terraform-version or --opentofu-version (also inputs of the Action)")}
}

// exactly returns the candidate that has the pinned version, or downloads that version.
func (f *Finder) exactly(ctx context.Context, dir string, p Pin, candidates []Program) (Program, error) {
	name := string(p.Product)
	inPath := ""
	for _, candidate := range candidates {
		// A version manager's shim fails if it lacks the version, which a download can still provide.
		inPath, _ = f.Version(ctx, candidate, dir, p.Version)
		if inPath == p.Version {
			return candidate, nil
		}
	}
	if f.options.Installer == nil {
		has := "PATH has none"
		if inPath != "" {
			has = "PATH has " + inPath
		}
		return Program{}, &driver.Error{Op: name,
			Detail: fmt.Sprintf("%s asks for version %s; %s, and downloads are disabled", p.From, p.Version, has),
			Fix:    "put that version in PATH"}
	}
	path, err := f.fetch(ctx, p)
	if err != nil {
		return Program{}, &driver.Error{Op: name,
			Detail: fmt.Sprintf("cannot download %s %s, which %s asks for: %v", name, p.Version, p.From, err),
			Fix:    "put that version in PATH, or use an image that carries it", Err: err}
	}
	return Program{Name: name, Path: path, Product: p.Product}, nil
}

// fetch downloads a version once and caches the result, also an error. The result of a cancelled run is not cached.
func (f *Finder) fetch(ctx context.Context, p Pin) (string, error) {
	if err := f.fetching.Acquire(ctx, 1); err != nil {
		return "", err
	}
	defer f.fetching.Release(1)
	key := Pin{Product: p.Product, Version: p.Version}
	if r, ok := f.fetched[key]; ok {
		return r.path, r.err
	}
	path, err := f.options.Installer.Install(ctx, p.Product, p.Version)
	if ctx.Err() == nil {
		f.fetched[key] = fetchResult{path, err}
	}
	return path, err
}

// maxVersionOutput limits the output of the version command, in bytes.
const maxVersionOutput = 1 << 20

// Version runs a program in dir to get its version. A version manager's shim may select another version in each directory, so the
// result is cached by the program's path together with key, which is the version that dir pins, or "".
func (f *Finder) Version(ctx context.Context, program Program, dir, key string) (string, error) {
	name, path := program.Name, program.Path
	f.mu.Lock()
	known := f.versions[path+" "+key]
	f.mu.Unlock()
	if known != "" {
		return known, nil
	}
	out := driver.Head{Most: maxVersionOutput}
	c := driver.Command{Name: name + " version", Path: path, Args: []string{"version", "-json"}, Dir: dir,
		Env: f.env, Stdout: &out, ReadOnly: true}
	if err := c.Run(ctx); err != nil {
		return "", err
	}
	var answer struct {
		Version string `json:"terraform_version"` // OpenTofu has kept the name
	}
	text, err := out.Bytes()
	if err == nil {
		err = json.Unmarshal(text, &answer)
	}
	if err != nil || answer.Version == "" {
		return "", &driver.Error{Op: name + " version", Detail: path + " did not report its version", Err: err}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.versions[path+" "+key] = answer.Version
	return answer.Version, nil
}
