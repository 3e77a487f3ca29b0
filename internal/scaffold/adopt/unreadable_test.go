package adopt

import (
	"io/fs"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A treeWithPrivate cannot open its directory "private".
type treeWithPrivate struct{ tree }

func (t treeWithPrivate) Open(name string) (fs.File, error) {
	if name == "private" {
		return nil, fs.ErrPermission
	}
	return t.tree.Open(name)
}

func TestUnreadableDirectoryIsNamedAndTheRestAdopted(t *testing.T) {
	t.Parallel()
	repository := treeWithPrivate{treeOf(files{"app/main.tf": s3("app"), "private/main.tf": s3("private")})}
	p, err := Propose(repository, Options{Project: "shop", Environment: "production"})
	if err != nil {
		t.Fatal(err)
	}
	namesIt := func(n scaffold.Note) bool { return n.Text == askUnreadable && slices.Contains(n.Places, "private") }
	if len(p.Units) != 1 || p.Units[0].Name != "app" || !slices.ContainsFunc(p.Notes, namesIt) {
		t.Errorf("want the Unit app and a note about private, got %+v and %+v", p.Units, p.Notes)
	}
}
