package driver

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// streams are the pipes from one tool and the goroutines that read them.
type streams struct {
	pipes   []pipe
	shared  []*os.File // reading ends that the tool gets too, see shareReadEnds
	running sync.WaitGroup
}

type pipe struct {
	read, write *os.File
	to          io.Writer
}

// connect gives cmd one pipe for all logged output, which keeps its order, and a second if standard output is captured.
func (c Command) connect(cmd *exec.Cmd, log io.Writer) (*streams, error) {
	s := &streams{}
	logged, err := s.open(log)
	if err != nil {
		return nil, err
	}
	cmd.Stdout, cmd.Stderr = logged, logged
	if c.Stdout != nil {
		captured, err := s.open(c.Stdout)
		if err != nil {
			s.abandon()
			return nil, err
		}
		cmd.Stdout = captured
	}
	if c.ReadOnly || !platform.Inherits {
		return s, nil
	}
	if err := s.shareReadEnds(cmd); err != nil {
		s.abandon()
		return nil, err
	}
	return s, nil
}

// shareReadEnds gives the tool the read ends of its own pipes. If we are killed, it gets no SIGPIPE and can still store its state.
func (s *streams) shareReadEnds(cmd *exec.Cmd) error {
	for _, p := range s.pipes {
		raw, err := p.read.SyscallConn() // Fd would make the pipe a blocking one for ourselves as well
		if err != nil {
			return err
		}
		var end uintptr
		var dupErr error
		if err := raw.Control(func(fd uintptr) {
			widen(int(fd))
			end, dupErr = platform.Duplicate(fd)
		}); err != nil || dupErr != nil {
			return errors.Join(err, dupErr)
		}
		f := os.NewFile(end, "output")
		s.shared = append(s.shared, f)
		cmd.ExtraFiles = append(cmd.ExtraFiles, f)
	}
	return nil
}

// closeSharedEnds closes our copies of the read ends that the tool inherits.
func (s *streams) closeSharedEnds() {
	for _, f := range s.shared {
		_ = f.Close()
	}
}

// open adds a pipe whose content will be copied to a writer, and returns its write end.
func (s *streams) open(to io.Writer) (*os.File, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	s.pipes = append(s.pipes, pipe{read: r, write: w, to: to})
	return w, nil
}

// buffers are pooled because a large environment runs tens of thousands of tools.
var buffers = sync.Pool{New: func() any { b := make([]byte, 32<<10); return &b }}

// pipeCapacity is the most that a pipe holds, see widen.
const pipeCapacity = 1 << 20

// start begins reading.
func (s *streams) start() {
	s.closeSharedEnds()
	for _, p := range s.pipes {
		_ = p.write.Close()
		s.running.Go(p.forward)
	}
}

// forward copies the pipe to its writer. It continues to read after a write error, so that the tool never blocks.
func (p pipe) forward() {
	buffer, _ := buffers.Get().(*[]byte) // the pool has one type
	defer buffers.Put(buffer)
	from := struct{ io.Reader }{p.read} // hides File.WriteTo, which would allocate its own buffer
	_, err := io.CopyBuffer(struct{ io.Writer }{p.to}, from, *buffer)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		p.forwardRemainder()
	case err != nil:
		_, _ = io.CopyBuffer(struct{ io.Writer }{io.Discard}, from, *buffer)
	}
}

// forwardRemainder copies the output that a slow writer has left in the pipe at the deadline of finish. It reads only once,
// because a process that outlives the tool may write forever.
func (p pipe) forwardRemainder() {
	remainder := make([]byte, pipeCapacity)
	_ = p.read.SetReadDeadline(time.Now().Add(drainTime / 4))
	if n, _ := p.read.Read(remainder); n > 0 {
		_, _ = p.to.Write(remainder[:n])
	}
}

// finish drains the pipes after the tool has exited.
func (s *streams) finish() {
	for _, p := range s.pipes {
		_ = p.read.SetReadDeadline(time.Now().Add(drainTime))
	}
	s.running.Wait()
	for _, p := range s.pipes {
		_ = p.read.Close()
	}
}

// abandon closes the pipes of a tool that never started.
func (s *streams) abandon() {
	s.closeSharedEnds()
	for _, p := range s.pipes {
		_ = p.read.Close()
		_ = p.write.Close()
	}
}
