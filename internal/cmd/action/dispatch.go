package action

import (
	"bytes"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
)

var workflowName = regexp.MustCompile(`(?m)^name:[ \t]*["']?([^"'\n#]+)`)

// reapplies finds a workflow of the repository that runs a Unit again when somebody starts it by hand, as our example does, and the
// address of its page; both are "" when there is none. workspace is the repository's worktree.
func reapplies(workspace string, event Event) (name, address string) {
	if workspace == "" || event.ServerURL == "" || event.Repository == "" {
		return "", ""
	}
	root, err := os.OpenRoot(workspace)
	if err != nil {
		return "", ""
	}
	defer func() { _ = root.Close() }() // it was only read from
	for _, dir := range []string{".github/workflows", ".gitea/workflows", ".forgejo/workflows"} {
		files, err := fs.ReadDir(root.FS(), dir)
		if err != nil {
			continue
		}
		for _, f := range files {
			data, err := fs.ReadFile(root.FS(), path.Join(dir, f.Name()))
			if err != nil || !bytes.Contains(data, []byte("workflow_dispatch")) || !bytes.Contains(data, []byte("reapply:")) {
				continue
			}
			name = f.Name()
			if m := workflowName.FindSubmatch(data); m != nil {
				name = strings.TrimSpace(string(m[1]))
			}
			page := "/actions/workflows/" + f.Name()
			if strings.HasSuffix(event.APIURL, "/api/v1") { // Gitea and Forgejo
				page = "/actions?workflow=" + f.Name()
			}
			return name, event.ServerURL + "/" + event.Repository + page
		}
	}
	return "", ""
}
