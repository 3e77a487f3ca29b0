package schemacache

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// startTimeout is how long a provider may take to print its handshake, as in the tools.
const startTimeout = time.Minute

// handshakeVariables are those that the tools add to a provider's environment. The cookie is a public constant of the protocol.
var handshakeVariables = []string{
	"TF_PLUGIN_MAGIC_COOKIE=d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2",
	"PLUGIN_MIN_PORT=10000", "PLUGIN_MAX_PORT=25000", "PLUGIN_PROTOCOL_VERSIONS=5,6",
}

// handshake matches the first line of a provider that serves gRPC on a Unix socket.
var handshake = regexp.MustCompile(`^1\|([56])\|unix\|([^|]+)\|grpc\|?\n$`)

// A launch describes how to start a provider.
type launch struct {
	provider provider
	// dir and env are those of the tool.
	dir string
	env []string
	// sockets is a directory of mode 0700. It replaces TLS.
	sockets string
	// group is the process group to join, or 0 for a new one.
	group int
}

// A process is a running provider.
type process struct {
	protocol protocol
	conn     *grpc.ClientConn

	cmd    *exec.Cmd
	leader bool // of its process group
	stdout *os.File
	exited chan struct{}
}

// start starts the provider and connects to it. The caller must stop it.
func (l launch) start(ctx context.Context) (*process, error) {
	if err := l.provider.checkUnchanged(); err != nil {
		return nil, err
	}
	stdout, childStdout, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p := &process{leader: l.group == 0, stdout: stdout, exited: make(chan struct{}), cmd: &exec.Cmd{
		Path: l.provider.executable, Args: []string{l.provider.executable}, Dir: l.dir, Stdout: childStdout,
		Env:         slices.Concat(l.env, handshakeVariables, []string{"PWD=" + l.dir, "PLUGIN_UNIX_SOCKET_DIR=" + l.sockets}),
		SysProcAttr: processAttributes(l.group),
	}}
	started := make(chan error)
	go p.run(started)
	err = <-started
	_ = childStdout.Close()
	if err != nil {
		return nil, errors.Join(err, stdout.Close())
	}
	if err := p.connect(ctx, l.sockets); err != nil {
		p.stop()
		return nil, fmt.Errorf("start %s: %w", l.provider.address, err)
	}
	return p, nil
}

// run starts the process and waits for it, on one thread: the kernel kills the process when the thread that started it ends.
func (p *process) run(started chan<- error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	defer close(p.exited)
	err := p.cmd.Start()
	started <- err
	if err != nil {
		return
	}
	_ = p.cmd.Wait() // a crash shows as a failed call
}

func (p *process) connect(ctx context.Context, sockets string) error {
	line, err := p.readHandshake(ctx)
	if err != nil {
		return fmt.Errorf("read its handshake: %w", err)
	}
	match := handshake.FindStringSubmatch(line)
	if match == nil {
		return errors.New("it does not serve a known protocol on a Unix socket")
	}
	version, _ := strconv.Atoi(match[1]) // the pattern has a digit
	p.protocol = protocol(version)
	socket := match[2]
	if filepath.Dir(socket) != sockets {
		removeSocket(socket)
		return errors.New("its socket is not in the private directory")
	}
	p.conn, err = grpc.NewClient("passthrough:///provider",
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", socket)
		}),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)))
	return err
}

// readHandshake returns the provider's first line, and discards its further output.
func (p *process) readHandshake(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	release := context.AfterFunc(ctx, func() { _ = p.stdout.Close() })
	defer release()
	line, err := bufio.NewReader(p.stdout).ReadSlice('\n')
	go func() { _, _ = io.Copy(io.Discard, p.stdout) }() // until stop closes it
	return string(line), err
}

// removeSocket removes the socket that an older provider has made in the system's temporary directory.
func removeSocket(path string) {
	info, err := os.Lstat(path)
	if err != nil || info.Mode().Type() != fs.ModeSocket {
		return
	}
	_ = os.Remove(path)
}

// stop kills the provider and waits for it.
func (p *process) stop() {
	if p.conn != nil {
		_ = p.conn.Close()
	}
	if p.leader {
		platform.KillGroup(p.cmd.Process.Pid)
	}
	_ = p.cmd.Process.Kill() // it may have ended
	<-p.exited
	_ = p.stdout.Close()
}
