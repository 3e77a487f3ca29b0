package content

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Unit may run a template text that no commit has. So this file works on the fields of texts, and not on the lines of files. It repeats
// the change of a range on a text, and finds out whether a release would take a hotfix back.

// keepsOtherText reports whether a decision keeps a text that differs from the requested one of an inline template.
func (h *hotfix) keepsOtherText(d *decision) bool {
	t := h.requested.Template(d.template)
	isInline := t != nil && !t.Spec.Has("source")
	return isInline && d.text != nil && !hasText(d.text, *t)
}

// pickText gives a decision the text that it keeps, with the range's change of that template.
func (h *hotfix) pickText(ctx context.Context, name string, d *decision) error {
	if !h.keepsOtherText(d) {
		return nil
	}
	t := h.requested.Template(d.template)
	if changed, err := h.changesText(ctx, t.Name, h.fork); !changed || err != nil {
		return err
	}
	documents := h.origin(name).Document
	shipped, err := h.history.changeStart(ctx, documents)
	if err != nil {
		return err
	}
	var versions []*document.Node
	for _, commit := range []string{h.fork, cmp.Or(shipped, h.fork), h.documents.Revision} {
		v, err := h.history.version(ctx, commit)
		if err != nil {
			return err
		}
		versions = append(versions, contentOf(v.Template(t.Name), d.text))
	}
	picked := mergeText(d.text, *t, versions[0], versions[1], versions[2])
	if picked == nil {
		return h.conflict(ctx, []string{t.File}, cmp.Or(h.origin(name).Files, documents))
	}
	d.edited = d.edited || textDigest(picked) != textDigest(d.text)
	d.text = picked
	return nil
}

// mergeText returns a stored template with the change from before to after, or nil if that does not apply. It first tries two steps,
// because the template may have the change up to shipped already, which a later commit has corrected.
func mergeText(stored *observed.Root, t desired.TemplateInput, before, shipped, after *document.Node) *observed.Root {
	if before == nil || after == nil || !stored.RequestedSource().Has("fromInput") {
		return nil
	}
	ours := contentOf(new(t.WithText(stored)), stored)
	merged, applies := mergeFields(ours, before, shipped)
	if applies {
		merged, applies = mergeFields(merged, shipped, after)
	}
	if !applies {
		merged, applies = mergeFields(ours, before, after)
	}
	if !applies {
		return nil
	}
	content, err := stack.NewTemplate(t.File, t.Name, merged)
	if err != nil { // it needs a Unit that is not released
		return nil
	}
	picked := *stored
	picked.Spec = content.Content().With("contentDigest", document.NewString(content.ContentDigest())).With("acquisition", stored.Acquisition())
	return &picked
}

// contentOf returns the text of a template document in normal form, as it would replace stored. It returns nil if the document is nil,
// invalid or has no text of its own.
func contentOf(t *desired.TemplateInput, stored *observed.Root) *document.Node {
	if t == nil || t.Spec.Has("source") {
		return nil
	}
	content, err := stack.NewTemplate(t.File, t.Name, t.AsWritten(stored).Spec)
	if err != nil {
		return nil
	}
	return content.Content()
}

// mergeFields is a three-way merge of mappings by their keys. A list is one value, and nil is an absent one.
func mergeFields(ours, before, after *document.Node) (merged *document.Node, applies bool) {
	switch {
	case sameSettings(before, after):
		return ours, true
	case sameSettings(ours, before), sameSettings(ours, after):
		return after, true
	case !areMappings(ours, before, after):
		return nil, false
	}
	for _, key := range document.ChangedKeys(before, after) {
		value, applies := mergeFields(ours.Get(key), before.Get(key), after.Get(key))
		switch {
		case !applies:
			return nil, false
		case value == nil:
			ours = ours.Without(key)
		default:
			ours = ours.With(key, value)
		}
	}
	return ours, true
}

func areMappings(nodes ...*document.Node) bool {
	return !slices.ContainsFunc(nodes, func(n *document.Node) bool { return n == nil || n.Kind != document.Map })
}

// findLostTexts sets Release.LostTexts, and warns of them.
func (r *release) findLostTexts(ctx context.Context) error {
	var warnings findings
	r.result.LostTexts = map[string]string{}
	for _, name := range r.result.Names() {
		commits, err := r.lostText(ctx, r.units[name])
		if err != nil {
			return err
		}
		if commits != "" {
			r.result.LostTexts[name] = commits
			warnings.addDropped(name, commits, r.Target.Environment)
		}
	}
	r.result.Warnings = append(r.result.Warnings, warnings.notes()...)
	return nil
}

// lostText lists the commits of a template's hotfix that a Unit loses because the source runs an older text, or returns "".
func (r *release) lostText(ctx context.Context, u *unit) (string, error) {
	has, t := r.origin(u.formerName()), r.templateOf(u)
	if has.Unproven == "" || r.result.OtherText(u.Name()) == "" {
		return "", nil
	}
	ours, err := r.textOf(ctx, r.Target.State, u.formerName())
	if err != nil || ours == nil || hasText(ours, *t) {
		return "", err
	}
	tested := t.Spec.Path("sourceContext", "revision").Str()
	if commits, err := r.promotions.Lacking(ctx, r.promotions.Documents(has.Document, []string{t.File}), tested); commits != "" || err != nil {
		return commits, err
	}
	// The text of a source that is itself promoted may be older than that commit.
	requested := slices.IndexFunc(r.Trial.Documents().Templates, func(other desired.TemplateInput) bool { return other.Name == t.Name })
	if !takesBack(contentOf(new(t.WithText(ours)), ours), contentOf(t, ours), contentOf(&r.Trial.Documents().Templates[requested], ours)) {
		return "", nil
	}
	return "the edit of " + t.File + " in " + report.Abbreviate(has.Document), nil
}

// takesBack reports whether the text gets changes a field that the text has already shares with the request.
func takesBack(has, gets, requested *document.Node) bool {
	if sameSettings(has, requested) {
		return !sameSettings(has, gets)
	}
	return areMappings(has, gets, requested) && slices.ContainsFunc(document.ChangedKeys(has, gets), func(key string) bool {
		return takesBack(has.Get(key), gets.Get(key), requested.Get(key))
	})
}
