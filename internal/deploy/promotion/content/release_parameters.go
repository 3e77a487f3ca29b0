package content

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// describeParameters warns about parameters that the source has changed since a Stack's last promotion, while the target keeps its own
// value. Keeping it is right for a size, but a surprise for an image or a version.
func (r *release) describeParameters(ctx context.Context, s desired.StackInput, warnings *findings) error {
	i := slices.IndexFunc(r.members[s.Name], func(name string) bool {
		return r.result.Has(name) && r.origin(name).Promotion.Environment == r.From.Environment
	})
	if i < 0 {
		return nil
	}
	member := r.members[s.Name][i]
	last, err := r.tracer.SourceOf(ctx, r.origin(member).Promotion)
	if last == nil {
		return err
	}
	earlier := ParametersAt(last.Desired, s.Name)
	theirs := ParametersAt(r.Source.Desired, s.Name)
	maps.DeleteFunc(theirs, func(name string, value *document.Node) bool { return sameSettings(earlier[name], value) })
	if len(theirs) == 0 {
		return nil
	}
	has := ParametersAt(r.Target.Desired, s.Name)
	gets := ParametersOf(r.Target.Configuration.Parameters(), s.Spec)
	for _, name := range slices.Sorted(maps.Keys(theirs)) {
		if targetKeeps := sameSettings(has[name], gets[name]); !targetKeeps {
			continue
		}
		if r.hasEffect(s, r.templateOf(r.units[member]), name, theirs[name]) {
			warnings.add("IGNORES", s.Name, fmt.Sprintf("%s has changed the parameter %s to %.100s, and %s keeps its own value; "+
				"to promote it, override the fields that use it with {fromPromotion: {}}",
				r.From.Environment, name, document.CanonicalJSON(theirs[name]), r.Target.Environment))
		}
	}
	return nil
}

// hasEffect reports whether another value of a parameter would change a Unit of a Stack.
func (r *release) hasEffect(s desired.StackInput, t *desired.TemplateInput, name string, value *document.Node) bool {
	if t == nil {
		return false
	}
	if t.Spec.Has("source") { // its text is not known yet
		stored := r.storedInTarget(t.Name)
		if stored == nil {
			return false
		}
		t = new(t.WithText(stored))
	}
	own, err := expand(*t, r.Target.Configuration, s.File, s.Name, s.Spec)
	if err != nil {
		return false
	}
	parameters := document.NewMap(s.Spec.Get("parameters").Fields()...).With(name, value)
	other, err := expand(*t, r.Target.Configuration, s.File, s.Name, s.Spec.With("parameters", parameters))
	if err != nil { // the template does not have the parameter
		return false
	}
	return !slices.EqualFunc(own, other, func(a, b stack.Unit) bool { return document.Equal(a.Spec, b.Spec) })
}

// ParametersAt returns the parameters of a Stack in a desired commit, or nil if they cannot be read.
func ParametersAt(at *gitstate.Snapshot, name string) map[string]*document.Node {
	root := rootIn(at, "Stack", fileIn(at, resource.StacksPath, name))
	if root == nil {
		return nil
	}
	file := stack.ContextPath(root.ContextDigest())
	record, err := document.Read(at, file, document.DecodeLenient)
	if err != nil {
		return nil
	}
	return ParametersOf(record.Path("environmentDocument", "spec", "parameters"), root.Spec)
}

// ParametersOf returns the parameters of an Environment, overridden by those in a Stack's spec.
func ParametersOf(shared, spec *document.Node) map[string]*document.Node {
	values := map[string]*document.Node{}
	for _, f := range slices.Concat(shared.Fields(), spec.Get("parameters").Fields()) {
		values[f.Key] = f.Value
	}
	return values
}
