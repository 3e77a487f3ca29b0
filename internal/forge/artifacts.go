package forge

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"net/http"

	"github.com/google/go-github/v94/github"
)

// An Artifact is an archive that a job has uploaded.
type Artifact struct {
	Name string
	// Download returns its files.
	Download func(context.Context) (fs.FS, error)
}

// Artifacts lists the artifacts of a workflow run that have not expired. The token needs actions: read.
//
// Enterprise Server lists them only once the run has ended. Gitea omits those that upload-artifact@v3 has uploaded.
func (r *Repository) Artifacts(ctx context.Context, run int64) (artifacts []Artifact, _ error) {
	for page := 1; page != 0; {
		var listed struct {
			Artifacts []struct {
				ID      int64
				Name    string
				Expired bool
			}
		}
		path := fmt.Sprintf("actions/runs/%d/artifacts?per_page=%d&page=%d", run, pageSize, page)
		next, err := r.get(ctx, "list the artifacts of a workflow run", path, &listed)
		if err != nil {
			return nil, err
		}
		for _, a := range listed.Artifacts {
			if !a.Expired {
				artifacts = append(artifacts, Artifact{a.Name, func(ctx context.Context) (fs.FS, error) { return r.download(ctx, a.ID) }})
			}
		}
		page = next
	}
	return artifacts, nil
}

// download reads an artifact into memory. The forge redirects to its storage, which does not get the token.
func (r *Repository) download(ctx context.Context, artifact int64) (fs.FS, error) {
	const op = "download an artifact"
	var archive bytes.Buffer
	err := r.do(ctx, op, retryable, func() (*github.Response, error) {
		req, err := r.client.NewRequest(ctx, http.MethodGet, fmt.Sprintf("repos/%s/%s/actions/artifacts/%d/zip", r.owner, r.name, artifact), nil)
		if err != nil {
			return nil, err
		}
		archive.Reset() // a retry starts again
		return r.client.Do(req, &archive)
	})
	if err != nil {
		return nil, err
	}
	files, err := zip.NewReader(bytes.NewReader(archive.Bytes()), int64(archive.Len()))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", op, err)
	}
	return files, nil
}
