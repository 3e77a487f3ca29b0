package tgrun

import (
	"context"
	"io"
	"path/filepath"
	"regexp"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
)

// Terragrunt reads the outputs of a dependency in that unit's working directory if it is initialized, as it is during terragrunt run --all.
// In a Unit's own checkout it never is, so Terragrunt uses a temporary directory that has only the backend. That saves the download of the
// module, but lacks an encryption block of the module or of a generated file.

// encryptionError matches OpenTofu's errors for a state without its encryption settings, or with only those of TF_ENCRYPTION.
var encryptionError = regexp.MustCompile(`(?i)encrypt|decrypt|key.provider`)

// retryWithModule returns the reply to a dependency's "output -json" that has failed. If the call lacked the module's encryption settings,
// it reads the outputs again with the module. Otherwise it returns failure.
func (u *Unit) retryWithModule(ctx context.Context, call relay.Call, failure relay.Reply) relay.Reply {
	owner := u.owner(call.Dir)
	hasOnlyBackend := filepath.Dir(platform.RealPath(call.Dir)) == filepath.Join(owner, CacheDir)
	if hasOnlyBackend && encryptionError.Match(failure.Stderr) {
		u.moduleReads.add(owner, func() relay.Reply { return u.readWithModule(ctx, owner) })
	}
	// Another Terragrunt process may also have failed because it found the directory that such a read is still initializing.
	if read := u.moduleReads.get(owner); read != nil {
		return read()
	}
	return failure
}

// readWithModule runs "terragrunt output -json" in the directory of a dependency, as Terragrunt does for a unit without remote_state. It
// returns the tool's reply.
func (u *Unit) readWithModule(ctx context.Context, dir string) (outputs relay.Reply) {
	u.stored.forgetFailure(dir)
	command := driver.Command{Name: "terragrunt output in " + u.relative(dir), Args: u.options.Program.run([]string{"output", "-json"}),
		Dir: dir, Stdout: io.Discard, ReadOnly: true}
	var mu sync.Mutex
	err := u.invoke(ctx, command, func(call relay.Call) relay.Reply {
		if fromHook(call) || !belongsTo(u.owner(call.Dir), dir) {
			return u.answerOther(ctx, call, nil)
		}
		reply := u.pass(ctx, call)
		if readsOutputs(call) {
			mu.Lock()
			defer mu.Unlock()
			outputs = reply
			reply.Stdout = nil // its secrets are not redacted yet, and Terragrunt would only print them
		}
		return reply
	})
	if err != nil {
		return relay.Reply{Stderr: []byte(err.Error() + "\n"), Code: 1}
	}
	return outputs
}

// moduleReads holds the calls of readWithModule by the dependency's directory. Each runs once, and later callers wait for its result.
type moduleReads struct {
	mu    sync.Mutex
	byDir map[string]func() relay.Reply
}

// add does nothing if the dependency has a read already.
func (r *moduleReads) add(dir string, read func() relay.Reply) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byDir == nil {
		r.byDir = map[string]func() relay.Reply{}
	}
	if r.byDir[dir] == nil {
		r.byDir[dir] = sync.OnceValue(read)
	}
}

func (r *moduleReads) get(dir string) func() relay.Reply {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byDir[dir]
}
