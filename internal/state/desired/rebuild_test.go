package desired

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"
	"weak"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Differences implements observed.DiffableTree.
func (c commit) Differences(before observed.Tree) ([]gitstate.Difference, bool) {
	old, ok := before.(commit)
	if !ok {
		return nil, false
	}
	all := maps.Clone(old.plane)
	if all == nil {
		all = plane{}
	}
	maps.Copy(all, c.plane)
	var out []gitstate.Difference
	for path := range all {
		d := gitstate.Difference{Path: path, Mode: 0o644}
		if text, ok := old.plane[path]; ok {
			d.Before = document.BlobID([]byte(text))
		}
		if text, ok := c.plane[path]; ok {
			d.After = document.BlobID([]byte(text))
		}
		if d.Before != d.After {
			out = append(out, d)
		}
	}
	return out, true
}

// A life simulates a run: candidates are published or discarded, Receipts arrive, and other runs write the branch.
type life struct {
	t      *testing.T
	random *rand.Rand
	setting
	names []string
	dry   bool
	seen  map[string]string // what plans predict, by Unit
	state *observed.State
}

func (l *life) happen() {
	name := l.names[l.random.IntN(len(l.names))]
	path := "units/" + name + ".yaml"
	switch l.random.IntN(14) {
	case 0, 1, 2, 3, 4, 5: // a driver ends
		if l.desired[path] != "" && !strings.Contains(l.desired[path], "deletion:") {
			l.observed[path] = receipt(l.t, l.desired, name, fmt.Sprintf(`{"applied":{"sourceRevision":"1"},"outputs":{"host":"h%d"}}`, l.random.IntN(3)))
		}
	case 6: // evidence goes
		delete(l.observed, path)
	case 7: // another writer removes a Unit
		if l.random.IntN(4) == 0 {
			delete(l.desired, path)
		}
	case 8: // or marks it, and it is finalized
		if u, err := resource.DecodeUnit(path, []byte(l.desired[path])); err == nil && l.random.IntN(4) == 0 {
			grave := records.Tombstone{GVK: u.GVK(), Name: name, QualifiedName: name, UID: u.Metadata.UID, DeletionGeneration: 1}
			data, err := grave.Encode()
			check(l.t, err)
			delete(l.desired, path)
			l.desired[grave.Path()] = string(data)
		}
	case 9: // or writes one that is not among the documents
		other := fmt.Sprint("other", l.random.IntN(3))
		text := l.desired["units/"+l.names[0]+".yaml"]
		if text != "" {
			l.desired["units/"+other+".yaml"] = replaceAll(text, "name: "+l.names[0]+"\n", "name: "+other+"\n", "size: ", fmt.Sprint("size: ", l.random.IntN(9)))
		}
	case 10:
		delete(l.desired, fmt.Sprint("units/other", l.random.IntN(3), ".yaml"))
	case 11: // or a file of its own
		l.desired["README.md"] = fmt.Sprint(l.random.IntN(3))
	case 12: // an opaque root comes and goes
		l.desired[resource.CleanupPath+"/"+name+".yaml"] = "x: 1\n"
		if l.random.IntN(3) > 0 {
			delete(l.desired, resource.CleanupPath+"/"+name+".yaml")
		}
	case 13:
		if l.dry {
			l.seen[name] = fmt.Sprintf(`{"outputs":{"host":"t%d"}}`, l.random.IntN(2))
		}
	}
}

func (l *life) next() {
	d := observed.Plane{Ref: "gitopsctr/desired/dev", Revision: strings.Repeat("d", 40), Tree: maps.Clone(l.desired).commit()}
	o := observed.Plane{Ref: "gitopsctr/observed/dev", Revision: strings.Repeat("0", 40), Tree: maps.Clone(l.observed).commit()}
	var err error
	if l.state == nil {
		l.state, err = observed.Load(d, o, nil)
	} else {
		l.state, err = observed.Next(l.state, d, o)
	}
	check(l.t, err)
}

// said is everything that a candidate says.
func said(c *Candidate) any {
	type unit struct{ Blob string }
	units := map[string]unit{}
	for name, u := range c.units {
		units[name] = unit{u.blob}
	}
	decisions := make([]string, len(c.Decisions))
	for i, d := range c.Decisions {
		decisions[i] = fmt.Sprintln(d.Unit, d.Disposition, d.Reason, d.Causes, d.Changed, d.Fallbacks)
		for _, w := range d.Waits {
			decisions[i] += fmt.Sprint(w, " ", w.Hint, "; ")
		}
	}
	edits := map[string]string{}
	for _, e := range c.Edits() {
		edits[e.Path] = fmt.Sprint(e.Delete, e.Blob, string(e.Content))
	}
	blobs := map[string]string{}
	for path, f := range c.Files {
		blobs[path] = f.Blob
	}
	return []any{units, decisions, edits, blobs, map[string]string(c.Blocks)}
}

