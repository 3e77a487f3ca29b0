package schemacache

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// ErrRepeat reports that the result of a command must be discarded, because the cache may have affected it. The Session is off
// from then on, so the command is native when it runs again.
var ErrRepeat = errors.New("the provider schema cache cannot be used")

// A Session runs the reading commands of one Module, one at a time. The first plan loads the schemas. Earlier commands are native,
// because they would not recover that cost. A nil Session runs every command natively.
type Session struct {
	cache     *Cache
	module    Module
	installed []provider
	// cached are the providers of the last plan, and omitted the types that their schemas lacked in it.
	cached  []cachedProvider
	omitted typeSet
}

// Open returns the Session of a module, or nil if the cache must leave it alone. Call it directly after init, or check
// the module's Fingerprint afterwards.
func (c *Cache) Open(ctx context.Context, m Module) *Session {
	installed := installedProviders(m)
	if len(installed) == 0 {
		return nil
	}
	if reason := c.obstacle(ctx, m); reason != "" {
		if m.Off != nil {
			m.Off(reason)
		}
		return nil
	}
	return &Session{cache: c, module: m, installed: installed}
}

// obstacle returns the reason why a module cannot use the cache, or "".
func (c *Cache) obstacle(ctx context.Context, m Module) string {
	switch {
	case c == nil:
		return "GITOPSCTR_SCHEMA_CACHE is false"
	case !available:
		return "it needs Linux"
	}
	if reason := m.customization(); reason != "" {
		return reason
	}
	version, err := m.Version(ctx)
	switch {
	case err != nil:
		return "the version of " + m.Tool.Name + " is unknown"
	case !c.AnyVersion && !Supports(m.Tool.Product, version):
		return "it is not tested with " + m.Tool.Name + " " + version
	}
	return ""
}

// Plan runs a plan command with -detailed-exitcode that saves its plan in file. pullState is the command that prints the state.
// It returns the error of the command, or ErrRepeat.
func (s *Session) Plan(ctx context.Context, plan, pullState driver.Command, file string) error {
	if s != nil {
		s.prepare(ctx, pullState)
	}
	if !s.active() {
		return plan.Run(ctx)
	}
	diagnosis := &diagnosis{types: newTypeFinder(s.omitted)}
	plan.Log = io.MultiWriter(plan.Log, diagnosis)
	err, failure := s.run(ctx, plan)
	code, exited := driver.ExitCode(err)
	failed := err != nil && code != 2
	switch {
	case err != nil && ctx.Err() != nil:
		return err
	case failure != nil:
		return s.turnOff(failure)
	case diagnosis.hasOverrides: // init had another CLI configuration
		return s.turnOff(errors.New("the CLI configuration has dev_overrides"))
	case !failed:
		if failure := s.checkPlan(file); failure != nil {
			return s.turnOff(failure)
		}
		return err
	case exited && code == 1 && diagnosis.independent():
		return err
	}
	return s.turnOff(errors.New("the plan's error may depend on it"))
}

// Read runs show or output. It returns ErrRepeat for any failure with the cache, unless the command was cancelled.
func (s *Session) Read(ctx context.Context, command driver.Command) error {
	if !s.active() {
		return command.Run(ctx)
	}
	err, failure := s.run(ctx, command)
	switch {
	case err != nil && ctx.Err() != nil:
		return err
	case failure != nil:
		return s.turnOff(failure)
	case err != nil:
		return s.turnOff(errors.New(command.Name + " failed"))
	}
	return nil
}

func (s *Session) active() bool { return s != nil && len(s.cached) > 0 }

func (s *Session) turnOff(cause error) error {
	s.installed = nil
	s.cached = nil
	return fmt.Errorf("%w: %s", ErrRepeat, cause.Error())
}

func (s *Session) run(ctx context.Context, command driver.Command) (toolErr, failure error) {
	p := &proxy{command: command, omitted: s.omitted}
	return p.run(ctx, s.cached, s.cache.Dir)
}

// prepare selects the providers and types for a plan. If it cannot read the configuration or the state, it omits no type.
func (s *Session) prepare(ctx context.Context, pullState driver.Command) {
	s.cached = nil
	s.omitted = nil
	types := typeSet{}
	for _, p := range s.installed {
		schema := s.cache.schemaOf(ctx, p, s.module)
		if schema == nil {
			continue
		}
		s.cached = append(s.cached, cachedProvider{provider: p, schema: schema})
		for _, f := range schema.fields {
			types[f.typeName] = true
		}
	}
	delete(types, "")
	if !s.active() || s.module.Encrypted {
		return
	}
	used := newTypeFinder(types)
	if s.module.eachSource(used.scanSource) != nil {
		return
	}
	pullState.Stdout = used
	if errors.Join(s.run(ctx, pullState)) != nil { // through the proxy, so that the tool does not hash the providers
		return
	}
	maps.DeleteFunc(types, func(name string, _ bool) bool { return used.found[name] })
	s.omitted = types
}

// checkPlan makes sure that a saved plan had the schema of every type in its own configuration and state. The state was pulled
// without its lock and may have changed since. The tool does not always fail then: it skips resources outside -target.
func (s *Session) checkPlan(file string) error {
	if len(s.omitted) == 0 {
		return nil
	}
	missing := newTypeFinder(s.omitted)
	if err := missing.scanPlan(file); err != nil {
		return fmt.Errorf("the saved plan cannot be checked: %w", err)
	}
	if len(missing.found) > 0 {
		return errors.New("the plan lacked the schema of " + strings.Join(slices.Sorted(maps.Keys(missing.found)), ", "))
	}
	return nil
}

// schemaError matches the errors about providers and their schemas. Those about an unknown type suggest a name from the schema.
var schemaError = regexp.MustCompile(`(?i)^Error: (invalid (resource type|data source)|.*(plugin|schema|instantiate))`)

// A diagnosis reads the output of a plan, in whole lines, to find out whether its result may depend on the cache.
type diagnosis struct {
	// types finds omitted types in the errors. Warnings come before them, and often recommend other types.
	types          *typeFinder
	hasErrors      bool
	hasSchemaError bool
	hasOverrides   bool
}

func (d *diagnosis) Write(line []byte) (int, error) {
	d.hasOverrides = d.hasOverrides || bytes.Contains(line, []byte(overridesWarning))
	d.hasErrors = d.hasErrors || bytes.HasPrefix(line, []byte("Error: "))
	if !d.hasErrors {
		return len(line), nil
	}
	d.hasSchemaError = d.hasSchemaError || schemaError.Match(line)
	return d.types.Write(line)
}

// independent reports whether the plan printed errors that a native plan would print too.
func (d *diagnosis) independent() bool {
	return d.hasErrors && !d.hasSchemaError && len(d.types.found) == 0
}
