package registry

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

func TestImmutableTagsAreRecognisedInEachWording(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]bool{
		"The image tag 'v1' cannot be overwritten because the repository is immutable.": true, // ECR
		"cannot update tag v1. The repository has enabled tag immutability":             true, // Google's Artifact Registry
		"the manifest of team/immutability is invalid":                                  false,
	} {
		response := &transport.Error{StatusCode: http.StatusBadRequest, Errors: []transport.Diagnostic{{Message: message}}}
		err := New(Options{}).Open(false).PushError("push", Repository{}, response)
		if got := strings.Contains(err.Error(), "remove it from the Unit's tags"); got != want {
			t.Errorf("want the remedy for immutable tags: %t, got %v", want, err)
		}
	}
}
