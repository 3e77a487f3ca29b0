package action

import (
	"errors"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/export"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// changedUnits returns the Units that a run changed, or would change.
func changedUnits(run report.Run) []string {
	return report.Matching(run, func(u report.UnitResult) bool { return u.WasApplied() || u.WasDeleted() || wouldChange(u) })
}

// wouldChange reports whether a plan expects a Unit to change.
func wouldChange(u report.UnitResult) bool {
	forecast := u.Forecast
	switch {
	case forecast == nil:
		return u.Outcome == report.Planned
	case forecast.Teardown, forecast.Certainty == report.Deferred:
		return true
	case u.Outcome != report.Planned:
		return false
	}
	return u.Changes.Any() || forecast.Changed || forecast.Certainty == report.DocumentOnly
}

// savePlanFiles writes a plan as JSON and Markdown to the report directory. It returns the JSON file's path, or "". The path is
// relative to the workspace if possible, so that it works outside the container.
func (b *batch) savePlanFiles(req Request, run report.Run) string {
	if req.ReportDir == "" || (req.Operation != params.Plan && req.Operation != params.Verify) {
		return ""
	}
	dir := platform.Absolute(req.Directory, req.ReportDir)
	name := string(req.Operation) + "-" + req.Environment
	if err := writePlanFiles(filepath.Join(dir, name), run, req.Directory, b.gh.Getenv("GITHUB_WORKSPACE")); err != nil {
		b.warnOf(err, "the report directory has no plan")
		return ""
	}
	file := filepath.Join(dir, name+".json")
	if workspace := b.gh.Getenv("GITHUB_WORKSPACE"); workspace != "" {
		if rel, err := filepath.Rel(workspace, file); err == nil && filepath.IsLocal(rel) {
			return filepath.ToSlash(rel)
		}
	}
	return filepath.ToSlash(file)
}

func writePlanFiles(stem string, run report.Run, trees ...string) error {
	data := &strings.Builder{}
	if err := export.WriteJSON(data, run); err != nil {
		return err
	}
	page := markdown.Comment(run, markdown.Options{Limit: markdown.SummaryLimit})
	return errors.Join(
		outfile.Write(stem+".json", []byte(data.String()), 0o644, trees...),
		outfile.Write(stem+".md", []byte(page), 0o644, trees...),
	)
}
