package source

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func withSubmodules() map[string]memoryFile {
	return map[string]memoryFile{
		"app/main.tf": file(""), "linked": link("vendor/library"),
		"vendor/README": file(""), "vendor/library": {mode: ModeSubmodule},
		"site/index.html": file(""), "site/theme": {mode: ModeSubmodule},
	}
}

func TestExtraInputsSelectSubmodules(t *testing.T) {
	t.Parallel()
	x := index(t, withSubmodules())
	library, theme := []string{"vendor/library"}, []string{"site/theme", "site/theme"}
	for name, tc := range map[string]struct {
		source resource.Source
		want   []string
		err    error
	}{
		"by name":                  {source: resource.Source{Path: "app", ExtraInputs: []string{"vendor/library/"}}, want: library},
		"by its parent":            {source: resource.Source{Path: "app", ExtraInputs: []string{"vendor"}}, want: library},
		"by a path inside":         {source: resource.Source{Path: "app", ExtraInputs: []string{"vendor/library/network"}}, want: library},
		"by a recursive pattern":   {source: resource.Source{Path: "app", ExtraInputs: []string{"vendor/**/*.tf"}}, want: library},
		"behind a link":            {source: resource.Source{Path: "app", ExtraInputs: []string{"linked/*.tf"}}, want: library},
		"in the Unit's directory":  {source: resource.Source{Path: "site", ExtraInputs: []string{"site/theme"}}, want: theme},
		"entered by source.inputs": {source: resource.Source{Path: "site", Inputs: []string{"**/*.html"}, ExtraInputs: []string{"site/theme"}}, want: theme},
		"another one is listed":    {source: resource.Source{Path: "site", ExtraInputs: library}, err: ErrSubmodule},
		"its name is misspelled":   {source: resource.Source{Path: "site", ExtraInputs: []string{"site/them"}}, err: ErrMissing},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			selected, err := x.Select(&tc.source)
			if !errors.Is(err, tc.err) {
				t.Fatalf("want %v, got %v", tc.err, err)
			}
			var got []string
			for _, in := range selected {
				if in.File.Mode == ModeSubmodule {
					got = append(got, in.File.Path)
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestSubmoduleIsHashedByItsCommit(t *testing.T) {
	t.Parallel()
	commit := File{Path: "library", Mode: ModeSubmodule, Blob: "0123456789012345678901234567890123456789"}
	got, err := (&Hasher{}).Hash(t.Context(), index(t, nil), []Input{{Path: "/library", File: commit}})
	if err != nil {
		t.Fatal(err)
	}
	want := []resource.InputFile{{Path: "/library", Mode: "160000", SHA256: "fb526cd4ad0ec978c1a9e78f7c0728711139978424d618eb228be59e21188970"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
