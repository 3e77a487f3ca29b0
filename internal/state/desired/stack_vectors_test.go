package desired

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A lab is a desired tree that the reference wrote for Stacks, with the files that its Units are made of.
type lab struct {
	projection ProjectionInput
	desired    plane
}

func newLab(t *testing.T, tree string) lab {
	t.Helper()
	authored := vectorPlane(t, "e-stacks/authored")
	project, err := resource.DecodeProject("gitopsctr.yaml", []byte(authored["gitopsctr.yaml"]))
	check(t, err)
	l := lab{desired: vectorPlane(t, "e-stacks/"+tree+"/desired")}
	l.projection = ProjectionInput{Project: project, Environment: "lab", State: state(t, l.desired, nil),
		SourceLost:    func(string, string) (bool, error) { return false, nil },
		Within:        func(string, string) (bool, error) { return true, nil },
		SourceChanged: func(*Declaration, string, string) (bool, error) { return true, nil }}
	for path, text := range l.desired {
		if strings.HasPrefix(path, resource.ContextsPath) {
			l.projection.Context, err = document.Decode(path, []byte(text))
			check(t, err)
		}
	}
	return l
}

// build makes the candidate of a projection; every source commit has the recorded files.
func (l lab) build(t *testing.T, p *Projection) *Candidate {
	t.Helper()
	authored := vectorPlane(t, "e-stacks/authored")
	environment, err := resource.DecodeEnvironment("environment.yaml", []byte(authored["environment.yaml"]), "lab")
	check(t, err)
	index, err := source.NewIndex(sources{plane{"tf/main.tf": authored["main.tf"]}})
	check(t, err)
	c, err := Resolve(t.Context(), Input{Project: l.projection.Project, Environment: environment, Declarations: p.Declarations, Projection: p, State: l.projection.State,
		Source: Source{Tree: index, At: func(context.Context, string) (*source.Index, error) { return index, nil }, Hasher: &source.Hasher{},
			Usable: func(context.Context, string, string) (bool, error) { return true, nil }, ExternalInputs: noExternalChanges},
		Runnable: alwaysRunnable})
	check(t, err)
	return c
}

// A template of another repository is written as the reference writes it, byte for byte.
func TestTemplateFromGitIsThatOfTheReference(t *testing.T) {
	t.Parallel()
	l := newLab(t, "git")
	want := l.desired["stack-templates/ext.yaml"]
	recorded, err := resource.DecodeRoot("StackTemplate", "ext.yaml", []byte(want))
	check(t, err)
	library, err := resource.DecodeAuthoredRoot("StackTemplate", "lib.yaml", []byte(vector(t, "e-stacks/git/authored-lib.yaml")))
	check(t, err)
	from := recorded.Spec.Get("acquisition")
	l.projection.State = state(t, nil, nil)
	l.projection.Templates = []TemplateInput{{File: "ext.yaml", Name: "ext", Spec: library.Spec, DocumentDigest: resource.ContentHash([]byte(vector(t, "e-stacks/git/authored-lib.yaml"))),
		Acquired: &Acquisition{File: "lib.yaml", Requested: from.Get("requestedSource"), Resolved: from.Get("resolvedSource"), Context: recorded.Spec.Get("sourceContext")}}}
	p, err := Project(l.projection)
	check(t, err)
	if diff := cmp.Diff(want, string(p.files["stack-templates/ext.yaml"].Content)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// Applying a Stack alone never changes its source revision.
func TestStackAloneMovesNoSource(t *testing.T) {
	t.Parallel()
	l := newLab(t, "3-converge2")
	recorded, err := resource.DecodeRoot("Stack", "alpha.yaml", []byte(l.desired["stacks/alpha.yaml"]))
	check(t, err)
	for _, revision := range []string{"", strings.Repeat("1", 40), strings.Repeat("2", 40)} {
		l.projection.SourceRevision = revision
		l.projection.Stacks = []StackInput{{File: "alpha.yaml", Name: "alpha", Spec: document.NewMap(
			document.NewField("template", document.NewString("chain")), document.NewField("parameters", recorded.Spec.Get("parameters")),
			document.NewField("units", recorded.Spec.Get("units")), document.NewField("artifactImports", recorded.Spec.Get("artifactImports")))}}
		p, err := Project(l.projection)
		check(t, err)
		got := p.stacks[0].resource.Spec.Get("structuralProjection")
		if diff := cmp.Diff(document.Digest(recorded.Spec.Get("structuralProjection")), document.Digest(got)); diff != "" {
			t.Errorf("at %q the projection is another one:\n%s", revision, document.EncodeJSON(got))
		}
	}
}

// The reference leaves a Stack for ever as it was when one change takes a Unit out and alters the producer that another one waits for. Ours
// goes on from there without documents: the producer gets its new document, and the Unit is marked.
func TestRetainedStackGetsOn(t *testing.T) {
	t.Parallel()
	l := newLab(t, "7-template")
	l.projection.Context, l.projection.StacksOnly = nil, true
	p, err := Project(l.projection)
	check(t, err)
	c := l.build(t, p)
	got := map[string]Disposition{}
	for _, d := range c.Decisions {
		got[d.Unit] = d.Disposition
	}
	want := map[string]Disposition{"alpha/first": Resolved, "alpha/second": Retained, "alpha/third": Marked, "beta/first": Resolved}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("decisions (-want +got):\n%s", diff)
	}
	if d, _ := c.Decision("alpha/first"); !d.Changed {
		t.Error("alpha/first is still the one that nobody can go on from")
	}
	next := after(c, l.desired)
	s, err := observed.Load(observed.Plane{Ref: "desired", Revision: revision, Tree: next}, observed.Plane{Tree: plane{}}, nil)
	check(t, err)
	if err := s.CheckGraph(); err != nil {
		t.Errorf("what comes of it cannot be read: %v", err)
	}
}

// The Python implementation cannot read this tree. Only the teardown of its removed Unit is pending.
func TestRemovedUnitStaysMarked(t *testing.T) {
	t.Parallel()
	l := newLab(t, "13-removed")
	l.projection.Context, l.projection.StacksOnly = nil, true
	p, err := Project(l.projection)
	check(t, err)
	c := l.build(t, p)
	for _, e := range c.Edits() {
		if strings.Contains(e.Path, "third") {
			t.Errorf("%s is changed", e.Path)
		}
	}
	if u := l.projection.State.Unit("alpha/third"); u == nil || u.Metadata.Deletion == nil {
		t.Errorf("alpha/third is %v", u)
	}
}
