package schemacache

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"
)

// A connection is one provider instance of the tool. It gets its own process, because a provider holds one configuration: aliases
// that shared a process would overwrite each other's region. The process starts with the first call that is not a schema call.
//
// The tool validates a module with instances that it never configures. Starting a large provider takes about a second, so a later
// connection inherits the process of such a validator. The validator may use it too, until the tool configures any provider.
type connection struct {
	net.Conn
	proxy     *proxy
	provider  cachedProvider
	checkPeer func() error
	// validating and configured report that the tool has validated a resource, and configured the provider.
	validating, configured atomic.Bool

	mu      sync.Mutex
	process *process
	// bequeathed reports that another connection has inherited the process, and will stop it.
	bequeathed bool
	// unavailable is the reason why the process cannot be used.
	unavailable error
	// started is closed when process is set.
	started chan struct{}
}

// An address leads from a call to its connection, because gRPC passes only the peer's address to a handler.
type address struct {
	net.Addr
	connection *connection
}

func (c *connection) RemoteAddr() net.Addr { return address{Addr: c.LocalAddr(), connection: c} }

// handleCall answers every call of the tool.
func handleCall(_ any, call grpc.ServerStream) error {
	caller, _ := peer.FromContext(call.Context()) // the server sets the peer and the method
	method, _ := grpc.MethodFromServerStream(call)
	from, _ := caller.Addr.(address)
	c := from.connection
	if method == "/plugin.GRPCStdio/StreamStdio" || method == "/plugin.GRPCBroker/StartStream" {
		return c.forwardOnceStarted(method, call)
	}
	err := c.answer(method, call)
	// Providers report the user's errors as diagnostics in a successful answer.
	failed := err != nil && status.Code(err) != codes.Unimplemented
	abandoned := call.Context().Err() != nil
	if failed && !abandoned {
		c.proxy.fail(fmt.Errorf("%s of %s: %w", path.Base(method), c.provider.address, err))
	}
	return err
}

func (c *connection) answer(method string, call grpc.ServerStream) error {
	if err := c.checkPeer(); err != nil {
		return err
	}
	schema := c.provider.schema
	switch method {
	case schema.protocol.schemaMethod():
		return c.answerFromCache(call, schema.fields)
	case schema.protocol.identitiesMethod():
		if schema.noIdentities != nil {
			return schema.noIdentities
		}
		return c.answerFromCache(call, schema.identities)
	}
	switch path.Base(method) {
	case "Configure", "ConfigureProvider":
		if c.configured.Swap(true) {
			return fmt.Errorf("%w: one connection is configured twice", errIncompatible)
		}
		if _, err := c.start(call.Context()); err != nil { // first, because it may inherit the process of a validator
			return err
		}
		c.proxy.stopValidators()
	case "ValidateResourceTypeConfig", "ValidateResourceConfig", "ValidateDataSourceConfig", "ValidateDataResourceConfig":
		c.validating.Store(true)
	}
	provider, err := c.start(call.Context())
	if err != nil {
		return err
	}
	return forward(method, call, provider.conn)
}

func (c *connection) answerFromCache(call grpc.ServerStream, fields []field) error {
	var request emptypb.Empty
	if err := call.RecvMsg(&request); err != nil {
		return err
	}
	if proto.Size(&request) > 0 { // the cache holds the answer to an empty request
		return fmt.Errorf("%w: the request has arguments", errIncompatible)
	}
	return call.SendMsg(messageWithout(fields, c.proxy.omitted))
}

// forwardOnceStarted forwards a stream that the tool opens on every connection, and that is no reason to start a provider. A
// provider blocks if nothing reads its stream of output.
func (c *connection) forwardOnceStarted(method string, call grpc.ServerStream) error {
	select {
	case <-c.started:
		return forward(method, call, c.process.conn)
	case <-call.Context().Done():
		return call.Context().Err()
	}
}

// start returns the connection's process. It is never started twice, because a second one would lack the configuration.
func (c *connection) start(ctx context.Context) (*process, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bequeathed && c.configured.Load() {
		return nil, fmt.Errorf("%w: a connection is configured after it has validated", errIncompatible)
	}
	if c.process != nil || c.unavailable != nil {
		return c.process, c.unavailable
	}
	if c.process = c.inherit(); c.process == nil {
		tool := c.proxy.command
		l := launch{provider: c.provider.provider, dir: tool.Dir, env: tool.Env, sockets: c.proxy.sockets, group: c.proxy.toolPID()}
		if c.process, c.unavailable = l.start(ctx); c.unavailable != nil {
			return nil, c.unavailable
		}
	}
	close(c.started)
	return c.process, nil
}

// inherit takes over the process of a validator of the same provider, or returns nil.
func (c *connection) inherit() *process {
	for _, other := range c.proxy.accepted() {
		// A connection that has not started is never asked, because it may hold its lock while it asks this one.
		if other.provider.address != c.provider.address || !other.hasStarted() {
			continue
		}
		if p := other.bequeath(); p != nil {
			return p
		}
	}
	return nil
}

// bequeath returns the running process of a validator, at most once. Otherwise it returns nil.
func (c *connection) bequeath() *process {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isValidator() || c.bequeathed || c.unavailable != nil {
		return nil
	}
	c.bequeathed = true
	return c.process
}

func (c *connection) isValidator() bool { return c.validating.Load() && !c.configured.Load() }

func (c *connection) hasStarted() bool {
	select {
	case <-c.started:
		return true
	default:
		return false
	}
}

// stop ends the connection's process, unless another one has inherited it. Later calls fail.
func (c *connection) stop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.process != nil && c.unavailable == nil && !c.bequeathed {
		c.process.stop()
	}
	c.unavailable = errors.New("the provider was stopped")
}

// forward passes a call to a provider and its answer back. An Empty keeps all fields of a message as unknown ones, byte for byte.
func forward(method string, call grpc.ServerStream, provider *grpc.ClientConn) error {
	headers, _ := metadata.FromIncomingContext(call.Context())
	ctx, cancel := context.WithCancel(metadata.NewOutgoingContext(call.Context(), headers))
	defer cancel()
	forwarded, err := provider.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
	if err != nil {
		return err
	}
	go func() { // ends with the call
		// If this direction fails, the other one returns the status.
		_ = copyMessages(forwarded.SendMsg, call.RecvMsg)
		_ = forwarded.CloseSend()
	}()
	return copyMessages(call.SendMsg, forwarded.RecvMsg)
}

func copyMessages(send, receive func(any) error) error {
	for {
		message := &emptypb.Empty{}
		err := receive(message)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := send(message); err != nil {
			return err
		}
	}
}
