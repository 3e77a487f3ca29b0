package history

import (
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A History reads the past of an environment. It fetches earlier commits only if the present state does not answer a question, and is
// not safe for concurrent use.
type History struct {
	store    *gitstate.Store
	state    *observed.State
	cache    *observed.Cache
	graph    *selection.Graph                   // see Graph
	commits  map[string][]*gitstate.Snapshot    // by the head of their branch
	versions map[string][]Version               // by Unit
	promoted map[string]*promotionrecord.Record // by blob ID
}

// New returns the history that ends in a state. The documents of earlier states are decoded through cache.
func New(store *gitstate.Store, state *observed.State, cache *observed.Cache) *History {
	return &History{store: store, state: state, cache: cache, commits: map[string][]*gitstate.Snapshot{}, versions: map[string][]Version{},
		promoted: map[string]*promotionrecord.Record{}}
}

// Graph returns the dependencies of the present state.
func (h *History) Graph() *selection.Graph {
	if h.graph == nil {
		h.graph = selection.OfState(h.state)
	}
	return h.graph
}

// load returns the state of a desired commit with the Receipts of an observed commit.
func (h *History) load(documents observed.Plane, receipts *gitstate.Snapshot) (*observed.State, error) {
	return observed.Load(documents, observed.PlaneOf(h.state.Observed.Ref, receipts), h.cache)
}
