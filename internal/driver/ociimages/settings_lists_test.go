package ociimages

import (
	"fmt"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestListsOfSettingsHoldOnlyStrings(t *testing.T) {
	t.Parallel()
	const refused = "[latest] holds something else than texts"
	for list, want := range map[string]string{`[latest, "1.10"]`: "[latest 1.10] <nil>", "[latest, 1.10]": refused, `[latest, ""]`: refused, "[latest, [a]]": refused} {
		settings, err := document.Decode("Dockerfile.build.yaml", []byte("tags: "+list))
		if err != nil {
			t.Fatal(err)
		}
		var tags []string
		err = appendStrings(settings.Get("tags"), &tags)
		if got := fmt.Sprint(tags, err); got != want {
			t.Errorf("%s: want %q, got %q", list, want, got)
		}
	}
}
