package vitebundle

import (
	"io/fs"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Analyze checks the spec, and finds the files of the Unit's workspace.
func (*Driver) Analyze(s driver.Subject) driver.Analysis {
	spec := document.As[spec](s.Spec)
	analysis := driver.Analysis{Invalid: spec.check(), HarmlessTeardown: true, Retention: "its published bundles stay",
		EmbeddedSecrets: embeddedSecrets(s.Spec), Files: func() driver.FileUsage { return driver.FileUsage{Needs: fileNeed} }}
	dir := path.Clean(spec.Source.Path)
	if s.Tree == nil || !fs.ValidPath(dir) {
		return analysis
	}
	w := workspaceOf(s.Tree, dir)
	analysis.ExternalInputs = w.externalInputs
	analysis.SoughtInputs = w.soughtInputs
	analysis.Files = func() driver.FileUsage { return driver.FileUsage{Needs: fileNeed, Incidental: w.installedFiles()} }
	if spec.Build.Commands == nil {
		analysis.Broken = w.checkNpm()
	}
	return analysis
}

// fileNeed implements driver.FileUsage.Needs for a file that the user's working tree has, but the Unit's checkout lacks. The build may
// read any such file, so the result is Optional, which causes a warning. The exception are files that Git ignores, apart from .env
// files: they are probably build results, which the driver's own build creates again.
func fileNeed(file driver.LocalFile) driver.Need {
	if file.Converted || strings.HasPrefix(path.Base(file.Path), ".env") || !file.Ignored() {
		return driver.Optional
	}
	return driver.Unneeded
}

// Programs implements driver.ProgramLister.
func (*Driver) Programs(s driver.Subject) driver.Programs {
	spec := document.As[spec](s.Spec)
	programs := driver.Programs{Scripts: spec.Build.Commands, Build: path.Join(spec.Source.Path, spec.output())}
	if spec.Build.Commands == nil || spec.nodeVersion() != "" {
		programs.Named = []driver.Program{{Name: "node", Version: spec.nodeVersion()}}
	}
	return programs
}
