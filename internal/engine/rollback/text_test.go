package rollback

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// TestProvenanceIsTheRecordedOne compares with the context that a recorded candidate id was made of.
func TestProvenanceIsTheRecordedOne(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("../../../testdata/vectors/f-promotion/rollback-candidate-id-payload.json")
	if err != nil {
		t.Fatal(err)
	}
	payload, err := document.DecodeLenient("payload.json", data)
	if err != nil {
		t.Fatal(err)
	}
	context := payload.Get("context")
	identity := resource.CandidateIdentity{Operation: payload.Get("operation").Str(), Environment: payload.Get("environment").Str(),
		TargetRef: payload.Get("targetRef").Str(), TargetRevision: payload.Get("targetRevision").Str(), Context: context}
	for _, f := range payload.Get("files").Items() {
		identity.Files = append(identity.Files, resource.InputFile{Path: f.Get("path").Str(), SHA256: f.Get("contentHash").Str()})
	}
	if want, got := "e193ebbe52bb", identity.ID(); got != want {
		t.Errorf("candidate id %s, want %s", got, want)
	}
	b := &Builder{scope: &environment.Scope{Target: environment.Target{Environment: "staging"}}, request: Selection{Reason: "bad release"},
		materialized: []string{"app"}, proof: context.Get("targetObservedRevision").Str()}
	got := b.provenanceOf(context.Get("fromDesiredRevision").Str(), context.Get("targetDesiredRevision").Str())
	if diff := cmp.Diff(string(document.CanonicalJSON(context)), string(document.CanonicalJSON(got))); diff != "" {
		t.Errorf("provenance (-want +got):\n%s", diff)
	}
}
