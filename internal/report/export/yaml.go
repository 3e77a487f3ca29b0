package export

import (
	"bytes"
	"fmt"
	"io"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// WriteYAML writes the fields of WriteJSON as YAML, with sorted keys.
func WriteYAML(w io.Writer, run report.Run) error {
	var data bytes.Buffer
	if err := WriteJSON(&data, run); err != nil {
		return err
	}
	text, err := yaml.JSONToYAML(data.Bytes())
	if err != nil {
		return fmt.Errorf("write the run as YAML: %w", err)
	}
	if _, err := w.Write(text); err != nil {
		return fmt.Errorf("write the run as YAML: %w", err)
	}
	return nil
}
