package tgrun

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
)

// A Config is a unit's configuration as Terragrunt evaluates it. It may hold secrets.
type Config struct {
	unit *Unit
	root *document.Node
	// partial is set if an expression lacks an attribute. Unlike other commands, render only prints that error.
	partial bool
}

// Render evaluates the configuration, which reads the outputs of the dependencies. It runs no hook of the unit. If the stored outputs cause
// an error, for example because they lack a new key, it uses the planned ones.
func (u *Unit) Render(ctx context.Context, planned Planned) (Config, error) {
	c, err := u.renderStoredOrPlanned(ctx, planned)
	if err != nil || !u.options.Reads.SortReads() {
		return c, err
	}
	// The copy of a dependency's source has hidden the files that the evaluation reads, for example in run_cmd. Terragrunt makes that copy
	// only once, so a second evaluation shows them.
	defer u.options.Reads.SortReads()
	return u.renderStoredOrPlanned(ctx, planned)
}

func (u *Unit) renderStoredOrPlanned(ctx context.Context, planned Planned) (Config, error) {
	c, err := u.render(ctx, nil)
	// A failed rendering may end before it has read all dependencies, so a later one can find more of them.
	for tried := 0; err != nil && len(planned) > 0 && len(u.stored.owners()) > tried; {
		tried = len(u.stored.owners())
		u.expect(nil, "", planned)
		c, err = u.render(ctx, u.answers)
	}
	return c, err
}

func (u *Unit) render(ctx context.Context, replaced answers) (Config, error) {
	file := filepath.Join(u.scratch, "rendered.json") // run_cmd shares standard output
	var log bytes.Buffer
	command := driver.Command{Name: "terragrunt render", Args: u.options.Program.render(file), Log: &log, ReadOnly: true}
	if err := u.invoke(ctx, command, func(call relay.Call) relay.Reply { return u.answerOther(ctx, call, replaced) }); err != nil {
		return Config{}, err
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return Config{}, &driver.Error{Op: command.Name, Detail: u.options.Program.Path + " wrote no configuration", Err: err}
	}
	root, err := document.DecodeLenient("rendered.json", data)
	if err != nil { // not wrapped: it may quote a secret
		return Config{}, &driver.Error{Op: command.Name, Detail: "the rendered configuration is not valid JSON"}
	}
	return Config{unit: u, root: root, partial: strings.Contains(log.String(), "Error: Unsupported attribute")}, os.Remove(file)
}

// Binary returns terraform_binary, or "".
func (c Config) Binary() string { return c.root.Get("terraform_binary").Str() }

// HasBeforeHook reports whether a hook runs before a command.
func (c Config) HasBeforeHook(command string) bool { return c.hasHook("before_hook", command) }

// HasAfterHook reports whether a hook runs after a command.
func (c Config) HasAfterHook(command string) bool { return c.hasHook("after_hook", command) }

// HasHooks reports whether the configuration has a hook for any command.
func (c Config) HasHooks() bool {
	return slices.ContainsFunc([]string{"before_hook", "after_hook", "error_hook"}, func(kind string) bool {
		return len(c.root.Path("terraform", kind).Fields()) > 0
	})
}

// hasHook reports whether a block of a kind, such as before_hook, applies to a command.
func (c Config) hasHook(kind, command string) bool {
	return slices.ContainsFunc(c.root.Path("terraform", kind).Fields(), func(hook document.Field) bool {
		return slices.Contains(hook.Value.Get("commands").Strs(), command)
	})
}

// HasPlanSettings reports whether a hook or an extra_arguments block applies to plan but not to apply.
func (c Config) HasPlanSettings() bool {
	for _, kind := range []string{"extra_arguments", "before_hook", "after_hook", "error_hook"} {
		for _, block := range c.root.Path("terraform", kind).Fields() {
			if commands := block.Value.Get("commands").Strs(); slices.Contains(commands, "plan") && !slices.Contains(commands, "apply") {
				return true
			}
		}
	}
	return false
}

// A dependency is an enabled dependency block.
type dependency struct {
	dir   string
	block *document.Node
}

// dependencies returns the enabled blocks. Terragrunt renders a block with an expansion as it was written, so its directories are not
// known. It counts as a block for each dependency whose outputs Terragrunt has asked for, and that no other block names.
func (c Config) dependencies() (enabled []dependency) {
	var expanded []*document.Node
	for _, f := range c.root.Get("dependency").Fields() {
		d := dependency{c.unitAt(f.Value.Get("config_path").Str()), f.Value}
		switch {
		case isFalse(f.Value.Get("enabled")):
		case f.Value.Get("expansion").IsNull() || d.skipsOutputs():
			enabled = append(enabled, d)
		default:
			expanded = append(expanded, f.Value)
		}
	}
	unnamed := slices.DeleteFunc(c.unit.stored.asked(), func(owner string) bool {
		return slices.ContainsFunc(enabled, func(d dependency) bool { return d.reads(owner) })
	})
	for _, block := range expanded {
		for _, owner := range unnamed {
			enabled = append(enabled, dependency{owner, block})
		}
	}
	return enabled
}

func (c Config) isDisabled(dir string) bool {
	return slices.ContainsFunc(c.root.Get("dependency").Fields(), func(f document.Field) bool {
		return isFalse(f.Value.Get("enabled")) && c.unitAt(f.Value.Get("config_path").Str()) == dir
	})
}

// unitAt returns the directory of a config_path, which may name a file.
func (c Config) unitAt(path string) string {
	path = platform.Absolute(c.unit.dir, path)
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		path = filepath.Dir(path)
	}
	return platform.RealPath(path)
}

// effective returns the configuration without its dependency and locals blocks. A value in those matters only if another part of the
// configuration uses it.
func (c Config) effective() *document.Node { return c.root.Without("dependency").Without("locals") }

// mocks returns the mock outputs that a command may use, or nil.
func (d dependency) mocks(command string) *document.Node {
	if allowed := d.block.Get("mock_outputs_allowed_terraform_commands").Strs(); len(allowed) > 0 && !slices.Contains(allowed, command) {
		return nil
	}
	return d.block.Get("mock_outputs")
}

// A mergeStrategy says how mock outputs complete the outputs of a deployed dependency.
type mergeStrategy string

const (
	noMerge      mergeStrategy = "no_merge"
	shallowMerge mergeStrategy = "shallow"
	deepMerge    mergeStrategy = "deep_map_only"
)

func (d dependency) strategy() mergeStrategy {
	if name := d.block.Get("mock_outputs_merge_strategy_with_state").Str(); name != "" {
		return mergeStrategy(name)
	}
	if isTrue(d.block.Get("mock_outputs_merge_with_state")) {
		return shallowMerge
	}
	return noMerge
}

// reads reports whether owner, a result of Unit.owner, identifies the dependency, or one of its units if it is a stack.
func (d dependency) reads(owner string) bool {
	return belongsTo(owner, d.dir) || (strings.HasPrefix(owner, d.dir+string(filepath.Separator)) && !tgconfig.IsUnit(os.DirFS(d.dir), "."))
}

// skipsOutputs reads the setting under its rendered name, and under the written one, which a block with an expansion keeps.
func (d dependency) skipsOutputs() bool {
	return isTrue(d.block.Get("skip")) || isTrue(d.block.Get("skip_outputs"))
}

func isTrue(n *document.Node) bool  { return n != nil && n.Kind == document.Bool && n.Bool }
func isFalse(n *document.Node) bool { return n != nil && n.Kind == document.Bool && !n.Bool }
