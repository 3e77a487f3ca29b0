package observed

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// Artifacts reads and validates the artifacts that a State's Receipts describe.
type Artifacts struct{ state *State }

// ArtifactsOf returns the artifacts of a State.
func ArtifactsOf(s *State) Artifacts { return Artifacts{s} }

// An artifactMismatch reports an artifact that contradicts its Receipt or Unit. It is stored as the reason of waiting consumers, so it
// must contain no digest or revision.
type artifactMismatch string

func (m artifactMismatch) Error() string { return string(m) }

func mismatch(format string, args ...any) error {
	return artifactMismatch(fmt.Sprintf(format, args...))
}

// Check validates the artifacts of a current Receipt.
func (as Artifacts) Check(u *Unit, r *Receipt) error {
	if err := as.checkSet(u, r); err != nil {
		return err
	}
	for _, d := range r.Artifacts {
		if _, err := as.value(u, d); err != nil {
			return fmt.Errorf("artifact %s/%s on %s: %w", u.Name, d.Name, as.state.Observed.Ref, err)
		}
	}
	return nil
}

// lastReceipt returns a Unit and its LastReceipt. The returned Unit has the name in the Receipt, which for a renamed Unit is the
// earlier one.
func (as Artifacts) lastReceipt(name string) (*Unit, *Receipt, error) {
	u := as.state.Unit(name)
	r, err := as.state.LastReceipt(name)
	if u != nil && r != nil {
		u = &Unit{Unit: u.Unit, Name: r.Subject.QualifiedName}
	}
	return u, r, err
}

// Last returns the payloads of the artifacts of a Unit's last Receipt by name, or nil if one is invalid.
func (as Artifacts) Last(name string) (map[string]*document.Node, error) {
	u, r, err := as.lastReceipt(name)
	if err != nil {
		return nil, err
	}
	if u == nil || r == nil || len(r.Artifacts) == 0 {
		return nil, nil
	}
	payloads := map[string]*document.Node{}
	for _, d := range r.Artifacts {
		a, err := as.read(u, d)
		var differs artifactMismatch
		switch {
		case errors.As(err, &differs):
			return nil, nil
		case err != nil:
			return nil, fmt.Errorf("read %s: %w", as.state.Observed.Ref, err)
		}
		payloads[d.Name] = a.Payload
	}
	return payloads, nil
}

// LastValue returns an artifact of a Unit's last Receipt as references see it, or nil if it is missing or invalid.
func (as Artifacts) LastValue(name, artifact string, wanted resource.GVK) (*document.Node, error) {
	u, r, err := as.lastReceipt(name)
	if err != nil || u == nil || r == nil {
		return nil, err
	}
	d, ok := r.Artifact(artifact)
	if !ok || d.GVK != wanted {
		return nil, nil
	}
	a, err := as.read(u, d)
	var differs artifactMismatch
	switch {
	case errors.As(err, &differs):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", as.state.Observed.Ref, err)
	}
	return a.ReferenceValue(), nil
}

// checkSet checks that the kind, the Receipt and the files agree on the set of artifacts.
func (as Artifacts) checkSet(u *Unit, receipt *Receipt) error {
	kind, _ := resource.UnitKindOf(u.Kind)
	if receipt.Subject.Kind != u.Kind {
		return mismatch("the Receipt of %s on %s is of kind %s, but the Unit is of kind %s", u.Name, as.state.Observed.Ref, receipt.Subject.Kind, u.Kind)
	}
	if len(kind.Artifacts) == 0 && len(receipt.Artifacts) == 0 {
		return nil
	}
	var described, files []string
	for _, d := range receipt.Artifacts {
		if _, ok := kind.Artifacts[d.Name]; !ok {
			return mismatch("the Receipt of %s describes the artifact %q, which kind %s does not make", u.Name, d.Name, u.Kind)
		}
		described = append(described, d.Path)
	}
	if len(described) != len(kind.Artifacts) {
		return mismatch("the Receipt of %s describes %d artifacts, kind %s makes %d", u.Name, len(described), u.Kind, len(kind.Artifacts))
	}
	for _, f := range as.state.Observed.Tree.Files("artifacts/" + u.Name + "/") {
		files = append(files, f.Path)
	}
	slices.Sort(described)
	if !slices.Equal(described, files) {
		return mismatch("the artifact files of %s are %s, but its Receipt describes %s", u.Name, wording.OrNone(files), wording.OrNone(described))
	}
	return nil
}

// value reads an artifact and checks it against its descriptor and its producer. An invalid one is an artifactMismatch.
func (as Artifacts) value(u *Unit, d resource.ArtifactDescriptor) (*document.Node, error) {
	a, err := as.read(u, d)
	if err != nil {
		return nil, err
	}
	producer, err := resource.ProducerOf(u.Unit, u.Name)
	if err != nil {
		return nil, err
	}
	if a.Name != d.Name || a.Producer != producer {
		return nil, mismatch("it was made from another version of its Unit")
	}
	return a.ReferenceValue(), nil
}

// read reads an artifact and checks it against its descriptor only.
func (as Artifacts) read(u *Unit, descriptor resource.ArtifactDescriptor) (*resource.Artifact, error) {
	format := document.FormatOf(descriptor.Path)
	if want := resource.ArtifactPath(u.Name, descriptor.Name, format); descriptor.Path != want || path.Clean(descriptor.Path) != descriptor.Path {
		return nil, mismatch("its path is %q, not %q", descriptor.Path, want)
	}
	data, err := as.state.Observed.Tree.ReadFile(descriptor.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, mismatch("the file does not exist")
	}
	if err != nil {
		return nil, err
	}
	kind, _ := resource.UnitKindOf(u.Kind)
	if descriptor.GVK != kind.Artifacts[descriptor.Name] {
		return nil, mismatch("its type is %s, not %s", descriptor.GVK, kind.Artifacts[descriptor.Name])
	}
	if want := resource.MediaType(descriptor.GVK.Kind, descriptor.Path); descriptor.MediaType != want {
		return nil, mismatch("its media type is %q, not %q", descriptor.MediaType, want)
	}
	if resource.ContentHash(data) != descriptor.Digest {
		return nil, mismatch("its digest is not the described one")
	}
	a, err := resource.DecodeArtifact(descriptor.Path, data)
	if err != nil {
		return nil, mismatch("it breaks its contract: %s", wording.FirstLine(err.Error())) // it becomes part of a stored reason
	}
	return a, nil
}

// madeBy reports whether an artifact names a Unit as its producer, in any version.
func madeBy(a *resource.Artifact, u *Unit) bool {
	return a.Producer.Kind == u.Kind && a.Producer.Name == u.Metadata.Name && a.Producer.QualifiedName == u.Name
}

// authenticate checks that the artifacts of a Receipt belong to it and to the Unit. Those of a stale Receipt were made from an
// earlier document, so they only have to name the Unit as their producer.
func (as Artifacts) authenticate(u *Unit, r *Receipt, observation Observation) error {
	if observation == Current {
		return as.Check(u, r)
	}
	if err := as.checkSet(u, r); err != nil {
		return err
	}
	for _, d := range r.Artifacts {
		a, err := as.read(u, d)
		if err == nil && (a.Name != d.Name || !madeBy(a, u)) {
			err = errors.New("it was made by another Unit")
		}
		if err != nil {
			return fmt.Errorf("artifact %s/%s on %s: %w", u.Name, d.Name, as.state.Observed.Ref, err)
		}
	}
	return nil
}
