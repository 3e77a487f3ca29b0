// Package relay lets a process answer the calls that another program makes to a tool.
//
// The program is given a link to our own executable in place of the tool. Started through that link, the executable sends its
// directory, arguments and environment over a loopback connection, prints the reply and exits with its code. A shell script
// cannot do this: it drops variables with names such as TF_VAR_my-name.
package relay

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// variable holds the server's address, its token and the path of the link, separated by spaces.
const variable = "GITOPSCTR_RELAY"

// hookName is the name of the Git hook that calls the relay. It is a link too, and so needs neither a shell nor a directory that
// allows programs.
const hookName = "post-checkout"

// tokenTimeout is how long a connection may take to authenticate.
const tokenTimeout = time.Minute

// A Call is one start of the tool.
type Call struct {
	Dir       string
	Args, Env []string
	// IsCheckout is set if Git has started the relay as its post-checkout hook, and not as the tool.
	IsCheckout bool
}

// A Reply is the output and exit code of a Call.
type Reply struct {
	Stdout, Stderr []byte
	Code           int
}

// A Relay is a stand-in for a tool.
type Relay struct {
	// Program is the path to start in place of the tool.
	Program string
	// Hooks is the value of core.hooksPath with which Git calls the relay after each checkout.
	Hooks string
}

// New creates the stand-in in dir. The executable must call Forward when it starts.
func New(dir string) (Relay, error) {
	self, err := os.Executable()
	if err != nil {
		return Relay{}, err
	}
	r := Relay{Program: filepath.Join(dir, "gitopsctr"+platform.ProgramSuffix), Hooks: dir}
	for _, link := range []string{r.Program, filepath.Join(r.Hooks, hookName+platform.ProgramSuffix)} {
		if err := os.Symlink(self, link); err != nil && os.Link(self, link) != nil { // Windows may forbid symbolic links
			return Relay{}, err
		}
	}
	return r, nil
}

// Serve calls run, and answers calls concurrently until run returns. run must add setting ("NAME=value") to the environment of
// its program. Serve returns when run and all answers have finished.
func (r Relay) Serve(ctx context.Context, answer func(Call) Reply, run func(setting string) error) error {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("listen on the loopback interface: %w", err)
	}
	token := rand.Text()
	serving, stop := context.WithCancel(context.Background())
	var handlers sync.WaitGroup
	handlers.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				_ = listener.Close() // further calls fail instead of waiting
				return
			}
			context.AfterFunc(serving, func() { _ = conn.Close() })
			handlers.Go(func() { handle(conn, token, answer) })
		}
	})
	defer func() {
		_ = listener.Close()
		stop()
		handlers.Wait()
	}()
	return run(fmt.Sprintf("%s=%s %s %s", variable, listener.Addr(), token, r.Program))
}

// handle answers one connection. Errors are dropped, because the client reports a broken connection.
func handle(conn net.Conn, token string, answer func(Call) Reply) {
	defer func() { _ = conn.Close() }()
	_ = conn.SetReadDeadline(time.Now().Add(tokenTimeout))
	given := make([]byte, len(token))
	if _, err := io.ReadFull(conn, given); err != nil || subtle.ConstantTimeCompare(given, []byte(token)) != 1 {
		return
	}
	var call Call
	if gob.NewDecoder(conn).Decode(&call) != nil {
		return
	}
	call.Env = slices.DeleteFunc(call.Env, func(entry string) bool { return strings.HasPrefix(entry, variable+"=") })
	_ = gob.NewEncoder(conn).Encode(answer(call))
}

// Forward passes the call on if the process was started as a Relay's Program or hook, and then returns its exit code.
func Forward(args, env []string, stdout, stderr io.Writer) (code int, forwarded bool) {
	setting, _ := driver.Lookup(env, variable)
	words := strings.SplitN(setting, " ", 3)
	isCheckout := len(args) > 0 && strings.TrimSuffix(filepath.Base(args[0]), platform.ProgramSuffix) == hookName
	if len(words) != 3 || len(args) == 0 {
		return 0, isCheckout // a checkout by any other program needs no answer
	}
	if !isCheckout && args[0] != words[2] {
		return 0, false
	}
	reply, err := send(words[0], words[1], Call{Args: args[1:], Env: env, IsCheckout: isCheckout})
	if err != nil {
		_, _ = fmt.Fprintln(stderr, "gitopsctr: the run that started this command did not answer:", err)
		return 1, true
	}
	_, outErr := stdout.Write(reply.Stdout)
	if _, err := stderr.Write(reply.Stderr); errors.Join(outErr, err) != nil {
		return 1, true
	}
	return reply.Code, true
}

func send(address, token string, call Call) (reply Reply, err error) {
	if call.Dir, err = os.Getwd(); err != nil {
		return reply, err
	}
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return reply, err
	}
	defer func() { _ = conn.Close() }()
	if _, err := io.WriteString(conn, token); err != nil {
		return reply, err
	}
	if err := gob.NewEncoder(conn).Encode(call); err != nil {
		return reply, err
	}
	err = gob.NewDecoder(conn).Decode(&reply)
	return reply, err
}
