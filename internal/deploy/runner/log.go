package runner

import (
	"bytes"
	"sync"
)

// lineLog turns a driver's output into one event per line.
type lineLog struct {
	mu   sync.Mutex
	part bytes.Buffer
	emit func(line string)
}

func (l *lineLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for rest := p; len(rest) > 0; {
		line, after, ended := bytes.Cut(rest, []byte("\n"))
		l.part.Write(line)
		if !ended {
			break
		}
		l.emit(l.part.String())
		l.part.Reset()
		rest = after
	}
	return len(p), nil
}

func (l *lineLog) flush() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.part.Len() > 0 {
		l.emit(l.part.String())
		l.part.Reset()
	}
}
