package ownership

import (
	"context"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// backendDriver claims what the file "backend" of a source says, and counts how often it was asked.
type backendDriver struct {
	drivertest.Stub
	asked *int
}

func (backendDriver) Capabilities() driver.Capabilities { return driver.Capabilities{Claims: true} }

func (d backendDriver) Analyze(s driver.Subject) driver.Analysis {
	*d.asked++
	data, _ := s.Tree.ReadFile("backend")
	return driver.Analysis{Claim: &driver.Claim{Key: string(data)}}
}

// present is the source of a run.
type present struct{ fstest.MapFS }

func (p present) ID(string) string              { return string(p.MapFS["backend"].Data) }
func (present) Real(name string) (string, bool) { return name, true }

// oneUnit is a desired tree with one Unit.
type oneUnit struct{}

func (oneUnit) Files(string) []gitstate.File {
	return []gitstate.File{{Path: "units/a.yaml", Blob: "1", Mode: 0o644}}
}
func (oneUnit) ReadFile(string) ([]byte, error) { return nil, fs.ErrNotExist }

// A claim that was read from one source says nothing of what another source would show: a teardown that took it for that could destroy
// what the Unit still has.
func TestClaimsAreOfTheSourceThatIsAskedFor(t *testing.T) {
	t.Parallel()
	asked := 0
	s := NewAnalyzer(nil, driver.NewRegistry(backendDriver{asked: &asked}))
	unit := &resource.Unit{Kind: "Terraform", Spec: document.NewMap(document.NewField("source",
		document.NewMap(document.NewField("path", document.NewString("app")), document.NewField("revision", document.NewString(strings.Repeat("a", 40))))))}
	for i, backend := range []string{"old", "new", "old"} {
		from := Origin{Environment: "dev", Run: "dev", Ref: "desired",
			Present: present{fstest.MapFS{"backend": &fstest.MapFile{Data: []byte(backend)}}}}
		found, err := s.Desired(context.Background(), from, oneUnit{}, func(string) *resource.Unit { return unit })
		if err != nil || len(found) != 1 || found[0].Claim.Key != backend {
			t.Fatalf("look %d: want the claim %q, got %+v, %v", i, backend, found, err)
		}
	}
	if asked != 2 {
		t.Errorf("want each source to be analyzed once, got %d analyses", asked)
	}
}
