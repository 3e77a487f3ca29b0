package setup

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/application"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/stacks"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A stackWriter turns the Units of applications into templates, and into the entries of spec.stacks or the documents of their Stacks.
//
// Values go into the parameters of an Environment that has neither those nor Stacks yet. Any other only gets names, because its parameters
// reach all of its Stacks.
type stackWriter struct {
	work   *authored.Tree
	layout scaffold.Layout
	// project is the zero value if Init creates it.
	project environment.Project
	// added are the new Environments, by name.
	added map[string]scaffold.Environment
	// parameters has those of each Environment, and listed the names that it gains.
	parameters map[string]*document.Node
	listed     map[string][]string
	// existing are the other Environments, by name.
	existing map[string]*resource.Environment
	// takesValues has the Environments that may gain parameters.
	takesValues map[string]bool

	// documents are the new templates and Stacks.
	documents []scaffold.Document
	notes     scaffold.Notes
}

func newStackWriter(work *authored.Tree, layout scaffold.Layout, proposed []scaffold.Document) *stackWriter {
	w := &stackWriter{work: work, layout: layout, added: map[string]scaffold.Environment{}, parameters: map[string]*document.Node{},
		listed: map[string][]string{}, existing: map[string]*resource.Environment{}, takesValues: map[string]bool{}}
	if p, err := environment.LoadProject(work); err == nil {
		w.project = p
		names, _ := environment.Names(work, p) // validate reports it, and invalid Environments too
		for _, name := range names {
			if env, _, err := environment.Load(work, p, name); err == nil {
				w.existing[name], w.parameters[name] = env, cmp.Or(env.Parameters(), document.NewMap())
				places, err := authored.Places(work, authored.StacksBeside(env.File))
				w.takesValues[name] = err == nil && len(places) == 0 && env.Parameters() == nil
			}
		}
	}
	for _, d := range proposed {
		if e, isEnvironment := d.(scaffold.Environment); isEnvironment && w.existing[e.Name] == nil {
			w.added[e.Name], w.parameters[e.Name], w.takesValues[e.Name] = e, document.NewMap(), true
		}
	}
	return w
}

// add adds the documents of one application of a proposal.
func (w *stackWriter) add(s application.Stack, proposal application.Proposal) error {
	members, err := membersOf(s, proposal)
	if err != nil {
		return err
	}
	var spec *document.Node
	if !s.HasTemplate {
		spec = stacks.NewTemplate(s.Name, members, w.parameters)
		w.documents = append(w.documents, scaffold.StackTemplate{Name: s.Name, Spec: spec})
	}
	var environments []string
	for _, m := range members {
		environments = lists.AppendNew(environments, m.Environment)
	}
	for _, env := range environments {
		own := slices.DeleteFunc(slices.Clone(members), func(m stacks.Member) bool { return m.Environment != env })
		settings, err := w.fit(s, spec, env, own)
		switch {
		case err == nil:
			w.place(s.Name, env, settings)
		case s.HasTemplate:
			w.notes.Add(fmt.Sprintf("does not get the Stack %s: %v. Then add %[1]s to spec.stacks, or run init again", s.Name, err), env)
		default:
			return err
		}
	}
	return nil
}

// membersOf returns the Units of an application as its template names them.
func membersOf(s application.Stack, proposal application.Proposal) (members []stacks.Member, _ error) {
	for _, u := range proposal.Units {
		if s.Members[u.Name] == "" {
			continue
		}
		local := u.WithProducers(func(unit string) string { return cmp.Or(s.Members[unit], proposal.Qualified(unit)) })
		n, err := document.Decode(u.Name+".yaml", []byte(scaffold.Brief(local).YAML()))
		if err != nil {
			return nil, err
		}
		members = append(members, stacks.Member{Environment: u.Environment, Name: s.Members[u.Name], Kind: u.Kind, Spec: n.Get("spec")})
	}
	return members, nil
}

