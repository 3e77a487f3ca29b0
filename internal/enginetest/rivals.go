package enginetest

import (
	"maps"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A rival is another run, whose commits reach the remote just before the next push of a command.
type rival struct {
	mu    sync.Mutex
	heads map[string]string // by branch
}

func (r *rival) add(branch, revision string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.heads == nil {
		r.heads = map[string]string{}
	}
	r.heads[branch] = revision
}

// pending returns the heads that it has yet to push.
func (r *rival) pending() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.heads)
}

// win pushes them.
func (r *rival) win(remote *gittest.Server) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for branch, revision := range r.heads {
		remote.SetBranch(branch, revision)
	}
	r.heads = nil
}

func (w *World) race(args string) {
	branch, _ := firstWord(args)
	w.racing.add(w.fullName(branch), w.Revision(branch))
	w.moveBranch(args)
}

// lock runs a Unit again, and takes back all that followed the acquisition of its lease.
func (w *World) lock(unit string) {
	environment, name, _ := strings.Cut(unit, "/")
	w.set(`project spec.effectLease {store: {branch: {ref: "gitopsctr/leases/{environment}"}}}`)
	w.push("")
	observed := w.fullName("observed/" + environment)
	before := w.Remote.Branches()
	w.succeeds("reconcile --reapply -e " + environment + " --unit " + name)
	w.Remote.SetBranch(observed, before[observed])
	for branch, head := range w.Remote.Branches() { // the default branch may name another lease branch
		if head != before[branch] && w.At(branch).Files[resource.LeaseStorePath] != "" {
			w.Remote.SetBranch(branch, w.Revision(branch+"~"))
		}
	}
}

func (w *World) unlock(unit string) {
	environment, name, _ := strings.Cut(unit, "/")
	w.succeeds("recover ended-runs --confirm-stopped -e " + environment + " --unit " + name)
}
