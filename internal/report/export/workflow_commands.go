package export

import (
	"fmt"
	"io"
	"strconv"

	"github.com/sethvargo/go-githubactions"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// WriteCommands writes problems as escaped workflow commands, which GitHub shows as annotations.
func WriteCommands(w io.Writer, problems []report.Problem) error {
	for _, p := range problems {
		command := githubactions.Command{Name: string(p.Severity), Message: sarifText(p), Properties: githubactions.CommandProperties{}}
		if p.Position.File != "" {
			command.Properties["file"] = p.Position.File
			if p.Position.Line > 0 {
				command.Properties["line"] = strconv.Itoa(p.Position.Line)
				command.Properties["col"] = strconv.Itoa(max(p.Position.Column, 1))
			}
		}
		if _, err := fmt.Fprintln(w, command.String()); err != nil {
			return fmt.Errorf("write annotations: %w", err)
		}
	}
	return nil
}