// fit returns the settings of a Stack in one environment. spec is that of a new template, or nil.
func (w *stackWriter) fit(s application.Stack, spec *document.Node, env string, members []stacks.Member) (_ stacks.Settings, err error) {
	fitter := stacks.Fitter{Units: slices.Collect(maps.Values(s.Members))}
	file := scaffold.StackTemplate{Name: s.Name}.Stem(w.layout) + ".yaml"
	if spec == nil {
		template, err := environment.LoadTemplate(w.work, w.project, env, s.Name)
		if template == nil {
			return stacks.Settings{}, cmp.Or(err, fmt.Errorf("move its template to %s", w.layout.StackTemplatesPath))
		}
		file, spec, fitter.Repository = template.File, template.Spec, w.work
	}
	if fitter.Template, err = stack.NewTemplate(file, s.Name, spec); err != nil {
		return stacks.Settings{}, err
	}
	parameters := document.NewMap(document.NewField("parameters", cmp.Or(w.parameters[env], document.NewMap())))
	configuration := &resource.Environment{Name: env, File: scaffold.Environment{Name: env}.Stem(w.layout) + ".yaml",
		Document: document.NewMap(document.NewField("spec", parameters))}
	if existing := w.existing[env]; existing != nil {
		configuration.File = existing.File
		if !w.takesValues[env] {
			configuration = existing
		}
	}
	return fitter.Fit(configuration, members)
}

// place lists a Stack in an environment, or gives it a document if it has settings that the Environment cannot take.
func (w *stackWriter) place(name, env string, settings stacks.Settings) {
	own := document.NewMap()
	for _, f := range settings.Parameters.Fields() {
		if w.takesValues[env] && !w.parameters[env].Has(f.Key) {
			w.parameters[env] = w.parameters[env].With(f.Key, f.Value)
		} else {
			own.Add(f)
		}
	}
	if len(own.Fields())+len(settings.Units)+len(settings.Overrides.Fields()) == 0 {
		w.listed[env] = append(w.listed[env], name)
		return
	}
	w.documents = append(w.documents, scaffold.Stack{Environment: env, Name: name, Template: name, Parameters: own, Units: settings.Units,
		Overrides: settings.Overrides})
}

// environmentFiles returns the Environments that gain names or parameters.
func (w *stackWriter) environmentFiles() (files []WrittenFile, _ error) {
	finder := &authored.Finder{Tree: w.work}
	for _, name := range slices.Sorted(maps.Keys(w.added)) {
		e := w.added[name]
		e.Stacks, e.Parameters = w.listed[name], w.parameters[name]
		file, err := fileOf(e, w.layout, finder)
		if err != nil {
			return nil, err
		}
		if file.Kept && len(e.Stacks) > 0 {
			return nil, fmt.Errorf("%s is invalid, so init cannot add Stacks to it; run gitopsctr validate", file.Path)
		}
		files = append(files, file)
	}
	for _, name := range slices.Sorted(maps.Keys(w.existing)) {
		if len(w.listed[name]) == 0 && !w.gainsValues(name) {
			continue
		}
		file, err := w.edited(name)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

func (w *stackWriter) gainsValues(env string) bool {
	return w.takesValues[env] && len(w.parameters[env].Fields()) > 0
}

// edited returns an existing Environment with its new names and parameters.
func (w *stackWriter) edited(env string) (WrittenFile, error) {
	file := w.existing[env].File
	data, err := w.work.ReadFile(file)
	for _, name := range w.listed[env] {
		if err == nil {
			data, err = scaffold.WithListedStack(file, data, name)
		}
	}
	if err == nil && w.gainsValues(env) {
		data, err = scaffold.WithParameters(file, data, w.parameters[env])
	}
	return WrittenFile{Path: file, Data: data, replaces: true}, err
}

// withFiles returns a list of files in which others replace those of the same path, or else follow them.
func withFiles(files, others []WrittenFile) []WrittenFile {
	files = slices.Clone(files)
	for _, other := range others {
		if i := slices.IndexFunc(files, func(f WrittenFile) bool { return f.Path == other.Path }); i >= 0 {
			files[i] = other
		} else {
			files = append(files, other)
		}
	}
	return files
}

// stackNames returns the names that documents have already, in any environment.
func (w *stackWriter) stackNames() (names []string) {
	dirs := []string{w.layout.StackTemplatesPath}
	for name := range w.existing {
		dirs = append(dirs, w.project.Collections(name)...)
	}
	for _, dir := range dirs {
		files, _ := authored.ByName(w.work, dir) // validate reports it
		names = slices.AppendSeq(names, maps.Keys(files))
	}
	return names
}
