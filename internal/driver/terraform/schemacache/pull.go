package schemacache

import (
	"context"
	"errors"
	"io"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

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
