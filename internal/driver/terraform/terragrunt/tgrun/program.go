package tgrun

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"runtime"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/base/install"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// DefaultVersion is downloaded if PATH has no Terragrunt and no version is requested. The tests run this version.
const DefaultVersion = "1.0.6"

// A Program is an installed Terragrunt.
type Program struct {
	Path string
	// version is read only to compare it with a pin.
	version string
	// legacy is true for old versions, which lack the commands run and render.
	legacy bool
}

// run returns the arguments that make Terragrunt run a terraform command.
func (p Program) run(args []string) []string {
	if p.legacy {
		return args
	}
	return append([]string{"run", "--"}, args...)
}

// render returns the arguments that make Terragrunt write its evaluated configuration to file.
func (p Program) render(file string) []string {
	if p.legacy {
		return []string{"render-json", "--terragrunt-json-out", file}
	}
	return []string{"render", "--json", "--write", "--out", file}
}

// settings returns the variables that make Terragrunt run unattended, with tool as its terraform.
func (p Program) settings(tool string) []string {
	if p.legacy {
		return []string{"TERRAGRUNT_TFPATH=" + tool, "TG_TF_PATH=" + tool, "TERRAGRUNT_NON_INTERACTIVE=true", "TERRAGRUNT_NO_COLOR=true",
			"TERRAGRUNT_FORWARD_TF_STDOUT=true"}
	}
	return []string{"TG_TF_PATH=" + tool, "TG_NON_INTERACTIVE=true", "TG_NO_COLOR=true", "TG_TF_FORWARD_STDOUT=true", "TG_NO_TIPS=true",
		"TG_LOG_CUSTOM_FORMAT=%msg(path=relative)", "TG_NO_AUTO_PROVIDER_CACHE_DIR=true", "TG_NO_DEPENDENCY_FETCH_OUTPUT_FROM_STATE=true"}
}

// A Pin requests an exact version. The zero value accepts any.
type Pin struct {
	Version string
	// From names the file or field that makes the request.
	From string
}

var pinnedVersion = map[string]*regexp.Regexp{
	".terragrunt-version": regexp.MustCompile(`(?m)^\s*v?(\d+\.\d+\.\d+\S*)\s*$`),
	".tool-versions":      regexp.MustCompile(`(?m)^\s*terragrunt\s+v?(\d+\.\d+\.\d+[^\s#]*)`),
}

// FindPin returns the exact version in the nearest version file, from dir up to the root of the tree.
func FindPin(tree fs.FS, dir string) Pin {
	for at := dir; fs.ValidPath(at); at = path.Join(at, "..") {
		for _, name := range []string{".terragrunt-version", ".tool-versions"} {
			data, _ := fs.ReadFile(tree, path.Join(at, name)) // most directories have none
			if m := pinnedVersion[name].FindSubmatch(data); m != nil {
				return Pin{Version: string(m[1]), From: path.Join(at, name)}
			}
		}
	}
	return Pin{}
}

// A Finder finds or installs Terragrunt. It is safe for concurrent use.
type Finder struct {
	// Installer downloads releases; nil means that nothing is downloaded.
	Installer *install.Installer

	mu        sync.Mutex
	inspected map[string]Program // by path and pinned version
}

// Find returns the Terragrunt on PATH if it satisfies the pin, and otherwise downloads one. dir matters to version managers.
func (f *Finder) Find(ctx context.Context, env []string, dir string, pin Pin) (Program, error) {
	if path, err := driver.LookPath(env, "terragrunt"); err == nil {
		// A version manager's shim fails if it lacks the version, which a download can still provide.
		if p, err := f.inspect(ctx, env, dir, path, pin); pin.Version == "" || (err == nil && p.version == pin.Version) {
			return p, err
		}
	}
	problem := fmt.Sprintf("%s asks for version %s, which is not in PATH", pin.From, pin.Version)
	if pin.Version == "" {
		pin.Version = DefaultVersion
		problem = "it was not found in PATH"
	}
	if f.Installer == nil {
		return Program{}, &driver.Error{Op: "terragrunt", Detail: problem + ", and downloads are disabled", Fix: "install it"}
	}
	path, err := f.Installer.Install(ctx, install.Program{Name: "terragrunt", Repository: "gruntwork-io/terragrunt", Tag: "v" + pin.Version,
		Asset: "terragrunt_" + runtime.GOOS + "_" + runtime.GOARCH + platform.ProgramSuffix, Checksums: "SHA256SUMS"})
	if err != nil {
		return Program{}, &driver.Error{Op: "terragrunt", Detail: fmt.Sprintf("%s, and the download failed: %v", problem, err),
			Fix: "install it, or set GITOPSCTR_GITHUB_MIRROR", Err: err}
	}
	return f.inspect(ctx, env, dir, path, pin)
}

var (
	versionLine   = regexp.MustCompile(`(?m)^terragrunt version v?(\S+)`)
	renderCommand = regexp.MustCompile(`(?m)^\s+render\s`)
)

func versionIn(output string) string {
	if m := versionLine.FindStringSubmatch(output); m != nil {
		return m[1]
	}
	return ""
}

// inspect asks a program for its commands and version. Some builds report no version, so the commands are read from its help.
func (f *Finder) inspect(ctx context.Context, env []string, dir, path string, pin Pin) (Program, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	key := path + " " + pin.Version
	if p, ok := f.inspected[key]; ok {
		return p, nil
	}
	flags := []string{"--help"}
	if pin.Version != "" {
		flags = append(flags, "--version")
	}
	var output strings.Builder
	for _, flag := range flags {
		command := driver.Command{Name: "terragrunt " + flag, Path: path, Args: []string{flag}, Dir: dir, Env: env, Log: &output, ReadOnly: true}
		if err := command.Run(ctx); err != nil {
			return Program{}, err
		}
	}
	p := Program{Path: path, version: versionIn(output.String()), legacy: !renderCommand.MatchString(output.String())}
	if f.inspected == nil {
		f.inspected = map[string]Program{}
	}
	f.inspected[key] = p
	return p, nil
}

// ConfiguredTool returns the program that Terragrunt's variables or its setting terraform_binary name, or "".
func ConfiguredTool(env []string, binary string) string {
	current, _ := driver.Lookup(env, "TG_TF_PATH")
	former, _ := driver.Lookup(env, "TERRAGRUNT_TFPATH")
	return cmp.Or(current, former, binary)
}
