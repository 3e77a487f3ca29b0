package rollback

import (
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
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
	got := provenanceOf(publish.Rollback{Environment: "staging", Reason: "bad release", Materialized: []string{"app"},
		From: context.Get("fromDesiredRevision").Str(), Target: context.Get("targetDesiredRevision").Str(),
		Proof: context.Get("targetObservedRevision").Str()})
	if diff := cmp.Diff(string(document.CanonicalJSON(context)), string(document.CanonicalJSON(got))); diff != "" {
		t.Errorf("provenance (-want +got):\n%s", diff)
	}
}
