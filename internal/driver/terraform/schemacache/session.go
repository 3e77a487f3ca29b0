package schemacache

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// ErrRepeat reports that the result of a command must be discarded, because the cache may have affected it. The Session is off
// from then on, so the command is native when it runs again.
var ErrRepeat = errors.New("the provider schema cache cannot be used")

// errIncompatible is the cause of a repetition that every module would have with the same tool. No later Session serves that tool, or each
// Unit would plan twice.
var errIncompatible = errors.New("the tool behaves unexpectedly")

// A Session runs the reading commands of one Module, one at a time. The first plan loads the schemas, or waits for a Preloader. Earlier
// commands are native, because they would not recover that cost. A nil Session runs every command natively.
type Session struct {
	cache     *Cache
	module    Module
	admission admission
	installed []provider
	// cached are the providers of the last plan, and reduction describes their schemas in it.
	cached    []cachedProvider
	reduction reduction
}

// Open returns the Session of a module, or nil if the cache has nothing to do for it. Call it directly after init, or check
// the module's Fingerprint afterwards.
func (c *Cache) Open(ctx context.Context, m Module) *Session {
	installed := installedProviders(m)
	if len(installed) == 0 {
		return nil
	}
	a := c.admitSchemas(ctx, m)
	if a.obstacle == "" {
		return &Session{cache: c, module: m, admission: a, installed: installed}
	}
	if m.Off != nil {
		m.Off(a.obstacle)
	}
	if a.unintended && slices.ContainsFunc(installed, provider.isLarge) {
		return &Session{cache: c, module: m, admission: a} // it serves no provider, and its plan says why
	}
	return nil
}

// admitSchemas adds the conditions that only schemas have to those of admit.
func (c *Cache) admitSchemas(ctx context.Context, m Module) admission {
	a := c.admit(ctx, m)
	if a.obstacle != "" {
		return a
	}
	if _, failed := c.incompatible.Load(m.Tool.Path); failed {
		return admission{obstacle: m.Tool.Name + " behaved unexpectedly for another Unit"}
	}
	if a.untested && m.Encrypted {
		return admission{obstacle: "it is not tested with this release of " + m.Tool.Name + " and cannot check encrypted plans", unintended: true}
	}
	return a
}

// Plan runs a plan command with -detailed-exitcode that saves its plan in file. pullState is the command that prints the state.
// It returns the error of the command, or ErrRepeat.
func (s *Session) Plan(ctx context.Context, plan, pullState driver.Command, file string) error {
	if s != nil {
		if reason := s.admission.obstacle; reason != "" { // only here, because other commands lose little time
			s.cache.announceOff(reason)
		}
		s.prepare(ctx, pullState)
	}
	if !s.active() {
		return plan.Run(ctx)
	}
	diagnosis := &diagnosis{types: newTypeFinder(s.reduction.omitted)}
	plan.Log = io.MultiWriter(plan.Log, diagnosis)
	err, failure := s.run(ctx, plan)
	code, exited := driver.ExitCode(err)
	failed := err != nil && code != 2
	reportedErrors := exited && code == 1
	switch {
	case err != nil && ctx.Err() != nil:
		return err
	case failure != nil:
		return s.turnOff(failure)
	case diagnosis.hasOverrides: // init had another CLI configuration
		return s.turnOff(errors.New(hasOverrides))
	case diagnosis.mentionsProxy:
		return s.turnOff(errors.New("the plan's output mentions " + reattachVariable))
	case !failed:
		if failure := s.checkPlan(file); failure != nil {
			return s.turnOff(failure)
		}
		return err
	case reportedErrors && !s.admission.untested && diagnosis.independent():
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
	if errors.Is(cause, errIncompatible) {
		s.cache.incompatible.Store(s.module.Tool.Path, true)
		s.cache.announceOff("a check failed: " + cause.Error())
	}
	s.installed = nil
	s.cached = nil
	return fmt.Errorf("%w: %s", ErrRepeat, cause.Error())
}

func (s *Session) run(ctx context.Context, command driver.Command) (toolErr, failure error) {
	p := &proxy{command: command, omitted: s.reduction.omitted}
	return p.run(ctx, s.cached, s.cache.Dir)
}

// prepare selects the providers and types for a plan. If it cannot read the configuration or the state, it omits no type.
func (s *Session) prepare(ctx context.Context, pullState driver.Command) {
	s.cached = nil
	s.reduction = reduction{}
	pull := func(state io.Writer) error { return s.pull(ctx, pullState, state) }
	if !s.module.Encrypted && slices.ContainsFunc(s.installed, s.awaitsLargeSchema) {
		early := startPull(pull)
		defer early.wait()
		pull = early.copyTo
	}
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
	s.reduction = reduce(types, s.module, pull)
}

// checkPlan checks a saved plan. The native apply is no safeguard, because it carries out that plan.
func (s *Session) checkPlan(file string) error {
	if len(s.reduction.omitted) == 0 && !s.admission.untested {
		return nil
	}
	plan, err := zip.OpenReader(file)
	if err != nil {
		return fmt.Errorf("%w: the saved plan cannot be read: %w", errIncompatible, err)
	}
	defer func() { _ = plan.Close() }()
	lock, _ := fs.ReadFile(plan, tools.LockFile) // a missing file locks nothing
	for _, p := range s.cached {
		if !bytes.Contains(lock, []byte(strconv.Quote(p.address))) { // the apply would refuse the plan
			return fmt.Errorf("%w: the saved plan does not lock %s", errIncompatible, p.address)
		}
	}
	return s.reduction.check(&plan.Reader)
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
	mentionsProxy  bool
}

func (d *diagnosis) Write(line []byte) (int, error) {
	d.hasOverrides = d.hasOverrides || bytes.Contains(line, []byte(overridesWarning))
	d.mentionsProxy = d.mentionsProxy || bytes.Contains(line, []byte(reattachVariable))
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

// pull runs the command that prints the state. The tool calls no provider for that, but it hashes each one to which it does not reattach.
// It therefore gets a proxy for all of them, which needs no schemas.
func (s *Session) pull(ctx context.Context, command driver.Command, state io.Writer) error {
	var providers []cachedProvider
	for _, p := range s.installed {
		providers = append(providers, cachedProvider{provider: p, schema: &schema{protocol: 6}})
	}
	command.Stdout = state
	p := &proxy{command: command}
	return errors.Join(p.run(ctx, providers, s.cache.Dir))
}

// awaitsLargeSchema reports whether the plan must wait for the schema of a provider that the cache is likely to serve.
func (s *Session) awaitsLargeSchema(p provider) bool {
	return p.isLarge() && !s.cache.entry(p, s.module).loaded.Load()
}

// An earlyPull downloads the state while the schemas load. The tool's output waits in a pipe until the names of the types are known, so
// the state is never stored.
type earlyPull struct{ state *io.PipeReader }

// startPull calls pull in the background. The caller must wait for it.
func startPull(pull func(state io.Writer) error) earlyPull {
	r, w := io.Pipe()
	go func() { _ = w.CloseWithError(pull(w)) }()
	return earlyPull{state: r}
}

// copyTo writes the state to w, and returns the error of the pull.
func (p earlyPull) copyTo(w io.Writer) error {
	_, err := io.Copy(w, p.state)
	return err
}

// wait discards the rest of the state and returns when the pull has ended. It does not interrupt the tool, which may hold the lock of
// a state that it is creating.
func (p earlyPull) wait() { _ = p.copyTo(io.Discard) }
