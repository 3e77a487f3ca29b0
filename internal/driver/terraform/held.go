package terraform

import (
	"bytes"
	"errors"
	"io"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/base/tftext"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A heldText withholds the output of terraform plan from the log until it can be redacted.
//
// The tool hides sensitive attributes, but prints the same value in clear text where another attribute repeats it. The driver learns
// which values are sensitive only afterwards, from the JSON plan. A heldText therefore logs the refresh progress at once, but from the
// first line that may contain a value, it writes everything to a private file. drain and release later redact and log that file.
type heldText struct {
	log  io.Writer
	mask *driver.Masker
	path string
	file *os.File // nil while nothing is withheld
	err  error
}

// Write takes whole lines. It never fails, because logging must not stop the tool.
func (h *heldText) Write(line []byte) (int, error) {
	if h.file == nil && h.err == nil {
		if !mayHoldValue(line) && !tftext.KindOf(string(line)).IsHeading() {
			return h.log.Write(line)
		}
		h.file, h.err = os.OpenFile(h.path, os.O_CREATE|os.O_RDWR|os.O_TRUNC, privateFile)
	}
	if h.err == nil {
		_, h.err = h.file.Write(line)
	}
	return len(line), nil
}

// mayHoldValue reports whether a line has a quoted string or a heredoc, or starts a diagnostic.
func mayHoldValue(line []byte) bool {
	hasString := bytes.ContainsRune(line, '"') || bytes.Contains(line, []byte("<<"))
	startsDiagnostic := bytes.HasPrefix(line, []byte("Error")) || bytes.HasPrefix(line, []byte("Warning"))
	return hasString || startsDiagnostic
}

// release logs the withheld text.
func (h *heldText) release() {
	if h == nil {
		return
	}
	if err := h.drain(h.log); err != nil {
		_, _ = io.WriteString(h.log, "… the rest of the tool's output is lost: "+err.Error()+" …\n")
	}
}

// drain redacts the withheld text and writes it line by line. It then deletes the file, so a second call writes nothing.
func (h *heldText) drain(to io.Writer) error {
	file, err := h.file, h.err
	h.file, h.err = nil, nil
	if file == nil {
		return err
	}
	lines := driver.NewLines(to, h.mask)
	_, seekErr := file.Seek(0, io.SeekStart)
	_, copyErr := io.Copy(lines, file)
	return errors.Join(err, seekErr, copyErr, lines.Close(), file.Close(), os.Remove(h.path))
}

// withoutValues is a writer that drops the lines that may contain a value, and passes on all others.
type withoutValues struct{ to io.Writer }

func (w withoutValues) Write(line []byte) (int, error) {
	if mayHoldValue(line) {
		return len(line), nil
	}
	return w.to.Write(line)
}
