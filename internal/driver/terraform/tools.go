package terraform

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A Product is one of the two tools, by the name of its program.
type Product string

// The products.
const (
	Terraform Product = "terraform"
	OpenTofu  Product = "tofu"
)

// An Installer downloads and verifies one version of a product. Calls are sequential, with at most one per version.
type Installer interface {
	Install(ctx context.Context, product Product, version string) (path string, err error)
}

// productNamed returns the product for a name in a Unit or in .tool-versions, or "".
func productNamed(name string) Product {
	return map[string]Product{"terraform": Terraform, "opentofu": OpenTofu}[name]
}

// productAt infers the product from a file name.
func productAt(path string) Product {
	if strings.Contains(filepath.Base(path), string(OpenTofu)) {
		return OpenTofu
	}
	return Terraform
}

// A tool is the program that runs a Unit.
type tool struct {
	Name    string // for messages
	Path    string
	product Product
}

// toolAt returns the program at path, or the one behind it if path is the wrapper of setup-terraform or setup-opentofu.
// Those wrappers change exit codes, print workflow commands and exit on a signal before the tool has stored its state.
func toolAt(env []string, path string) tool {
	t := tool{Name: strings.TrimSuffix(filepath.Base(path), platform.ProgramSuffix), Path: path, product: productAt(path)}
	dir, _ := driver.Lookup(env, strings.ToUpper(t.Name)+"_CLI_PATH")
	wrapped := filepath.Join(dir, t.Name+"-bin"+platform.ProgramSuffix)
	if dir != "" && realPath(dir) == filepath.Dir(realPath(path)) && platform.IsProgram(wrapped) {
		t.Path = wrapped
	}
	return t
}

// toolEnvironment adds defaults for automation to env.
func toolEnvironment(env []string) []string {
	return append([]string{"TF_IN_AUTOMATION=1", "CHECKPOINT_DISABLE=1"}, env...) // the last entry of a name wins
}

// tools chooses the tool of each Unit, and caches program versions and downloads.
type tools struct {
	options Options
	env     []string

	mu       sync.Mutex
	versions map[string]string // by path and pinned version

	// onlyTofu reports whether PATH has tofu but not terraform.
	onlyTofu func() bool

	// fetching is held while the installer works; fetched belongs to its holder.
	fetching *semaphore.Weighted
	fetched  map[pin]fetchResult
}

type fetchResult struct {
	path string
	err  error
}

func newTools(o Options) *tools {
	return &tools{
		options: o, env: toolEnvironment(o.Env), versions: map[string]string{},
		fetching: semaphore.NewWeighted(1), fetched: map[pin]fetchResult{},
		onlyTofu: sync.OnceValue(func() bool {
			_, terraformErr := driver.LookPath(o.Env, string(Terraform))
			_, tofuErr := driver.LookPath(o.Env, string(OpenTofu))
			return terraformErr != nil && tofuErr == nil
		}),
	}
}

// lockRegistry matches the default registry in a lock file, which reveals the tool that wrote it.
var lockRegistry = regexp.MustCompile(`(?m)^provider "registry\.(terraform|opentofu)\.`)

// lockFileWarning returns a warning if the other tool wrote the module's lock file, or "".
func (t tool) lockFileWarning(module string) string {
	lock, _ := os.ReadFile(filepath.Join(module, lockFile)) // it is optional
	m := lockRegistry.FindSubmatch(lock)
	if m == nil || productNamed(string(m[1])) == t.product {
		return ""
	}
	names := map[Product]string{Terraform: "terraform", OpenTofu: "OpenTofu"}
	return fmt.Sprintf("%s runs a module whose lock file was written by %s, and the next apply stores the state in its own format. "+
		"Set spec.terraform.tool or, to switch to %[1]s, run its init and commit %[3]s", names[t.product], names[productNamed(string(m[1]))], lockFile)
}

// expectsTofu predicts whether OpenTofu will run the root module in dir.
func (t *tools) expectsTofu(unit settings, tree fs.FS, dir string) bool {
	p, _ := t.requested(unit, tree, dir) // the driver reports an invalid pin when it runs
	return p.product == OpenTofu || p.product == "" && t.onlyTofu()
}

