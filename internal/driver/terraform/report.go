package terraform

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/outfile"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const (
	planName     = "plan.tfplan"
	planTextName = "plan.txt"
	// maxPlanText limits the plan text in comments and summaries, in bytes. plan.txt has no limit.
	maxPlanText = 8 << 20
)

// clearReport creates the report directory and removes the files of an earlier run.
func (s *session) clearReport() error {
	if s.unit.ReportDir == "" {
		return nil
	}
	if err := outfile.MkdirAll(s.unit.ReportDir, privateDir, s.unit.ReportTrees...); err != nil {
		return err
	}
	for _, name := range []string{planName, planTextName} {
		if err := outfile.Remove(filepath.Join(s.unit.ReportDir, name), s.unit.ReportTrees...); err != nil {
			return err
		}
	}
	return nil
}

// writeReport calls write with a file of the report directory, or with io.Discard if no report was requested.
func (s *session) writeReport(name string, write func(io.Writer) error) error {
	if s.unit.ReportDir == "" {
		return write(io.Discard)
	}
	f, err := outfile.Create(filepath.Join(s.unit.ReportDir, name), privateFile, s.unit.ReportTrees...)
	if err == nil {
		err = errors.Join(write(f), f.Close())
	}
	if err != nil {
		return &driver.Error{Op: "write the report", Err: err}
	}
	return nil
}

func (s *session) reportFailure(output string) error {
	return s.writeReport(planTextName, func(w io.Writer) error {
		_, err := io.WriteString(w, output)
		return err
	})
}

// reportPlan releases the plan's output to the log, sets p.text and writes the report files.
func (s *session) reportPlan(p *plan) error {
	text := &headBuffer{limit: maxPlanText}
	err := s.writeReport(planTextName, func(file io.Writer) error {
		section := &planSection{to: io.MultiWriter(text, file)}
		to := io.MultiWriter(s.unit.Log, section)
		if p.origin == fromState { // not all secrets are known, and a for_each key in the refresh progress may be one
			to = withoutValues{to}
		}
		return errors.Join(s.held.drain(to), section.err)
	})
	if trimmed := strings.TrimSpace(text.String()); trimmed != "" {
		p.text = trimmed + "\n"
	}
	if err != nil || !p.saved || s.unit.ReportDir == "" {
		return err
	}
	return s.writeReport(planName, func(w io.Writer) error {
		in, err := os.Open(s.planFile)
		if err != nil {
			return err
		}
		_, err = io.Copy(w, in)
		return errors.Join(err, in.Close())
	})
}

// A headBuffer keeps the first bytes written to it.
type headBuffer struct {
	data    strings.Builder
	limit   int
	dropped int64
}

func (b *headBuffer) Write(p []byte) (int, error) {
	if b.dropped == 0 && b.data.Len()+len(p) <= b.limit {
		b.data.Write(p)
	} else {
		b.dropped += int64(len(p))
	}
	return len(p), nil
}

func (b *headBuffer) String() string {
	if b.dropped == 0 {
		return b.data.String()
	}
	return fmt.Sprintf("%s\n… %d more bytes left out; a report directory gets the whole text …\n", b.data.String(), b.dropped)
}
