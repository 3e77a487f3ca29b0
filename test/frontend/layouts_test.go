package frontend

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// layouts are small projects that are built like the public frontends that they are named after. Each file in testdata has the
// project, and the Unit that builds it. The page shows the word First.
var layouts = []struct {
	name string
	// lock writes the lock file, and edit is the file with the word on the page.
	lock, edit string
	// node is the variable with the directory of another Node.js, or "".
	node string
}{
	{"excalidraw", "yarn install", "packages/canvas/index.js", "GITOPSCTR_TEST_NODE_22"},
	{"it-tools", "pnpm install --lockfile-only", "src/main.js", ""},
	{"cyberchef", "npm install --package-lock-only --ignore-scripts", "src/web/main.js", ""},
	{"jest", "yarn install --no-immutable --mode update-lockfile", "docs/intro.md", ""},
	{"opencode", "bun install --lockfile-only", "packages/ui/index.js", ""},
	{"npm-workspace", "npm install --package-lock-only", "packages/ui/index.js", ""},
}

const layoutSite = `apiVersion: unit.gitopsctr.io/v1
kind: FrontendS3Cloudfront
metadata: {name: site}
spec:
  inputs:
    bundle:
      fromArtifact: {unit: web, name: frontend, apiVersion: artifact.gitopsctr.io/v1, kind: FrontendBundle, pointer: /bundle/uri}
    bucket: site
    distributionId: E1
    url: `

func TestLayouts(t *testing.T) {
	t.Parallel()
	for _, layout := range layouts {
		t.Run(layout.name, func(t *testing.T) {
			t.Parallel()
			s := &shop{world: newWorld(t), clone: filepath.Join(t.TempDir(), "shop"), remote: gittest.Bare(t)}
			path := os.Getenv("PATH")
			if layout.node != "" {
				path = os.Getenv(layout.node) + string(filepath.ListSeparator) + path
			}
			url := s.writeLayout(layout.name)
			lock := exec.CommandContext(t.Context(), "sh", "-c", layout.lock)
			lock.Dir, lock.Env = s.clone, append(npmEnv(), "PATH="+path, "HOME="+s.home)
			if out, err := lock.CombinedOutput(); err != nil {
				t.Fatalf("%s: %v\n%s", layout.lock, err, out)
			}
			gittest.Clone(t, s.clone, s.remote)
			for _, word := range []string{"First", "Second"} {
				s.replace(layout.edit, "First", word)
				s.push(word)
				out := s.run(path, "converge", "--environment", "dev", "--yes")
				if s.says(out, `RESULT   CLEAN: 2/2 units`); strings.Contains(out, "    WARN ") {
					t.Errorf("want no warning in:\n%s", out)
				}
				if page := s.browse(url); !strings.Contains(page, "<h1>"+word+"</h1>") {
					t.Errorf("want %s on the page, got:\n%s", word, page)
				}
			}
		})
	}
}

// writeLayout writes a layout and the other documents of its Project, and returns the address of its site.
func (s *shop) writeLayout(name string) string {
	s.t.Helper()
	archive, err := txtar.ParseFile("testdata/" + name + ".txtar")
	if err != nil {
		s.t.Fatal(err)
	}
	const dev = "deployment/environments/dev/"
	url := s.newSite("site", "E1")
	files := map[string]string{dev + "units/site.yaml": layoutSite + url + "\n", ".gitignore": "node_modules\n.yarn/*.gz\n"}
	for _, name := range []string{"gitopsctr.yaml", dev + "environment.yaml"} {
		data, err := os.ReadFile("testdata/react/" + name)
		if err != nil {
			s.t.Fatal(err)
		}
		files[name] = string(data)
	}
	for _, f := range archive.Files {
		files[f.Name] = string(f.Data)
	}
	files[dev+"units/web.yaml"] = "apiVersion: unit.gitopsctr.io/v1\nkind: ViteOciBundle\nmetadata: {name: web}\n" +
		files["unit"] + "  publish: {repository: " + s.registry + "/web}\n"
	delete(files, "unit")
	for name, text := range files {
		gittest.Write(s.t, filepath.Join(s.clone, name), text)
	}
	return url
}
