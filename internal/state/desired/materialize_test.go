package desired

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A recordedRenderer returns a fixed payload and records its requests.
type recordedRenderer struct {
	payload Payload
	err     error
	asked   []Rendering
}

func (r *recordedRenderer) Materializes(kind string) bool { return kind == "KubernetesManifests" }

func (r *recordedRenderer) Materialize(_ context.Context, asked Rendering) (Payload, error) {
	r.asked = append(r.asked, asked)
	return r.payload, r.err
}

// recordedPayload returns the payload and metadata of cm in the vectors.
func recordedPayload(t testing.TB) Payload {
	t.Helper()
	first := vectorPlane(t, "b-apply-references/desired/first")
	u, err := resource.DecodeUnit("cm.yaml", []byte(first["units/cm.yaml"]))
	check(t, err)
	m := u.Spec.Get("materialization")
	return Payload{Files: map[string][]byte{"cm.yaml": []byte(first["materialized/cm/cm.yaml"])}, MediaType: m.Get("mediaType").Str(), Metadata: m.Get("metadata")}
}

// TestMaterializedVector builds the whole recorded first tree, the payload of cm and the digest in its document included.
func TestMaterializedVector(t *testing.T) {
	t.Parallel()
	first := vectorPlane(t, "b-apply-references/desired/first")
	in := vectorSetting(t).input(t)
	renderer := &recordedRenderer{payload: recordedPayload(t)}
	in.Materializer = renderer
	c, err := Resolve(t.Context(), in)
	check(t, err)
	if diff := cmp.Diff(first, after(c, nil)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if len(renderer.asked) != 1 {
		t.Fatalf("want one rendering, got %d", len(renderer.asked))
	}
	asked := renderer.asked[0]
	if asked.Unit != "cm" || asked.Kind != "KubernetesManifests" || asked.Source.Path != "k8s" || asked.Source.Revision != revision || !asked.Spec.Get("materialization").IsNull() {
		t.Errorf("asked for %s %s at %s of %s: %s", asked.Kind, asked.Unit, asked.Source.Path, asked.Source.Revision, document.CanonicalJSON(asked.Spec))
	}

	in = vectorSetting(t).input(t)
	in.State, in.Materializer = state(t, first, nil), &recordedRenderer{err: errors.New("rendered again")}
	if c, err = Resolve(t.Context(), in); err != nil {
		t.Fatalf("nothing changed: want the payload kept, got %v", err)
	}
	if edits := c.Edits(); len(edits) != 0 {
		t.Errorf("nothing changed: want no edits, got %v", edits)
	}
}

// TestChangedPayloadReplacesTheOldOne: no file of the old payload stays.
func TestChangedPayloadReplacesTheOldOne(t *testing.T) {
	t.Parallel()
	s := vectorSetting(t)
	s.desired = vectorPlane(t, "b-apply-references/desired/first")
	s.authored["cm.yaml"] = strings.Replace(s.authored["cm.yaml"], "type: plain", "type: plain, allowSecrets: true", 1)
	in := s.input(t)
	payload := recordedPayload(t)
	payload.Files = map[string][]byte{"sub/other.yaml": []byte("x: 1\n")}
	in.Materializer = &recordedRenderer{payload: payload}
	c, err := Resolve(t.Context(), in)
	check(t, err)
	got := after(c, s.desired)
	if _, kept := got["materialized/cm/cm.yaml"]; kept || got["materialized/cm/sub/other.yaml"] != "x: 1\n" {
		t.Errorf("want the new file only, got %v", got)
	}
	want := resource.MaterializationDigest([]resource.InputFile{{Path: "sub/other.yaml", Mode: "100644", SHA256: document.SHA256Hex([]byte("x: 1\n"))}})
	if got := c.Unit("cm").Spec.Path("materialization", "digest").Str(); got != want {
		t.Errorf("digest: want %s, got %s", want, got)
	}
}

func TestRenderingFails(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name     string
		renderer recordedRenderer
		want     string
	}{
		{"a fault of the document has its place", recordedRenderer{err: &document.Error{Pointer: "/spec/materialize/type", Message: "no such chart"}}, "cm.yaml:6:17: /spec/materialize/type: no such chart"},
		{"no files", recordedRenderer{}, "Unit cm: its KubernetesManifests driver rendered no files"},
		{"a file that leaves the payload", recordedRenderer{payload: Payload{Files: map[string][]byte{"../../units/net.yaml": nil}}}, "not a path inside the payload"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			in := vectorSetting(t).input(t)
			in.Materializer = &tc.renderer
			c, err := Resolve(t.Context(), in)
			if tc.renderer.err != nil { // it fails only its Unit
				check(t, err)
				d, _ := c.Decision("cm")
				err = d.Err
			}
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("want %q, got %v", tc.want, err)
			}
		})
	}
}

// A new Unit of a kind without a Materializer is an error.
func TestMissingRenderer(t *testing.T) {
	t.Parallel()
	_, err := Resolve(t.Context(), vectorSetting(t).input(t))
	if err == nil || !strings.Contains(err.Error(), "does not render KubernetesManifests Units") {
		t.Errorf("want a fault at the kind, got %v", err)
	}
}

// A Unit that replaces one of another kind is rendered only as a check, because the old Unit keeps the name until it is destroyed.
func TestBlockedUnitPublishesNoPayload(t *testing.T) {
	t.Parallel()
	first := vectorPlane(t, "b-apply-references/desired/first")
	s := vectorSetting(t)
	s.desired = plane{"units/cm.yaml": strings.Replace(first["units/net.yaml"], "name: net", "name: cm", 1)}
	in := s.input(t)
	renderer := &recordedRenderer{payload: recordedPayload(t)}
	in.Materializer = renderer
	c, err := Resolve(t.Context(), in)
	check(t, err)
	if len(renderer.asked) != 1 {
		t.Errorf("want one rendering, got %d", len(renderer.asked))
	}
	if payload, published := after(c, s.desired)["materialized/cm/cm.yaml"]; published {
		t.Errorf("want no payload beside the old Unit, got %q", payload)
	}
}
