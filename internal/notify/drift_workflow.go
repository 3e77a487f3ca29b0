package notify

import (
	"bytes"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
)

var workflowName = regexp.MustCompile(`(?m)^name:[ \t]*["']?([^"'\n#]+)`)

// reapplyWorkflow returns the name and URL of a manual workflow that reapplies a Unit, or empty strings. The drift issue links to it. It
// takes the first workflow file that contains the words workflow_dispatch and reapply.
func (n Notifier) reapplyWorkflow(workspace string) (name, address string) {
	if workspace == "" || n.ServerURL == "" || n.Repository == "" {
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
			if err != nil || !bytes.Contains(data, []byte("workflow_dispatch")) || !bytes.Contains(data, []byte("reapply")) {
				continue
			}
			name = f.Name()
			if m := workflowName.FindSubmatch(data); m != nil {
				name = strings.TrimSpace(string(m[1]))
			}
			page := "/actions/workflows/" + f.Name()
			if strings.HasSuffix(n.APIURL, "/api/v1") { // Gitea and Forgejo
				page = "/actions?workflow=" + f.Name()
			}
			return name, n.ServerURL + "/" + n.Repository + page
		}
	}
	return "", ""
}
