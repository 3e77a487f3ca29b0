package stacks

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// A Fitter finds the settings with which a template gives an environment its members.
type Fitter struct {
	Template *stack.Template
	// Repository is set for a template that exists, and that users may have edited. Only the fields that depend on the environment are
	// then compared.
	Repository fs.FS
	// Units are the Units of the template that init drafts. An environment omits those of which it has no member.
	Units []string
}

// Settings are the fields of a Stack besides its template.
type Settings struct {
	// Parameters has the values that neither the Environment nor a default gives.
	Parameters *document.Node
	// Units is nil for all Units.
	Units     []string
	Overrides *document.Node
}

// Fit returns the settings for the members of one environment. It fails if an existing template needs a value that they do not give.
func (f Fitter) Fit(env *resource.Environment, members []Member) (Settings, error) {
	s := Settings{Parameters: f.parameters(env, members), Overrides: document.NewMap()}
	expansion := stack.Expansion{Template: f.Template, Environment: env, Name: f.Template.Name, File: env.File, Parameters: s.Parameters}
	isOmitted := func(unit string) bool {
		return slices.Contains(f.Units, unit) && !slices.Contains(unitNames(members), unit)
	}
	if units := f.Template.UnitTemplates.Keys(); slices.ContainsFunc(units, isOmitted) {
		s.Units = slices.DeleteFunc(units, isOmitted)
		expansion.Units = document.NewStrings(s.Units)
	}
	units, err := expansion.Expand()
	if err != nil {
		return Settings{}, err
	}
	for _, u := range units {
		m := lists.Find(members, func(m Member) bool { return m.Name == u.Name })
		if m == nil {
			continue
		}
		expanded, wanted := withoutFalseMark(u.Spec), m.Spec
		if f.Repository != nil {
			wanted = f.forEnvironment(expanded, m.Spec)
		}
		if document.Equal(expanded, wanted) {
			continue
		}
		patch := mergePatch(expanded, wanted)
		if f.Template.Interpolate {
			patch = escaped(patch)
		}
		s.Overrides.Add(document.NewField(u.Name, patch))
	}
	return s, nil
}

// withoutFalseMark returns a spec without existing: false, which is the default.
func withoutFalseMark(spec *document.Node) *document.Node {
	if document.As[bool](spec.Get(existingField)) {
		return spec
	}
	return spec.Without(existingField)
}

// parameters returns the values that the members have where the template has a parameter.
func (f Fitter) parameters(env *resource.Environment, members []Member) *document.Node {
	found, isOverridden := map[string]*document.Node{}, map[string]bool{}
	names := strings.NewReplacer(environmentExpression, env.Name, "${{ stack }}", f.Template.Name)
	for _, m := range members {
		spec := f.Template.UnitTemplates.Path(m.Name, "spec")
		for _, pointer := range spec.Find(func(n *document.Node) bool { return oneParameter.MatchString(n.Str()) }) {
			pattern, _ := spec.At(pointer) // it was just found
			value, _ := m.Spec.At(pointer) // nil if the member lacks the field
			name, value := match(names.Replace(pattern.Text), value)
			if found[name] == nil {
				found[name] = value
			}
			isOverridden[name] = isOverridden[name] || strings.HasPrefix(pointer, "/"+valuesFilesField+"/")
		}
	}
	parameters := document.NewMap()
	for _, p := range f.Template.Parameters.Items() {
		name := p.Get("name").Str()
		given := env.Parameters().Get(name)
		if given == nil {
			given = p.Get("default")
		}
		value := found[name]
		// A parameter needs a value even if the environment overrides or omits the field that uses it. A new template has no other such parameters.
		if isUnused := f.Repository == nil || isOverridden[name]; value == nil && given == nil && isUnused {
			value = document.NewString("")
		}
		if value != nil && (given == nil || !document.Equal(given, value)) {
			parameters.Add(document.NewField(name, value))
		}
	}
	return parameters
}

