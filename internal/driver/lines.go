package driver

import (
	"bytes"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/base/excerpt"
)

// maxLine is the length in bytes of the longest line that is forwarded whole. Longer lines are split.
const maxLine = 64 << 10

// lineWriter splits a stream into lines and writes each to the sink with one Write. Lines are redacted, valid UTF-8, of
// bounded length and without a trailing carriage return.
type lineWriter struct {
	sink    io.Writer
	mask    *Masker
	pending []byte
	// excerpt, if set, also receives the lines.
	excerpt *excerpt.Builder
	// err is the first error of the sink.
	err error
}

// NewLines returns a writer that redacts and forwards whole lines. Close flushes the last line and returns the first write error.
func NewLines(to io.Writer, mask *Masker) io.WriteCloser {
	return newLineWriter(to, mask)
}

func newLineWriter(sink io.Writer, mask *Masker) *lineWriter {
	if sink == nil {
		sink = io.Discard
	}
	return &lineWriter{sink: sink, mask: mask}
}

// Write never fails: a sink that cannot take a line must not stop the tool.
func (w *lineWriter) Write(p []byte) (int, error) {
	n := len(p)
	for len(p) > 0 {
		end := bytes.IndexByte(p, '\n')
		if end >= 0 && len(w.pending)+end <= maxLine {
			w.pending = append(w.pending, p[:end]...)
			w.endLine()
			p = p[end+1:]
			continue
		}
		take := min(len(p), max(maxLine-len(w.pending), 1))
		w.pending = append(w.pending, p[:take]...)
		p = p[take:]
		if len(w.pending) >= maxLine {
			w.cut()
		}
	}
	return n, nil
}

// cut emits most of a line that is too long. It redacts first, and keeps the end of the line pending, because a secret may
// start there and continue in the next write.
func (w *lineWriter) cut() {
	if w.mask.obeyMaskCommand(string(w.pending)) {
		w.pending = append(w.pending[:0], maskCommand...) // the rest of the line belongs to the value too
		return
	}
	masked := w.mask.String(string(w.pending))
	at := max(len(masked)-max(w.mask.longest(), utf8.UTFMax), len(masked)/2)
	for at > len(masked)/2 && !utf8.RuneStart(masked[at]) {
		at--
	}
	w.emit(masked[:at])
	w.pending = append(w.pending[:0], masked[at:]...)
}

// flush emits an unfinished last line.
func (w *lineWriter) flush() {
	if len(w.pending) > 0 {
		w.endLine()
	}
}

// Close flushes the last line and returns the first error of the sink.
func (w *lineWriter) Close() error {
	w.flush()
	return w.err
}

// endLine emits the pending line, unless it is a mask command.
func (w *lineWriter) endLine() {
	if line := string(w.pending); !w.mask.obeyMaskCommand(line) {
		w.emit(w.mask.String(line))
	}
	w.pending = w.pending[:0]
}

func (w *lineWriter) emit(line string) {
	line = strings.ToValidUTF8(strings.TrimRight(line, "\r"), "\uFFFD")
	if _, err := io.WriteString(w.sink, line+"\n"); w.err == nil {
		w.err = err
	}
	if w.excerpt != nil {
		w.excerpt.Add(line)
	}
}
