package schemacache

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"google.golang.org/grpc"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const reattachVariable = "TF_REATTACH_PROVIDERS"

// A cachedProvider is a provider that the tool reaches through the proxy.
type cachedProvider struct {
	provider
	schema *schema
}

// A proxy serves the cached providers to one command of the tool, on one socket each.
type proxy struct {
	// command is the tool's, without setting.
	command driver.Command
	omitted typeSet
	sockets string
	// setting is the entry of the tool's environment that names the sockets.
	setting string

	server  *grpc.Server
	serving sync.WaitGroup
	// toolPID returns the tool's process, which leads its group. It waits until the tool has started.
	toolPID func() int

	mu          sync.Mutex
	connections []*connection
	failure     error
}

// reattachConfig is an entry of TF_REATTACH_PROVIDERS.
type reattachConfig struct {
	Protocol        string
	ProtocolVersion protocol
	Pid             int
	// Test keeps the tool from killing Pid. It also keeps it from closing its connections.
	Test bool
	Addr struct{ Network, String string }
}

// run runs the command with the providers. failure is set if the proxy or a provider failed, whatever the tool made of that.
// When run returns, no provider is running.
func (p *proxy) run(ctx context.Context, providers []cachedProvider, temp string) (toolErr, failure error) {
	var err error
	if p.sockets, err = os.MkdirTemp(temp, ""); err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(p.sockets) }()
	started := make(chan int, 1)
	p.toolPID = sync.OnceValue(func() int { return <-started })
	p.server = grpc.NewServer(grpc.UnknownServiceHandler(handleCall), grpc.MaxRecvMsgSize(math.MaxInt32), grpc.WaitForHandlers(true))
	if err := p.listen(ctx, providers); err != nil {
		p.fail(err)
	} else {
		command := p.command
		command.Env = append(slices.Clip(command.Env), p.setting)
		command.Started = func(pid int) { started <- pid }
		toolErr = command.Run(ctx)
	}
	close(started)
	p.server.Stop()
	p.serving.Wait()
	for _, c := range p.connections {
		c.stop()
	}
	return toolErr, p.failure
}

func (p *proxy) listen(ctx context.Context, providers []cachedProvider) error {
	configs := map[string]reattachConfig{}
	for i, provider := range providers {
		if err := provider.checkUnchanged(); err != nil {
			return err
		}
		config := reattachConfig{Protocol: "grpc", ProtocolVersion: provider.schema.protocol, Pid: os.Getpid(), Test: true}
		config.Addr.Network = "unix"
		config.Addr.String = filepath.Join(p.sockets, strconv.Itoa(i))
		socket, err := new(net.ListenConfig).Listen(ctx, config.Addr.Network, config.Addr.String)
		if err != nil {
			return err
		}
		configs[provider.address] = config
		p.serving.Go(func() {
			err := p.server.Serve(listener{Listener: socket, proxy: p, provider: provider})
			if err != nil && !errors.Is(err, grpc.ErrServerStopped) {
				p.fail(err)
			}
		})
	}
	value, err := json.Marshal(configs)
	p.setting = reattachVariable + "=" + string(value)
	return err
}

// fail records the first failure.
func (p *proxy) fail(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.failure == nil {
		p.failure = err
	}
}

// checkPeer makes sure that a provider would get the directory and the environment that the caller would give it. A shim may have
// changed them, and a program that the tool started inherits TF_REATTACH_PROVIDERS but may lock other versions.
func (p *proxy) checkPeer(conn net.Conn) error {
	unixConn, _ := conn.(*net.UnixConn) // as the listener's network
	pid, err := peerPID(unixConn)
	if err != nil {
		return err
	}
	if pid != p.toolPID() {
		return errors.New("another process than the tool called a provider")
	}
	environ, envErr := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid))
	gotDir, gotErr := os.Stat(fmt.Sprintf("/proc/%d/cwd", pid))
	wantDir, wantErr := os.Stat(p.command.Dir)
	if err := errors.Join(envErr, gotErr, wantErr); err != nil {
		return err
	}
	wantEnv := driver.Variables(slices.Concat(p.command.Env, []string{p.setting, "PWD=" + p.command.Dir}))
	if !os.SameFile(wantDir, gotDir) || !maps.Equal(wantEnv, driver.Variables(strings.Split(string(environ), "\x00"))) {
		return errors.New("a wrapper changed the tool's directory or environment")
	}
	return nil
}

// stopValidators stops the providers of the tool's validation, which is over once it configures a provider. A tool that has
// reattached never closes a provider, so they would hold their memory during the whole plan.
func (p *proxy) stopValidators() {
	for _, c := range p.accepted() {
		if c.isValidator() {
			c.stop()
		}
	}
}

// accepted returns the connections so far.
func (p *proxy) accepted() []*connection {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.connections)
}

// A listener accepts the connections to one provider.
type listener struct {
	net.Listener
	proxy    *proxy
	provider cachedProvider
}

func (l listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	c := &connection{Conn: conn, proxy: l.proxy, provider: l.provider, started: make(chan struct{})}
	c.checkPeer = sync.OnceValue(func() error { return l.proxy.checkPeer(conn) })
	l.proxy.mu.Lock()
	defer l.proxy.mu.Unlock()
	l.proxy.connections = append(l.proxy.connections, c)
	return c, nil
}
