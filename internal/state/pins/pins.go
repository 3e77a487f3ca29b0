// Package pins keeps the source commits of desired Stacks reachable on the remote after their branches are deleted or rewritten. It uses
// three kinds of branches:
//   - A pin points at a source commit, so that Git does not collect it.
//   - An owner ref records that one commit of a desired or candidate branch needs a pin. A pin that nothing needs can be deleted.
//   - A lock moves with every publication, and can retain the commits by itself; see lock.go.
//
// Pins and owner refs are the Python implementation's format, and every request to the server lists them all. So an environment that
// only gitopsctr can read has just the lock. That lock also retains the sources of direct Units and of recent releases; see ledger.go.
//
// The required pins follow from a desired tree alone, and are created in the atomic push that publishes the tree. Unneeded refs are
// removed afterwards by comparing all refs with the desired head, so the next run finishes the cleanup of a killed one.
package pins

import (
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// The branch prefixes that this package owns.
const (
	// Pins is the prefix of the pins themselves: one branch for each Pin, at its commit.
	Pins = "gitopsctr/pins/"
	// Owners is the prefix of owner refs, which record that a commit of a desired or candidate branch needs a pin.
	Owners = "gitopsctr/owners/"
	// Locks is the prefix of locks. A lock moves with each publication that has pins, so that a cleanup detects the publication.
	Locks  = "gitopsctr/locks/"
	claims = Pins + "claims/"
)

// A Pin is a source commit that must stay reachable.
type Pin struct {
	// Name is stack-templates/ENVIRONMENT/TEMPLATE/UID[/stacks/STACK/UID]/COMMIT.
	Name string
	// Revision is the full commit id.
	Revision string
}

// Required returns the pins that a desired tree needs, sorted by name: the source commits of each StackTemplate and of
// each Stack's declared and active Units.
func Required(environment string, state *observed.State) ([]Pin, error) {
	roots, err := state.Roots.All()
	if err != nil {
		return nil, err
	}
	needed := map[string]Pin{}
	need := func(revision string, parts ...string) {
		if revision != "" {
			name := strings.Join(append(append([]string{"stack-templates", environment}, parts...), revision), "/")
			needed[name] = Pin{name, revision}
		}
	}
	for _, root := range roots {
		if root.Kind == "StackTemplate" {
			need(root.SourceRevision(), root.Metadata.Name, root.Metadata.UID)
			continue
		}
		stackPath := []string{root.TemplateName(), root.TemplateUID(), "stacks",
			root.Metadata.Name, root.Metadata.UID}
		var revisions []string // usually one for all Units
		for _, f := range root.ProjectedUnits().Fields() {
			revisions = append(revisions, f.Value.Path("spec", "source", "revision").Str())
		}
		for _, f := range root.Bindings() {
			if u := state.Unit(root.Metadata.Name + "/" + f.Key); u != nil {
				revisions = append(revisions, u.SourceRevision())
			}
		}
		slices.Sort(revisions)
		for _, revision := range slices.Compact(revisions) {
			need(revision, stackPath...)
		}
	}
	return slices.SortedFunc(maps.Values(needed), func(a, b Pin) int { return strings.Compare(a.Name, b.Name) }), nil
}

// inEnvironment reports whether the named pin belongs to the environment.
func inEnvironment(environment, name string) bool {
	return strings.HasPrefix(name, "stack-templates/"+environment+"/")
}

// Trace returns a branch which shows that an environment has had a publication, or "". It is the lock of the desired branch, or else a pin.
// refs are the remote's branches.
func Trace(refs map[string]string, environment, desired string) string {
	if refs[LockRef(desired)] != "" {
		return LockRef(desired)
	}
	for _, ref := range slices.Sorted(maps.Keys(refs)) {
		if name, isPin := strings.CutPrefix(ref, Pins); isPin && inEnvironment(environment, name) {
			return ref
		}
	}
	return ""
}

// An owner is a parsed owner ref. It records that the commit revision of a branch needs the named pin.
type owner struct{ branch, revision, pin string }

func ownerRef(branch, revision, pin string) string {
	return Owners + escape(branch) + "/" + revision + "/" + pin
}

// parseOwner parses an owner ref, and returns false for any other branch.
func parseOwner(ref string) (owner, bool) {
	rest, ok := strings.CutPrefix(ref, Owners)
	parts := strings.SplitN(rest, "/", 3)
	if !ok || len(parts) != 3 {
		return owner{}, false
	}
	branch, err := url.PathUnescape(parts[0])
	return owner{branch, parts[1], parts[2]}, err == nil && escape(branch) == parts[0]
}

var claimName = regexp.MustCompile(`^([0-9]{20})-[0-9a-f]{16}-[0-9a-f]{12}/(.+)$`)

// claimLife is how long a claim is valid: the time that a publication may take, plus a margin for clock skew.
const claimLife = (3600 + 900) * time.Second

// parseClaim parses a claim: a ref by which the Python implementation reserves a pin until the returned time.
func parseClaim(ref string) (pin string, until time.Time, ok bool) {
	rest, ok := strings.CutPrefix(ref, claims)
	found := claimName.FindStringSubmatch(rest)
	if !ok || found == nil {
		return "", time.Time{}, false
	}
	seconds, err := strconv.ParseInt(found[1], 10, 64)
	return found[2], time.Unix(seconds, 0).Add(claimLife), err == nil
}

// escape turns a branch name into one component of a ref. It percent-encodes everything but letters, digits and _.-~.
func escape(branch string) string { return strings.ReplaceAll(url.QueryEscape(branch), "+", "%20") }