// find returns a program that satisfies p: the configured one, else one on PATH, else a download.
func (t *tools) find(ctx context.Context, env []string, dir string, p pin) (tool, error) {
	var candidates []tool
	if t.options.Tool != "" && p.product == productAt(t.options.Tool) {
		path, err := driver.LookPath(env, t.options.Tool)
		if err == nil && filepath.IsAbs(path) {
			_, err = os.Stat(path)
		}
		if err != nil {
			return tool{}, &driver.Error{Op: "terraform", Detail: err.Error(),
				Fix: "it is chosen by --terraform, the input terraform or the variable GITOPSCTR_TERRAFORM: correct the path there", Err: err}
		}
		candidates = append(candidates, toolAt(env, path))
	}
	for _, product := range []Product{Terraform, OpenTofu} {
		if path, err := driver.LookPath(env, string(product)); err == nil && (p.product == "" || p.product == product) {
			candidates = append(candidates, toolAt(env, path))
		}
	}
	switch {
	case p.version != "":
		return t.exactly(ctx, dir, p, candidates)
	case len(candidates) > 0:
		return candidates[0], nil
	case p.product != "":
		return tool{}, specError("/terraform/tool", string(p.product)+" was not found in PATH",
			"install it, or set terraform.version to download it")
	}
	return tool{}, &driver.Error{Op: "terraform", Detail: "neither terraform nor tofu was found in PATH",
		Fix: "install one of them, or download one with --terraform-version or --opentofu-version (also inputs of the Action)"}
}

// exactly returns the candidate that has the pinned version, or downloads that version.
func (t *tools) exactly(ctx context.Context, dir string, p pin, candidates []tool) (tool, error) {
	name, inPath := string(p.product), ""
	for _, candidate := range candidates {
		// A version manager's shim fails if it lacks the version, which a download can still provide.
		inPath, _ = t.version(ctx, candidate, dir, p.version)
		if inPath == p.version {
			return candidate, nil
		}
	}
	if t.options.Installer == nil {
		has := "PATH has none"
		if inPath != "" {
			has = "PATH has " + inPath
		}
		return tool{}, &driver.Error{Op: name,
			Detail: fmt.Sprintf("%s asks for version %s; %s, and downloads are disabled", p.from, p.version, has),
			Fix:    "put that version in PATH"}
	}
	path, err := t.fetch(ctx, p)
	if err != nil {
		return tool{}, &driver.Error{Op: name,
			Detail: fmt.Sprintf("cannot download %s %s, which %s asks for: %v", name, p.version, p.from, err),
			Fix:    "put that version in PATH, or use an image that carries it", Err: err}
	}
	return tool{Name: name, Path: path, product: p.product}, nil
}

// fetch asks the installer once for each version, whatever the result, unless the run was cancelled meanwhile.
func (t *tools) fetch(ctx context.Context, p pin) (string, error) {
	if err := t.fetching.Acquire(ctx, 1); err != nil {
		return "", err
	}
	defer t.fetching.Release(1)
	key := pin{product: p.product, version: p.version}
	if r, ok := t.fetched[key]; ok {
		return r.path, r.err
	}
	path, err := t.options.Installer.Install(ctx, p.product, p.version)
	if ctx.Err() == nil {
		t.fetched[key] = fetchResult{path, err}
	}
	return path, err
}

// maxVersionOutput limits the output of the version command, in bytes.
const maxVersionOutput = 1 << 20

// version runs a program in dir to get its version, and caches it under key. The directory matters to version managers.
func (t *tools) version(ctx context.Context, program tool, dir, key string) (string, error) {
	name, path := program.Name, program.Path
	t.mu.Lock()
	known := t.versions[path+" "+key]
	t.mu.Unlock()
	if known != "" {
		return known, nil
	}
	out := driver.Answer{Most: maxVersionOutput}
	c := driver.Command{Name: name + " version", Path: path, Args: []string{"version", "-json"}, Dir: dir,
		Env: t.env, Stdout: &out, ReadOnly: true}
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
	t.mu.Lock()
	defer t.mu.Unlock()
	t.versions[path+" "+key] = answer.Version
	return answer.Version, nil
}
