package source

import (
	"io/fs"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func TestContentIDs(t *testing.T) {
	t.Parallel()
	base := func() map[string]memoryFile {
		return map[string]memoryFile{
			"m/a.tf": file("a"), "m/sub/b.tf": file("b"), "m/l": link("../shared/x"), "m/dir": link("../shared"), "m/self": link("."), "m/gone": link("nowhere"),
			"shared/x": file("x"), "shared/back": link("../m"), "other": file("o"),
		}
	}
	want := index(t, base()).ID("m")
	for name, test := range map[string]struct {
		change func(map[string]memoryFile)
		same   bool
	}{
		"nothing":                  {func(map[string]memoryFile) {}, true},
		"a file elsewhere":         {func(f map[string]memoryFile) { f["other"] = file("O") }, true},
		"a file":                   {func(f map[string]memoryFile) { f["m/sub/b.tf"] = file("B") }, false},
		"a name":                   {func(f map[string]memoryFile) { delete(f, "m/a.tf"); f["m/c.tf"] = file("a") }, false},
		"the target of a link":     {func(f map[string]memoryFile) { f["shared/x"] = file("X") }, false},
		"a file that comes beside": {func(f map[string]memoryFile) { f["shared/y"] = file("y") }, false},
		"the text of a link":       {func(f map[string]memoryFile) { f["m/gone"] = link("elsewhere") }, false},
	} {
		files := base()
		test.change(files)
		if got := index(t, files).ID("m"); (got == want) != test.same {
			t.Errorf("%s: same %t, want %t", name, got == want, test.same)
		}
	}
	if got := index(t, base()).ID("nowhere"); got != missing {
		t.Errorf("the id of what is not there: %q", got)
	}
}

func TestLinksOut(t *testing.T) {
	t.Parallel()
	x := index(t, map[string]memoryFile{
		"app/main.tf": file(""), "app/in": link("main.tf"), "app/words": link("../shared/words"), "app/modules": link("../modules"), "app/gone": link("nowhere"),
		"shared/words": file("w"), "modules/m/main.tf": file(""),
	})
	for name, test := range map[string]struct {
		inputs []string
		want   []string
	}{
		"all files":        {nil, []string{"modules", "shared/words"}},
		"named inputs":     {[]string{"*.tf", "words"}, []string{"shared/words"}},
		"no link among":    {[]string{"*.tf"}, nil},
		"a faulty pattern": {[]string{"nothing*"}, nil},
	} {
		if diff := cmp.Diff(test.want, x.LinksOut(&resource.Source{Path: "app", Inputs: test.inputs})); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestFileSystemFollowsLinksWithinTheTree(t *testing.T) {
	t.Parallel()
	f := index(t, map[string]memoryFile{
		"app/main.tf": file("text"), "app/dir": link("../shared"), "app/out": link("../../etc/passwd"), "shared/x": file("x"), "shared/l": link("x"),
	}).FileSystem()
	data, err := fs.ReadFile(f, "app/dir/l")
	if err != nil || string(data) != "x" {
		t.Errorf("want x, got %q, %v", data, err)
	}
	var names []string
	entries, err := fs.ReadDir(f, "app")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		names = append(names, fs.FormatDirEntry(e))
	}
	if diff := cmp.Diff([]string{"d dir/", "- main.tf"}, names); diff != "" {
		t.Errorf("entries (-want +got):\n%s", diff)
	}
	for _, name := range []string{"app/out", "/etc/passwd", "../x", "app"} {
		if _, err := fs.ReadFile(f, name); err == nil {
			t.Errorf("%s was read", name)
		}
	}
}
