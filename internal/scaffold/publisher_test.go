package scaffold_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
)

// TestFilesNameThePublisher is not parallel, because it changes the variable that the linker sets.
func TestFilesNameThePublisher(t *testing.T) {
	t.Cleanup(func() { scaffold.SetRelease("") })
	for name, test := range map[string]struct{ release, container, host, schemas string }{
		"a build from source": {"", "gitopsctr/gitopsctr@v1", "gitopsctr/gitopsctr/host@v1", "gitopsctr/gitopsctr/HEAD/"},
		"a release of a fork": {"acme/delivery@v2.10.3", "acme/delivery@v2", "acme/delivery/host@v2", "acme/delivery/v2/"},
	} {
		t.Run(name, func(t *testing.T) {
			scaffold.SetRelease(test.release)
			for action, needs := range map[string]workflowfile.Needs{test.container: {}, test.host: {Host: true}} {
				w := workflowfile.Workflow{Branch: "main", Stages: [][]string{{"dev"}}, Needs: map[string]workflowfile.Needs{"dev": needs}}
				text, warnings, err := w.Update(nil)
				if err != nil || (len(warnings) > 0) != (test.release == "") {
					t.Errorf("want a warning about the unpublished Action only outside a release, got %q, %v", warnings, err)
				}
				if !strings.Contains(string(text), "uses: "+action+"\n") {
					t.Errorf("want the Action %s in:\n%s", action, text)
				}
			}
			documents := []scaffold.Document{scaffold.Project{Name: "shop"}, scaffold.Environment{Name: "dev", ChangeGate: "none"}, scaffold.StackTemplate{Name: "a"},
				scaffold.StackTemplate{Name: "a", Text: []byte("kind: StackTemplate\n")}, scaffold.Stack{Name: "a", Template: "a"}}
			for _, kind := range resource.UnitKinds() {
				documents = append(documents, scaffold.Unit{Environment: "dev", Name: "a", Kind: kind, SourcePath: "."})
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
