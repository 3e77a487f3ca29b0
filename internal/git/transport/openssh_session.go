package transport

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing/format/pktline"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/capability"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/sideband"
	"github.com/go-git/go-git/v5/plumbing/transport"
)

// An openSSHTransport starts one ssh process for each session. go-git does not export its own implementation of sessions over pipes.
type openSSHTransport struct {
	ctx context.Context // go-git's interface passes none
	ssh *openSSH
}

func (t openSSHTransport) NewUploadPackSession(*transport.Endpoint, transport.AuthMethod) (transport.UploadPackSession, error) {
	return t.start(transport.UploadPackServiceName)
}

func (t openSSHTransport) NewReceivePackSession(*transport.Endpoint, transport.AuthMethod) (transport.ReceivePackSession, error) {
	return t.start(transport.ReceivePackServiceName)
}

func (t openSSHTransport) start(service string) (*openSSHSession, error) {
	cmd := t.ssh.command(t.ctx, append(t.ssh.target.arguments(), t.ssh.target.remoteCommand(service)))
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	s := &openSSHSession{service: service, in: stdin, out: bufio.NewReader(monitorOf(t.ctx).reader(stdout))}
	cmd.Stderr = &s.stderr
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	// The master of a shared connection holds the pipes too, so killing our process does not end a read or a write.
	closePipes := func() {
		_ = stdin.Close()
		_ = stdout.Close()
	}
	stop := context.AfterFunc(t.ctx, closePipes)
	s.wait = sync.OnceValue(func() error {
		stop()
		closePipes()
		return cmd.Wait()
	})
	return s, nil
}

// An openSSHSession speaks Git's pack protocol with one ssh process. It reads the advertisement once, and then sends at most one request.
// The context of its transport ends it, so the methods ignore theirs.
type openSSHSession struct {
	service string
	in      io.WriteCloser
	out     *bufio.Reader
	stderr  tail // may be read only after wait
	wait    func() error
}

func (s *openSSHSession) AdvertisedReferencesContext(context.Context) (*packp.AdvRefs, error) {
	return s.AdvertisedReferences()
}

func (s *openSSHSession) AdvertisedReferences() (*packp.AdvRefs, error) {
	refs := packp.NewAdvRefs()
	if err := refs.Decode(s.out); err != nil && !errors.Is(err, packp.ErrEmptyAdvRefs) {
		return nil, s.failure(err)
	}
	if s.service == transport.UploadPackServiceName && refs.IsEmpty() {
		return nil, transport.ErrEmptyRemoteRepository
	}
	transport.FilterUnsupportedCapabilities(refs.Capabilities)
	return refs, nil
}

func (s *openSSHSession) UploadPack(_ context.Context, req *packp.UploadPackRequest) (*packp.UploadPackResponse, error) {
	if err := req.UploadRequest.Encode(s.in); err != nil {
		return nil, s.failure(err)
	}
	if err := req.UploadHaves.Encode(s.in, true); err != nil {
		return nil, s.failure(err)
	}
	if err := pktline.NewEncoder(s.in).EncodeString("done\n"); err != nil {
		return nil, s.failure(err)
	}
	_ = s.in.Close()
	if _, err := s.out.Peek(1); err != nil { // the decoder would accept an empty response
		return nil, s.failure(io.ErrUnexpectedEOF)
	}
	response := packp.NewUploadPackResponse(req)
	if err := response.Decode(io.NopCloser(s.out)); err != nil {
		return nil, s.failure(err)
	}
	return response, nil
}

func (s *openSSHSession) ReceivePack(_ context.Context, req *packp.ReferenceUpdateRequest) (*packp.ReportStatus, error) {
	if err := req.Encode(s.in); err != nil {
		return nil, s.failure(err)
	}
	_ = s.in.Close()
	var out io.Reader = s.out
	if req.Capabilities.Supports(capability.Sideband64k) {
		demuxer := sideband.NewDemuxer(sideband.Sideband64k, out)
		demuxer.Progress = req.Progress
		out = demuxer
	}
	report := packp.NewReportStatus()
	if err := report.Decode(out); err != nil {
		return nil, s.failure(err)
	}
	_, _ = io.Copy(io.Discard, out) // the server's post-receive hook may still be writing
	return report, report.Error()
}

// Close waits for ssh to exit.
func (s *openSSHSession) Close() error {
	_, _ = s.in.Write(pktline.FlushPkt) // announces that no request follows; after a request, the pipe is closed
	return s.wait()
}

// failure ends the session after a protocol error, and adds the messages of ssh and the server, which usually name the cause.
func (s *openSSHSession) failure(err error) error {
	_ = s.wait() // the exit status says less than the messages
	messages := strings.TrimSpace(s.stderr.String())
	noResponse := errors.Is(err, packp.ErrEmptyInput)
	switch {
	case noResponse && messages == "":
		return io.ErrUnexpectedEOF
	case noResponse:
		return &openSSHError{messages}
	case messages == "":
		return err
	}
	return fmt.Errorf("%w: %s", err, messages)
}

// An openSSHError holds the messages of an ssh process that ended before the Git server responded.
type openSSHError struct{ messages string }

func (e *openSSHError) Error() string { return e.messages }