// A build that resumes the previous one equals a first build, including its errors.
func TestRebuildIsAsBuild(t *testing.T) {
	t.Parallel()
	for seed := range uint64(24) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 7))
			l := &life{t: t, random: random, dry: seed%4 == 3, seen: map[string]string{},
				setting: setting{source: plane{}, authored: plane{}, desired: plane{}, observed: plane{}, dry: seed%4 == 3}}
			for i := range 14 {
				name := fmt.Sprintf("u%02d", i)
				variables := "size: 1"
				for r := range random.IntN(3) {
					producer, pointer := random.IntN(16), "/outputs/host" // some are not there
					if producer >= i && seed%6 != 5 {                     // else there may be cycles
						continue
					}
					variables += fmt.Sprintf("\nv%d: {fromReceipt: {unit: u%02d, pointer: %s}}", r, producer, pointer)
				}
				if i > 0 && random.IntN(6) == 0 {
					variables += fmt.Sprintf("\nf: {fromReceipt: {unit: u%02d, pointer: /outputs/host, dryFallback: {fromReceipt: {unit: other%d, pointer: /outputs/host, dryFallback: x}}}}", i-1, random.IntN(3))
				}
				l.source[name+"/main.tf"], l.authored[name+".yaml"] = name, terraformUnit(name, variables)+"    observeOutputs: [host]\n"
				l.names = append(l.names, name)
			}
			if seed%4 == 1 {
				l.partition = "p"
			}
			in := l.input(t)
			in.FinishesDeletions = seed%3 == 0
			if l.dry {
				in.Predictions.Planned = func(unit string) (expression.Evidence, bool) {
					text := l.seen[unit]
					if text == "" {
						return expression.Evidence{}, false
					}
					return expression.Evidence{Document: value(t, text), Fingerprint: strings.Repeat("0", 40)}, true
				}
			}
			var previous *Candidate
			reused := 0
			for round := range 60 {
				seen := maps.Clone(l.seen)
				for range random.IntN(4) {
					l.happen()
				}
				for range random.IntN(2) + 1 {
					l.next()
				}
				in.State, in.Previous, in.Predictions.Changed = l.state, nil, nil
				want, wantErr := Resolve(t.Context(), in)
				in.Previous = previous
				for name, text := range l.seen {
					if seen[name] != text {
						in.Predictions.Changed = append(in.Predictions.Changed, name)
					}
				}
				if _, resumes := touchedSincePrevious(&in); resumes {
					reused++
				}
				got, gotErr := Resolve(t.Context(), in)
				if diff := cmp.Diff(fmt.Sprint(wantErr), fmt.Sprint(gotErr)); diff != "" {
					t.Fatalf("round %d: error (-build +rebuild):\n%s", round, diff)
				}
				if wantErr != nil {
					previous = nil
					continue
				}
				if diff := cmp.Diff(said(want), said(got), cmpopts.EquateEmpty()); diff != "" {
					t.Fatalf("round %d (-build +rebuild):\n%s", round, diff)
				}
				previous = got
				if random.IntN(3) > 0 && !l.dry {
					l.desired = after(got, l.desired)
				}
			}
			if reused < 10 && seed%6 != 5 {
				t.Errorf("only %d of 60 builds were made of the one before", reused)
			}
		})
	}
}

// A run builds its candidate hundreds of times: the last one must not keep those before it.
func TestRebuildKeepsNothingOfItsPast(t *testing.T) {
	t.Parallel()
	l := &life{t: t, seen: map[string]string{}, setting: setting{desired: plane{}, observed: plane{},
		source: plane{"app/main.tf": "app"}, authored: plane{"app.yaml": terraformUnit("app", "size: 1") + "    observeOutputs: [host]\n"}}}
	in := l.input(t)
	l.next()
	in.State = l.state
	first, err := Resolve(t.Context(), in)
	check(t, err)
	past := weak.Make(first.resolved)
	in.Previous = first
	for range 2 {
		if _, resumes := touchedSincePrevious(&in); !resumes {
			t.Fatal("every Unit is due")
		}
		in.Previous, err = Resolve(t.Context(), in)
		check(t, err)
	}
	for range 3 {
		runtime.GC()
	}
	if past.Value() != nil {
		t.Error("the candidate before the last one is still in memory")
	}
	runtime.KeepAlive(in.Previous)
}
