// Package secrets keeps the secrets of Units out of logs and commits.
//
// Every tool inherits the job's variables, and values travel from Unit to Unit. A secret that one Unit declares is therefore a
// secret of the whole run.
package secrets

import (
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Guard knows the secrets of one run. It is safe for concurrent use.
type Guard struct {
	job     []string
	mask    *driver.Masker
	drivers driver.Registry
	store   *gitstate.Store

	mu sync.Mutex
	// values holds the declared secrets by the name of their source.
	values map[string]string
	// receipts are the Receipts whose secrets are redacted.
	receipts map[string]bool
	// branches are the desired branches whose Units have been declared.
	branches sync.Map
}

// NewGuard returns a Guard that reads secrets from the job's environment and adds them to mask.
func NewGuard(job []string, mask *driver.Masker, drivers driver.Registry, store *gitstate.Store) *Guard {
	return &Guard{job: job, mask: mask, drivers: drivers, store: store, receipts: map[string]bool{}, values: map[string]string{}}
}

// Declare adds the secrets that an authored or desired spec names, as far as the job has them.
func (g *Guard) Declare(spec *document.Node) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, v := range resource.SettingsOf(spec).SecretEnv {
		if value, _ := driver.Lookup(g.job, v.Value); value != g.values[v.Value] {
			g.values[v.Value] = value
			g.mask.Add(value)
		}
	}
}

// DeclareDesired declares all Units of an environment when it is first read.
func (g *Guard) DeclareDesired(state *observed.State) {
	if _, done := g.branches.Load(state.Desired.Ref); done {
		return
	}
	for _, name := range state.Names() {
		g.Declare(state.Unit(name).Spec)
	}
	g.branches.Store(state.Desired.Ref, true)
}