// oneParameter matches a string with a parameter, and captures its name and the text around it.
var oneParameter = regexp.MustCompile(`^((?:.*[^$])?)\$\{\{ *parameters\.([a-z0-9-]+) *\}\}(.*)$`)

// match returns the parameter in a pattern, and the value with which the pattern gives another one. That is nil if there is none.
func match(pattern string, value *document.Node) (string, *document.Node) {
	parts := oneParameter.FindStringSubmatch(pattern)
	prefix, name, suffix := parts[1], parts[2], parts[3]
	if prefix+suffix == "" || value == nil {
		return name, value
	}
	rest, hasPrefix := strings.CutPrefix(value.Str(), prefix)
	rest, hasSuffix := strings.CutSuffix(rest, suffix)
	if !hasPrefix || !hasSuffix {
		return name, nil
	}
	return name, document.NewString(rest)
}

// environmentFields are the JSON Pointers of the fields that init takes from its answers and from the files of an environment.
var environmentFields = []string{"/source/path", "/materialize/paths", "/namespace", "/delivery/namespace", "/cluster/kubeContext",
	"/delivery/kubeContext", "/publish/targets/main/repository"}

// forEnvironment returns the spec of an existing template's Unit with the settings that a member has for its own environment.
func (f Fitter) forEnvironment(expanded, member *document.Node) *document.Node {
	for _, pointer := range environmentFields {
		if value, err := member.At(pointer); err == nil {
			expanded = expanded.WithAt(pointer, value) // a field that the template lacks stays absent
		}
	}
	expanded = withImageFields(expanded, member)
	if mark := member.Get(existingField); mark != nil {
		expanded = expanded.With(existingField, mark)
	}
	// The template may have a file for all environments, and name another one that this environment lacks.
	files := slices.DeleteFunc(expanded.Get(valuesFilesField).Strs(), func(file string) bool {
		info, err := fs.Stat(f.Repository, path.Join(expanded.Path("source", "path").Str(), file))
		return err != nil || info.IsDir()
	})
	if files = lists.AppendNew(files, member.Get(valuesFilesField).Strs()...); len(files) > 0 {
		return expanded.With(valuesFilesField, document.NewStrings(files))
	}
	return expanded.Without(valuesFilesField)
}

// withImageFields returns an expanded spec that passes its images in the fields which a member uses for them. Those depend on the values
// file of an environment, which may name the registry separately. An image that the template does not pass stays unconnected.
func withImageFields(expanded, member *document.Node) *document.Node {
	imageKeys := func(n *document.Node) []string {
		return slices.Sorted(slices.Values(slices.DeleteFunc(n.Keys(), func(key string) bool { return !n.Get(key).Has(string(expression.FromArtifact)) })))
	}
	for _, pointer := range member.Find(func(n *document.Node) bool { return len(imageKeys(n)) > 0 }) {
		wanted, _ := member.At(pointer)   // it was just found
		values, _ := expanded.At(pointer) // nil if the template lacks them
		keys := imageKeys(values)
		if len(keys) == 0 || slices.Equal(keys, imageKeys(wanted)) {
			continue
		}
		for _, key := range keys {
			values = values.Without(key)
		}
		for _, key := range imageKeys(wanted) {
			values = values.With(key, wanted.Get(key))
		}
		expanded = expanded.WithAt(pointer, values)
	}
	return expanded
}

// mergePatch returns the override that turns one value into another, which differs from it. from may be nil.
func mergePatch(from, to *document.Node) *document.Node {
	if from == nil || from.Kind != document.Map || to.Kind != document.Map || shape.HasReferenceKey(from) || shape.HasReferenceKey(to) {
		return to
	}
	patch := document.NewMap()
	for _, f := range to.Fields() {
		if old := from.Get(f.Key); old == nil || !document.Equal(old, f.Value) {
			patch.Add(document.NewField(f.Key, mergePatch(old, f.Value)))
		}
	}
	for _, f := range from.Fields() {
		if !to.Has(f.Key) {
			patch.Add(document.NewField(f.Key, document.NewNull()))
		}
	}
	return patch
}
