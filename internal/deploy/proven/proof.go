package proven

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// requireProof records the evidence that the source environment must have for this promotion; the caller checks it. Release.Needed gets
// the Units that must be clean there, and Release.Values the producers whose current values they must have run with.
func (c *chooser) requireProof(ctx context.Context, selected []string) error {
	var consumers []string
	if !c.isPatch() {
		if err := c.followValues(ctx); err != nil {
			return err
		}
		for name := range c.release.Values {
			consumers = append(consumers, name)
		}
	}
	if c.Selection.Limited() || c.KeepValues {
		c.release.Needed = c.needed(selected, consumers)
	}
	return nil
}

// needed returns the Units of the source that must be clean for the selected Units to be released, sorted. These are the counterparts,
// the Units whose values are promoted, the producers of both, the given consumers, and the Units that test any of them through
// rerunAfter. Content that a Unit keeps needs no proof.
func (c *chooser) needed(selected, consumers []string) []string {
	needed := []string{} // not nil, which would mean all Units
	// tests must be clean, but their producers need not be.
	var tests []string
	add := func(names ...string) {
		for _, name := range names {
			if c.deployed(name) != nil && !slices.Contains(needed, name) {
				needed = append(needed, name)
			}
		}
	}
	for _, name := range selected {
		switch u := c.units[name]; {
		case u.skipped != "" && c.source.Blocks[name] != "":
			tests = append(tests, name) // it waits in the source, so it is not clean there and stops the promotion
		case u.skipped != "" || u.omitted:
			// It is not released.
		case c.keepsValues(u) && !u.needsProof:
			// It gets nothing new from the source.
		case u.counterpart != nil && u.Unit.Spec.Has("rerunAfter") && !c.isNamed(name):
			// It is a test that was selected with a Unit that it tests. Its other producers belong to other services.
			tests = append(tests, u.counterpart.Name)
		default:
			add(desired.PromotedUnits(u.Declaration)...)
			if u.counterpart != nil {
				add(u.counterpart.Name)
			}
		}
	}
	for i := 0; i < len(needed); i++ { // needed grows, so this adds producers transitively
		add(c.source.Unit(needed[i]).Producers()...)
	}
	add(consumers...) // after that loop, because the promotion brings nothing from their other producers
	for _, name := range c.source.Names() {
		u := c.deployed(name)
		isNeeded := func(producer string) bool { return slices.Contains(needed, producer) }
		if u != nil && slices.ContainsFunc(u.Spec.Get("rerunAfter").Strs(), isNeeded) {
			tests = append(tests, name)
		}
	}
	needed = append(needed, tests...)
	slices.Sort(needed)
	return slices.Compact(needed)
}

// followValues sets Release.Values. A released producer that gets new content may get new outputs. Its consumers in the target take those
// whether they are released or not, and may pass new values on to their own consumers. followValues finds all these consumers, and
// requires that the counterpart of each has run with the current values of the producer's counterpart.
func (c *chooser) followValues(ctx context.Context) error {
	state := c.Target.State
	var changing []string
	for _, name := range c.release.Names() {
		u := c.units[name]
		if u.current == nil || len(state.Consumers(u.current.Name)) == 0 {
			continue
		}
		changes, err := c.getsNewContent(ctx, u)
		if err != nil {
			return err
		}
		if changes {
			changing = append(changing, u.current.Name)
		}
	}
	c.release.Values = map[string][]string{}
	for i := 0; i < len(changing); i++ { // changing grows, so this follows consumers transitively
		producer := state.Unit(changing[i])
		for _, name := range state.Consumers(producer.Name) {
			consumer := state.Unit(name)
			if consumer.Metadata.Deletion != nil || !takesValues(consumer.Unit, producer.Name) {
				continue
			}
			if !slices.Contains(changing, name) {
				changing = append(changing, name)
			}
			if theirs := c.counterpartName(consumer); theirs != "" {
				c.release.Values[theirs] = append(c.release.Values[theirs], c.counterpartName(producer))
			}
		}
	}
	return nil
}

// getsNewContent reports whether the promotion changes a released Unit's shared files, promoted values or template text.
func (c *chooser) getsNewContent(ctx context.Context, u *unit) (bool, error) {
	otherState := c.origin(u.current.Name).Promotion.DesiredRevision != c.Source.Desired.Revision()
	if (u.Imports != nil && otherState) || !u.SamePromoted(u.current.Unit, c.Trial.Promoting.From) {
		return true, nil
	}
	if t := c.templateOf(u); t != nil {
		text, err := c.textOf(ctx, c.Target.State, u.current.Name)
		if err != nil || !hasText(text, *t) {
			return true, err
		}
	}
	if u.choice.Revision == "" {
		return false, nil
	}
	current := c.currentRevision(ctx, u)
	if current == "" || deployedKey(u.current) != declaredKey(u.Declaration) {
		return true, nil
	}
	changed, err := c.sharedChanges(ctx, u, current, u.choice.Revision)
	return len(changed) > 0, err
}

// counterpartName returns the name of the counterpart of a desired Unit of the target, or "".
func (c *chooser) counterpartName(ours *observed.Unit) string {
	for _, u := range c.units {
		if u.current == ours && u.counterpart != nil {
			return u.counterpart.Name
		}
	}
	if c.deployed(ours.Name) != nil {
		return ours.Name
	}
	for _, name := range c.source.Names() {
		if theirs := c.deployed(name); theirs != nil && ours.Source() != nil && deployedKey(theirs) == deployedKey(ours) {
			return name
		}
	}
	return ""
}

// takesValues reports whether a Unit reads the outputs or Artifacts of a producer, and does not just run after it.
func takesValues(u *resource.Unit, producer string) bool {
	read := u.ResolvedInputs()
	return read.Get("receipts").Has(producer) || slices.Contains(resource.OutputProducers(u.Kind, u.Spec), producer) ||
		slices.ContainsFunc(read.Get("artifacts").Fields(), func(f document.Field) bool { return path.Dir(f.Key) == producer })
}

// promotedInputs returns the Units of the source that a desired Unit has read with fromPromotion.
func promotedInputs(u *resource.Unit) (names []string) {
	for _, f := range u.ResolvedInputs().Get("promotions").Fields() {
		name, _, _ := strings.Cut(f.Key, "#")
		names = append(names, name)
	}
	return names
}
