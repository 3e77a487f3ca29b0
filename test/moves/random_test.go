package moves_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed")
	seeds     = flag.Uint64("seeds", 0, "the number of seeds; 0 is that of the level")
)

// No resource changes its ID unless a run was approved. An approval is needed only if the tool takes our block for a cycle, or after a release has
// given a former address to another resource, which every third seed does. The other seeds have a protected resource, whose moves fail the
// first plan of a rollback. A rollback to before an import always needs an approval.
func TestRandomMoves(t *testing.T) {
	count := *seeds
	if count == 0 {
		count = hosttest.Sized[uint64](t, 1, 1, 24)
	}
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := &history{estate: newEstate(t, seed), random: rand.New(rand.NewPCG(seed, 0)), reuses: seed%3 == 0,
				code: layout{"server": "a", "disk": "b[0]", "queue": "module.m.c"}, deleted: map[string]bool{}}
			if !h.reuses {
				h.code[protectedRole] = `p["k"]`
			}
			h.addUnit("dev")
			h.publish(false)
			h.code["imported"] = h.newAddress("", nil)
			h.release(false)
			for range 8 {
				switch n := h.random.IntN(10); {
				case n < 5:
					h.rollBack()
				default:
					h.release(n == 9)
				}
			}
		})
	}
}

// A history is a random series of releases and rollbacks.
type history struct {
	*estate
	random *rand.Rand
	// reuses allows a release to take the former address of another resource.
	reuses bool

	// code and blocks are those of the source branch. The first applied of its blocks have been in a plan that was applied.
	code    layout
	blocks  []moved.Move
	applied int
	// former has the addresses that resources have left, and names counts the new ones.
	former []string
	names  int
	// deleted has the roles whose resource a rollback or an approved release has deleted. The next resource with such a role is created at a
	// later address, so no plan has its moves, and it need not stay.
	deleted map[string]bool
	// deployed has the layouts of the successful releases, and live is the index of the one that runs, or -1 after a failure.
	deployed []layout
	live     int
}

// release moves some resources, perhaps removes old blocks or adds a resource, and deploys that. If it fails, its moves are made already.
func (h *history) release(fails bool) {
	if h.random.IntN(2) == 0 { // the oldest go first, so that no chain breaks
		n := h.random.IntN(h.applied + 1)
		h.blocks, h.applied = h.blocks[n:], h.applied-n
	}
	earlier := slices.Clone(h.former)
	for _, role := range slices.Sorted(maps.Keys(h.code)) {
		switch {
		case h.random.IntN(2) > 0:
		case role == protectedRole: // prevent_destroy only works while the code has its block
			h.move(role, fmt.Sprintf(`p["k%d"]`, h.releases))
		default:
			h.move(role, h.newAddress(h.code[role], earlier))
		}
	}
	if h.random.IntN(4) == 0 {
		kind := []string{"role", "imported"}[h.random.IntN(2)]
		h.code[fmt.Sprint(kind, h.releases)] = h.newAddress("", earlier)
	}
	h.publish(fails)
}

func (h *history) move(role, to string) {
	from := h.code[role]
	h.code[role] = to
	h.former = append(h.former, from)
	if implied := to == from+"[0]" && !h.isNamed(from); !implied {
		h.blocks = append(h.blocks, moved.Move{From: from, To: to})
	}
}

var keys = regexp.MustCompile(`\[.*?\]`)

// blockOf returns the name of the resource block or the module that has an address in the root module.
func blockOf(address string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(keys.ReplaceAllString(address, ""), "module."), ".")
	return name
}

// isNamed reports whether one of the moved blocks names the block of an address.
func (h *history) isNamed(address string) bool {
	return slices.ContainsFunc(h.blocks, func(b moved.Move) bool {
		return blockOf(b.From) == blockOf(address) || blockOf(b.To) == blockOf(address)
	})
}

