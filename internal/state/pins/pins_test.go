package pins

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

func commit(n int) string { return fmt.Sprintf("%040x", n) }

// A branch's name in a ref is escaped as docs/spec/git.md says, and is read back.
func TestEscape(t *testing.T) {
	t.Parallel()
	for branch, want := range map[string]string{
		"gitopsctr/desired/lab": "gitopsctr%2Fdesired%2Flab", "a-b_c.d~e": "a-b_c.d~e", "ü%": "%C3%BC%25",
	} {
		if got := escape(branch); got != want {
			t.Errorf("%s: want %s, got %s", branch, want, got)
		}
		ref := ownerRef(branch, commit(1), "stack-templates/lab/t/u/"+commit(2))
		o, ok := parseOwner(ref)
		if want := (owner{branch, commit(1), "stack-templates/lab/t/u/" + commit(2)}); !ok || o != want {
			t.Errorf("%s: want %v, got %v, %t", ref, want, o, ok)
		}
	}
	for _, ref := range []string{"gitopsctr/owners/a%2fb/c/d", "gitopsctr/owners/a/b", "gitopsctr/owners/%zz/b/c", "other/owners/a/b/c"} {
		if o, ok := parseOwner(ref); ok {
			t.Errorf("%s is read as %v", ref, o)
		}
	}
}

func TestClaims(t *testing.T) {
	t.Parallel()
	pin, until, ok := parseClaim("gitopsctr/pins/claims/00000000001700000000-0123456789abcdef-0123456789ab/stack-templates/lab/t/u/c")
	if want := time.Unix(1700004500, 0); !ok || pin != "stack-templates/lab/t/u/c" || !until.Equal(want) {
		t.Errorf("got %q, %s, %t; want it until %s", pin, until, ok, want)
	}
	for _, ref := range []string{"gitopsctr/pins/claims/1-0123456789abcdef-0123456789ab/x", "gitopsctr/pins/stack-templates/lab/t/u/c"} {
		if _, _, ok := parseClaim(ref); ok {
			t.Errorf("%s is read as a claim", ref)
		}
	}
}

// Whatever refs there are: nothing is removed that the accepted tree needs, that a candidate needs which may be merged, that a
// claim holds, or that is not the environment's; and what is left is all needed.
func TestSuperfluousIsExactlyWhatNothingNeeds(t *testing.T) {
	t.Parallel()
	const desired = "gitopsctr/desired/lab"
	now := time.Unix(1_700_000_000, 0)
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 7))
		pin := func() Pin {
			revision := commit(r.IntN(4))
			if r.IntN(2) == 0 {
				return Pin{"stack-templates/lab/t/u/" + revision, revision}
			}
			return Pin{fmt.Sprintf("stack-templates/lab/t/u/stacks/s%d/v/%s", r.IntN(2), revision), revision}
		}
		head := commit(100)
		foreign := map[string]string{
			"main": commit(1), "gitopsctr/pins/stack-templates/other/t/u/" + commit(1): commit(1),
			"gitopsctr/pins/other": commit(3), ownerRef("gitopsctr/desired/other", commit(7), "stack-templates/other/t/u/"+commit(1)): commit(1),
		}
		refs := maps.Clone(foreign)
		refs[desired] = head
		for i := range 3 {
			refs[fmt.Sprintf("candidate/%d", i)] = commit(200 + i)
		}
		alive := map[string]bool{commit(200): r.IntN(2) == 0, commit(201): true}
		isAlive := func(o owner) (bool, error) { return refs[o.branch] == o.revision && alive[o.revision], nil }
		var required []Pin
		for range r.IntN(4) {
			p := pin()
			required = append(required, p)
			refs[Pins+p.Name], refs[ownerRef(desired, head, p.Name)] = p.Revision, p.Revision
		}
		held := map[string]bool{}
		for range r.IntN(12) {
			p := pin()
			refs[Pins+p.Name] = p.Revision
			switch r.IntN(4) {
			case 0: // a former head's
				refs[ownerRef(desired, commit(90+r.IntN(3)), p.Name)] = p.Revision
			case 1: // a candidate's
				n := r.IntN(3)
				refs[ownerRef(fmt.Sprintf("candidate/%d", n), commit(200+n), p.Name)] = p.Revision
				held[p.Name] = held[p.Name] || alive[commit(200+n)]
			case 2: // a claim
				age := time.Duration(r.IntN(7000)) * time.Second
				refs[fmt.Sprintf("%s%020d-0123456789abcdef-0123456789ab/%s", claims, now.Add(-age).Unix(), p.Name)] = p.Revision
				held[p.Name] = held[p.Name] || age < claimLife
			}
		}
		doomed, err := superfluous("lab", desired, refs, required, now, isAlive)
		if err != nil {
			t.Fatal(err)
		}
		needed := maps.Clone(held)
		for _, p := range required {
			needed[p.Name] = true
			if slices.Contains(doomed, ownerRef(desired, head, p.Name)) {
				t.Errorf("seed %d: the head's owner of %s is removed", seed, p.Name)
			}
		}
		for _, ref := range doomed {
			if foreign[ref] != "" || ref == desired || strings.HasPrefix(ref, "candidate/") {
				t.Errorf("seed %d: %s is removed", seed, ref)
			}
			delete(refs, ref)
		}
		for name := range needed {
			if needed[name] && refs[Pins+name] == "" {
				t.Errorf("seed %d: the pin %s is removed, which is needed", seed, name)
			}
		}
		for ref := range refs {
			if name, ok := strings.CutPrefix(ref, Pins); ok && inEnvironment("lab", name) && !needed[name] {
				t.Errorf("seed %d: the pin %s stays, which nothing needs", seed, name)
			}
			if o, ok := parseOwner(ref); ok && inEnvironment("lab", o.pin) && !needed[o.pin] {
				t.Errorf("seed %d: the owner %s stays", seed, ref)
			}
		}
		if again, err := superfluous("lab", desired, refs, required, now, isAlive); err != nil || len(again) > 0 {
			t.Errorf("seed %d: the second time %v, %v", seed, again, err)
		}
	}
}
