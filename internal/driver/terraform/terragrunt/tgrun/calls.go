package tgrun

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha1"
	"encoding/base64"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/relay"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
)

// CacheDir is the directory, below a unit's, in which Terragrunt runs terraform by default.
const CacheDir = ".terragrunt-cache"

// answerOther answers a call from Terragrunt to terraform that is not the unit's own init or command. Such a call comes from a hook,
// asks for the version, or reads the outputs of a dependency.
//
// Most calls are passed to the real tool. The outputs of each dependency are read only once and then answered from u.stored, so that
// all evaluations of an operation see the same values. If replaced has outputs for the dependency, it answers with those instead.
func (u *Unit) answerOther(ctx context.Context, call relay.Call, replaced answers) relay.Reply {
	switch {
	case len(call.Args) == 0, fromHook(call):
		return u.pass(ctx, call)
	case slices.Equal(call.Args, []string{"-version"}):
		return u.versions.get(u.options.Tool.Path(), func() relay.Reply { return u.pass(ctx, call) })
	}
	owner := u.owner(call.Dir)
	outputs, known := u.stored.get(owner)
	if replacement, ok := replaced[owner]; ok {
		outputs = replacement
	}
	switch {
	case known && call.Args[0] == "init":
		return relay.Reply{}
	case known && readsOutputs(call):
		return relay.Reply{Stdout: outputs.encode()}
	}
	reply := u.pass(ctx, call)
	if reply.Code != 0 && readsOutputs(call) {
		reply = u.retryWithModule(ctx, call, reply)
	}
	if reply.Code != 0 {
		u.stored.fail(owner, string(reply.Stderr))
	} else if outputs, ok := decodeOutputs(reply.Stdout); readsOutputs(call) && ok {
		u.options.Mask.Add(outputs.secrets()...)
		u.stored.put(owner, outputs)
	}
	return reply
}

func readsOutputs(call relay.Call) bool {
	return len(call.Args) > 0 && call.Args[0] == "output" && slices.Contains(call.Args, "-json")
}

// pass runs the real tool.
func (u *Unit) pass(ctx context.Context, call relay.Call) relay.Reply {
	var stdout, stderr bytes.Buffer
	var err error
	if len(call.Args) > 0 && call.Args[0] == "init" {
		var output string
		output, err = u.options.Tool.Init(ctx, call)
		if err == nil {
			return relay.Reply{Stdout: []byte(output)}
		}
		stderr.WriteString(output)
	} else {
		err = driver.Command{Name: filepath.Base(u.options.Tool.Path()), Path: u.options.Tool.Path(), Args: call.Args, Dir: call.Dir,
			Env: call.Env, Stdout: &stdout, Log: &stderr, Mask: u.options.Mask, Grace: u.options.Grace, Terraform: true}.Run(ctx)
	}
	code, exited := driver.ExitCode(err)
	if err != nil && !exited {
		stderr.WriteString(err.Error() + "\n")
		code = cmp.Or(code, 1)
	}
	return relay.Reply{Stdout: stdout.Bytes(), Stderr: stderr.Bytes(), Code: code}
}

// owner identifies the unit for which Terragrunt runs terraform in dir. That is usually a copy of the module in
// UNIT/.terragrunt-cache/…, and owner returns UNIT. If the setting download_dir puts the copy elsewhere, or in a cache that several
// units share, the unit's directory cannot be derived. owner then returns dir itself, which belongsTo can still match with a unit.
func (u *Unit) owner(dir string) string {
	dir = platform.RealPath(dir)
	parent, below, cached := strings.Cut(dir, string(filepath.Separator)+CacheDir+string(filepath.Separator))
	shared := strings.HasPrefix(u.dir, parent+string(filepath.Separator)) && filepath.Base(below) != below
	if !cached || shared {
		return dir
	}
	if parent == u.dir || tgconfig.IsUnit(os.DirFS(parent), ".") {
		return parent
	}
	return dir
}

// belongsTo reports whether owner, a result of Unit.owner, identifies the unit in dir. In a download_dir, each unit has a
// directory that is named after the digest of its path.
func belongsTo(owner, dir string) bool {
	digest := sha1.Sum([]byte(filepath.ToSlash(dir))) // Terragrunt's name for a cache directory
	return owner == dir || strings.Contains(owner, base64.RawURLEncoding.EncodeToString(digest[:]))
}

// A versionCache holds the reply to -version, which Terragrunt asks for at every start.
type versionCache struct {
	mu    sync.Mutex
	tool  string
	reply relay.Reply
}

func (c *versionCache) get(tool string, ask func() relay.Reply) relay.Reply {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.tool != tool || c.reply.Code != 0 {
		c.reply = ask()
		c.tool = tool
	}
	return c.reply
}
