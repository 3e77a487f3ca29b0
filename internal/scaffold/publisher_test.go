package scaffold

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// TestFilesNameThePublisher is not parallel, because it changes the variable that the linker sets.
func TestFilesNameThePublisher(t *testing.T) {
	t.Cleanup(func() { release = "" })
	for name, test := range map[string]struct{ release, container, host, schemas string }{
		"a build from source": {"", "gitopsctr/gitopsctr@v1", "gitopsctr/gitopsctr/host@v1", "gitopsctr/gitopsctr/HEAD/"},
		"a release of a fork": {"acme/delivery@v2.10.3", "acme/delivery@v2", "acme/delivery/host@v2", "acme/delivery/v2/"},
	} {
		t.Run(name, func(t *testing.T) {
			release = test.release
			if container, host := defaultAction().uses(false), defaultAction().uses(true); container != test.container || host != test.host {
				t.Errorf("want the Actions %s and %s, got %s and %s", test.container, test.host, container, host)
			}
			if _, warnings, err := exampleWorkflow().Update(nil); err != nil || (len(warnings) > 0) != (release == "") {
				t.Errorf("want a warning about the unpublished Action only outside a release, got %q, %v", warnings, err)
			}
			documents := []Document{Project{Name: "shop"}, Environment{Name: "dev", ChangeGate: "none"}, StackTemplate{Name: "a"},
				StackTemplate{Name: "a", Text: []byte("kind: StackTemplate\n")}, Stack{Name: "a", Template: "a"}}
			for _, kind := range resource.UnitKinds() {
				documents = append(documents, Unit{Environment: "dev", Name: "a", Kind: kind, SourcePath: "."})
			}
			for _, d := range documents {
				url := document.SchemaDirective([]byte(d.YAML()))
				file, ours := strings.CutPrefix(url, "https://raw.githubusercontent.com/"+test.schemas)
				if _, err := os.Stat(filepath.Join("../..", file)); !ours || err != nil {
					t.Errorf("%T names %s, which is not a file of %s: %v", d, url, test.schemas, err)
				}
			}
		})
	}
}
