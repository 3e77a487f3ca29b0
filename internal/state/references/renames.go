package references

import (
	"cmp"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Renames maps the earlier qualified names of Units to their present ones.
type Renames map[string]string

// RenamesIn returns the earlier names of a state's Units, apart from those that are in use again.
func RenamesIn(state *observed.State) Renames {
	renames := Renames{}
	for _, name := range state.Names() {
		for _, former := range state.FormerNames(name) {
			renames[former] = name
		}
	}
	return renames
}

// Of returns the present name of a Unit.
func (r Renames) Of(unit string) string { return cmp.Or(r[unit], unit) }

// Spec returns a resolved spec with the present names of its dependencies and producers.
func (r Renames) Spec(kind string, spec *document.Node) *document.Node {
	for _, d := range resource.Dependencies(spec) {
		spec = spec.WithAt(d.At, document.NewString(r.Of(d.Unit)))
	}
	for field, rename := range map[string]func(string) string{
		"receipts":  r.Of,
		"artifacts": func(key string) string { return r.Of(path.Dir(key)) + "/" + path.Base(key) },
	} {
		renamed := document.NewMap()
		for _, f := range spec.Path("resolvedInputs", field).Fields() {
			renamed.Add(document.NewField(rename(f.Key), f.Value))
		}
		if len(renamed.Fields()) > 0 {
			spec = spec.WithAt("/resolvedInputs/"+field, renamed)
		}
	}
	return resource.RenameProducers(kind, spec, func(environment, unit string) (string, string) {
		return environment, cmp.Or(r[resource.ExternalName(environment, unit)], unit)
	})
}

// Record returns a record with the present names of its producers.
func (r Renames) Record(record Record) (renamed Record) {
	for _, ref := range record {
		copied := *ref
		key := string(ref.Kind)
		if name := r[ref.Unit]; name != "" {
			copied.Unit = name
			copied.Node = ref.Node.With(key, ref.Node.Get(key).With("unit", document.NewString(name)))
		}
		renamed = append(renamed, &copied)
	}
	return renamed
}