// newAddress returns an address for a resource that is at from, or new. It may be one of the earlier addresses.
func (h *history) newAddress(from string, earlier []string) string {
	inUse := func(address string) bool {
		return h.isNamed(address) || slices.ContainsFunc(slices.Concat(slices.Collect(maps.Values(h.code)), h.former[len(earlier):]),
			func(other string) bool { return blockOf(other) == blockOf(address) })
	}
	if free := slices.DeleteFunc(slices.Clone(earlier), inUse); h.reuses && len(free) > 0 && h.random.IntN(3) > 0 {
		return free[h.random.IntN(len(free))]
	}
	if unkeyed := from != "" && !strings.HasSuffix(from, "]"); unkeyed && h.random.IntN(3) == 0 {
		return from + []string{"[0]", `["k"]`}[h.random.IntN(2)]
	}
	h.names++
	forms := []string{"rN", "rN", "rN[0]", `rN["x y"]`, "module.mN.r", "module.mN[0].r", `module.mN["k"].r[0]`}
	return strings.ReplaceAll(forms[h.random.IntN(len(forms))], "N", fmt.Sprint(h.names))
}

const failing = `resource "terraform_data" "failing" {
  triggers_replace = "failing"
  provisioner "local-exec" { command = "exit 1" }
}`

func (h *history) publish(fails bool) {
	h.T.Logf("release %v with the blocks %v; fails: %t", h.code, h.blocks, fails)
	want := 0
	if fails {
		h.write(h.code, h.blocks, failing)
		want = 1
	} else {
		h.write(h.code, h.blocks)
	}
	h.Do("push")
	h.run("converge -e dev --yes --lift-hold", want, h.code)
	h.applied, h.live = len(h.blocks), -1
	if !fails {
		h.live = len(h.deployed)
		h.deployed = append(h.deployed, maps.Clone(h.code))
		h.Do(fmt.Sprintf("mark release%d desired/dev", h.live))
	}
}

// rollBack restores any other release, also a newer one.
func (h *history) rollBack() {
	target := h.random.IntN(len(h.deployed))
	if target == h.live {
		target = (target + 1) % len(h.deployed)
	}
	h.T.Logf("roll back to %v", h.deployed[target])
	h.run("rollback -e dev --reason test --converge --yes --to "+h.Revision(fmt.Sprint("release", target)), 0, h.deployed[target])
	h.live = target
	for role := range h.code {
		h.deleted[role] = h.deleted[role] || h.deployed[target][role] == ""
	}
}

var approvalCode = regexp.MustCompile(`app:[0-9a-f]{16}`)

// run runs a command, approves it if it is blocked, and asserts its result.
func (h *history) run(command string, wantExit int, want layout) {
	var before map[string]object
	if len(h.deployed) > 0 {
		before = h.objects("dev/app")
	}
	exit := h.Command(strings.Fields(command)...)
	mayBlock := h.reuses || strings.Contains(h.Output(), "because the tool refuses that (Cyclic dependency")
	code, mayLoseImport := approvalCode.FindString(h.Output()), false
	for role := range before {
		if !isImported(role) || !strings.HasPrefix(command, "rollback") {
			continue
		}
		if want[role] == "" && code == "" {
			h.T.Fatalf("the rollback has destroyed %s without an approval:\n%s", role, h.Output())
		}
		mayLoseImport = mayLoseImport || want[role] == "" || h.deleted[role]
	}
	if code != "" && (mayBlock || mayLoseImport) {
		h.T.Log("approved")
		if !maps.Equal(before, h.objects("dev/app")) {
			h.T.Fatalf("the blocked run has changed the state:\n%s", h.Output())
		}
		exit = h.Command("converge", "-e", "dev", "--yes", "--authored=false", "--approve", code)
		for role, now := range h.objects("dev/app") {
			if was := before[role]; was.id != "" && was.id != now.id {
				h.deleted[role] = h.deleted[role] || strings.HasPrefix(command, "converge")
			}
		}
		if mayBlock {
			before = nil
		}
	}
	if exit != wantExit {
		h.T.Fatalf("%s: want the exit code %d, got %d:\n%s", command, wantExit, exit, h.Output())
	}
	maps.DeleteFunc(before, func(role string, _ object) bool { return h.deleted[role] })
	h.expect("dev/app", want, before)
}
