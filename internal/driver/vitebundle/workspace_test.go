package vitebundle

import (
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func TestExternalInputsOfWorkspaces(t *testing.T) {
	t.Parallel()
	packages := []string{"libs/icons", "libs/ui"}
	for name, test := range map[string]struct {
		files map[string]string
		want  []string
	}{
		"npm": {map[string]string{"package.json": `{"workspaces": ["apps/*", "./libs/*/"]}`, "package-lock.json": "", ".npmrc": ""},
			append([]string{"package.json", ".npmrc", "package-lock.json"}, packages...)},
		"Yarn's long form": {map[string]string{"package.json": `{"workspaces": {"packages": ["*/*"]}}`, "yarn.lock": ""},
			append([]string{"package.json", "yarn.lock"}, packages...)},
		"pnpm with an exclusion": {map[string]string{"pnpm-workspace.yaml": "packages: ['**', '!libs/icons']", "pnpm-lock.yaml": ""},
			[]string{"pnpm-workspace.yaml", "pnpm-lock.yaml", "libs/ui"}},
		"its own lock file": {map[string]string{"package.json": `{"workspaces": ["*/*"]}`, "bun.lock": "", "apps/web/package-lock.json": ""}, nil},
		"not a member":      {map[string]string{"package.json": `{"workspaces": ["libs/*"]}`, "bun.lock": ""}, nil},
		"an invalid root":   {map[string]string{"package.json": `{`, "bun.lock": ""}, nil},
	} {
		tree := fstest.MapFS{
			"apps/web/package.json":   {Data: []byte(`{"name": "web", "dependencies": {"ui": "*", "react": "19"}}`)},
			"apps/api/package.json":   {Data: []byte(`{"name": "api"}`)},
			"libs/ui/package.json":    {Data: []byte(`{"name": "ui", "devDependencies": {"icons": "workspace:*"}}`)},
			"libs/icons/package.json": {Data: []byte(`{"name": "icons", "peerDependencies": {"ui": "*"}}`)},
		}
		for file, text := range test.files {
			tree[file] = &fstest.MapFile{Data: []byte(text)}
		}
		var got []string
		for _, part := range workspaceOf(tree, "apps/web").externalInputs() {
			got = append(got, part.Path)
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestFilesThatOnlyTheInstallationReads(t *testing.T) {
	t.Parallel()
	tree := fstest.MapFS{
		"package.json":           {Data: []byte(`{"workspaces": ["apps/*"], "devDependencies": {"tool": "*"}}`)},
		"package-lock.json":      {},
		"apps/web/package.json":  {Data: []byte(`{"name": "web"}`)},
		"apps/api/package.json":  {Data: []byte(`{"name": "api", "bin": {"serve": "./bin/serve.js"}}`)},
		"apps/cli/package.json":  {Data: []byte(`{"name": "cli", "bin": "main.js"}`)},
		"apps/tool/package.json": {Data: []byte(`{"name": "tool", "bin": "main.js"}`)},
	}
	want := []string{"apps/api/package.json", "apps/api/bin/serve.js", "apps/cli/package.json", "apps/cli/main.js", "apps/tool/package.json"}
	if diff := cmp.Diff(want, workspaceOf(tree, "apps/web").installedFiles()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	tree["apps/web/package-lock.json"] = &fstest.MapFile{}
	if diff := cmp.Diff([]string{"apps/package.json", "package.json"}, workspaceOf(tree, "apps/web").installedFiles()); diff != "" {
		t.Errorf("with its own lock file (-want +got):\n%s", diff)
	}
}
