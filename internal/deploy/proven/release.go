package proven

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A release is an ordinary promotion. It gives the target the shared files and template texts that the source runs.
type release struct{ *draft }

func (r *release) chooseDocuments(ctx context.Context) error {
	return r.chooseTemplates(ctx, r.takeProvenText)
}

func (r *release) chooseFiles(ctx context.Context, u *unit, pending string) error {
	return r.chooseProvenFiles(ctx, u, pending)
}

func (r *release) finish(ctx context.Context) error {
	if err := r.followValues(ctx); err != nil {
		return err
	}
	if err := describe(ctx, r.draft, r.omitted); err != nil {
		return err
	}
	var warnings findings
	for _, s := range r.documents.Stacks {
		if err := r.describeParameters(ctx, s, &warnings); err != nil {
			return err
		}
	}
	r.result.Warnings = append(r.result.Warnings, warnings.notes()...)
	return nil
}

// omitted lists the commits that the release holds back from a Unit, and names the files among their changes that only the target uses.
func (r *release) omitted(ctx context.Context, u *unit) (string, error) {
	commits, files, err := r.heldBack(ctx, u)
	if err != nil || len(files) == 0 {
		return "", err
	}
	shared, err := r.unprovenFiles(ctx, u, r.requestedRevision(u))
	text := fmt.Sprintf("%s, because %s does not run that version of %s", commits, r.From.Environment, wording.Some(shared, 3))
	if own := without(files, shared); len(own) > 0 {
		text += fmt.Sprintf("; that includes the changes to %s, which only %s uses", wording.Some(own, 3), r.Target.Environment)
	}
	return text, err
}

// followValues sets Release.Values. A released producer that gets new content may get new outputs. Its consumers in the target take those
// whether they are released or not, and may pass new values on to their own consumers. followValues finds all these consumers, and
// requires that the counterpart of each has run with the current values of the producer's counterpart.
func (r *release) followValues(ctx context.Context) error {
	state := r.Target.State
	var changing []string
	for _, name := range r.result.Names() {
		u := r.units[name]
		if u.current == nil || len(state.Consumers(u.current.Name)) == 0 {
			continue
		}
		changes, err := r.getsNewContent(ctx, u)
		if err != nil {
			return err
		}
		if changes {
			changing = append(changing, u.current.Name)
		}
	}
	r.result.Values = map[string][]string{}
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
			if theirs := r.counterpartName(consumer); theirs != "" {
				r.result.Values[theirs] = append(r.result.Values[theirs], r.counterpartName(producer))
			}
		}
	}
	return nil
}

// getsNewContent reports whether the promotion changes a released Unit's shared files, promoted values or template text.
func (r *release) getsNewContent(ctx context.Context, u *unit) (bool, error) {
	otherState := r.origin(u.current.Name).Promotion.DesiredRevision != r.Source.Desired.Revision()
	if (u.Imports != nil && otherState) || !u.SamePromoted(u.current.Unit, r.Trial.Promoting.From) {
		return true, nil
	}
	if t := r.templateOf(u); t != nil {
		text, err := r.textOf(ctx, r.Target.State, u.current.Name)
		if err != nil || !hasText(text, *t) {
			return true, err
		}
	}
	if u.choice.Revision == "" {
		return false, nil
	}
	current := r.currentRevision(ctx, u)
	if current == "" || deployedKey(u.current) != declaredKey(u.Declaration) {
		return true, nil
	}
	changed, err := r.sharedChanges(ctx, u, current, u.choice.Revision)
	return len(changed) > 0, err
}

// counterpartName returns the name of the counterpart of a desired Unit of the target, or "".
func (r *release) counterpartName(ours *observed.Unit) string {
	for _, u := range r.units {
		if u.current == ours && u.counterpart != nil {
			return u.counterpart.Name
		}
	}
	if r.deployed(ours.Name) != nil {
		return ours.Name
	}
	for _, name := range r.source.Names() {
		if theirs := r.deployed(name); theirs != nil && ours.Source() != nil && deployedKey(theirs) == deployedKey(ours) {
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
