package terraform

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// writeVariables stores the Unit's variables in a file, which keeps them off the command line.
func (s *session) writeVariables() error {
	s.varFiles = slices.Clone(s.spec.VarFiles)
	if len(s.spec.Variables.Fields()) == 0 {
		return nil
	}
	file := filepath.Join(s.unit.TempDir, "unit.tfvars.json")
	s.varFiles = append(s.varFiles, file)
	return os.WriteFile(file, document.CanonicalJSON(s.spec.Variables), privateFile)
}

// variableFlags returns the -var-file flags for a subcommand, or nil if it does not need or accept them.
func (s *session) variableFlags(command string) []string {
	var needed bool
	switch command {
	case "init", "plan", "import", "console", "refresh", "test":
		needed = true
	case "apply": // of a saved plan, for which older versions reject variables
		needed = s.features.Ephemeral || s.features.Encryption && s.earlyVariables
	case "show", "output", "state", "force-unlock", "taint", "untaint", "graph", "providers", "validate", "get":
		needed = s.earlyVariables
	}
	if !needed {
		return nil
	}
	var flags []string
	for _, file := range s.varFiles {
		flags = append(flags, "-var-file="+file)
	}
	return flags
}

// detectEarlyVariables finds out whether the tool accepts variables for backends, module sources and encryption.
func (s *session) detectEarlyVariables(ctx context.Context) error {
	if s.tool.product != OpenTofu || len(s.varFiles) == 0 {
		return nil
	}
	version, err := s.driver.tools.version(ctx, s.tool, s.dir, "")
	s.earlyVariables = !strings.HasPrefix(version, "1.6.") && !strings.HasPrefix(version, "1.7.") // 1.6 is its first release
	return err
}

// uploadVariables moves the variable files into the module, because backend "remote" rejects -var-file. The tool loads
// *.auto.tfvars in lexical order, so the names sort after the module's own files.
func (s *session) uploadVariables() error {
	root, err := os.OpenRoot(s.dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	for i, file := range s.varFiles {
		if !filepath.IsAbs(file) {
			file = filepath.Join(s.dir, file)
		}
		data, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		name := fmt.Sprintf("zzzz-gitopsctr-%04d.auto.tfvars", i)
		if strings.HasSuffix(file, ".json") {
			name += ".json"
		}
		if err := root.WriteFile(name, data, privateFile); err != nil {
			return err
		}
	}
	s.varFiles = nil
	return nil
}
