package forecast

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// The plan of a Unit that copies an image knows its digest. Its consumers are still planned without that value, because the image is not
// in the target's registry yet, and their tools may look for it there. Their diffs show the value all the same.

// expectedValues returns driver.Upstream.Expected for a Unit.
func (k *knowledge) expectedValues(name string) map[string]string {
	d := k.decision(name)
	if d == nil {
		return nil
	}
	expected := map[string]string{}
	for _, ref := range substituted(d) {
		producer := k.predictions[ref.Unit]
		artifact := producer.artifacts[ref.Name]
		if ref.Kind != expression.FromArtifact || artifact == nil || producer.guessed {
			continue
		}
		if value, err := ref.ValueIn(artifact); err == nil && value.Str() != "" { // any other value stays unknown
			expected[ref.At] = value.Str()
		}
	}
	return expected
}

// shownDocument returns the next document of a Unit as its diff shows it.
func (k *knowledge) shownDocument(u *observed.Unit) []byte {
	expected := k.expectedValues(u.Name)
	if len(expected) == 0 {
		return documentBytes(k.next, u)
	}
	shown := *u.Unit
	for pointer, value := range expected {
		shown.Spec = shown.Spec.WithAt(pointer, document.NewString(value))
	}
	data, err := shown.Encode(document.FormatOf(u.Path))
	if err != nil {
		return documentBytes(k.next, u)
	}
	return data
}
