// Package gitstate reads and publishes the controller's state in Git. It knows paths and bytes, not documents.
//
// A [Store] belongs to one run. It reads the branches of one remote as immutable [Snapshot] values, and publishes commits
// by compare-and-swap: the server refuses a push unless the branch is still at the head that the commits build on.
//
// Fetched and created objects go to memory or to a private bare repository, layered over the user's clone. The clone is
// never written, and may be shallow or partial: missing objects are fetched from the remote.
package gitstate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/config"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// Identity is the author and committer of every commit that a [Store] makes.
type Identity struct{ Name, Email string }

// DefaultIdentity fills the empty fields of an [Identity].
var DefaultIdentity = Identity{Name: "gitopsctr", Email: "gitopsctr@users.noreply.github.com"}

// Retry limits the retries of [Store.Update]. Zero fields select the defaults.
type Retry struct {
	Races    int           // limit of lost races; default 500, so that the window decides
	Attempts int           // limit of outages; default 500, so that the window decides
	Window   time.Duration // no new attempt starts later than this after the first; default 2 minutes
	Delay    time.Duration // mean delay before the second attempt, doubled each time up to 2 seconds; default 50 ms
	Gather   time.Duration // how long an update waits for others at most, see [Store.Gather]; default 1 second
}

// Options configure a [Store].
type Options struct {
	// Workspace is any directory inside the user's clone; "" when there is none, then RemoteURL must be set.
	Workspace string
	// Dir is the private directory for the store's bare repository; it is created. "" means a temporary directory that
	// Close removes.
	Dir string
	// Environ is the environment of Git commands that are run in the clone; nil means the process's own.
	Environ []string
	// RemoteName is the remote of the clone that holds the state; default "origin".
	RemoteName string
	// RemoteURL replaces the URL that the clone's configuration has for RemoteName.
	RemoteURL   string
	Credentials transport.Credentials
	// ExternalCredentials override Credentials for [Store.OpenExternal].
	ExternalCredentials transport.Credentials
	Identity            Identity
	// SigningKey, if set, signs every commit.
	SigningKey *SigningKey
	// Now returns the time of commits, in the time zone that they record; default time.Now.
	Now func() time.Time
	// Timeout is the idle timeout of network operations; default 1 minute.
	Timeout time.Duration
	Retry   Retry
}

// A Store is the Git state of one remote as one run sees it. Its methods are safe for concurrent use.
type Store struct {
	workspace   *workspace // nil without a clone
	objects     *objects
	remote      *transport.Remote
	identity    Identity
	signingKey  *SigningKey
	now         func() time.Time
	retry       Retry
	idleTimeout time.Duration
	tempDir     string // to remove on Close
	// pushURLErr is set where Git would push to another repository than the one that is read.
	pushURLErr *PushURLError

	mu     sync.Mutex
	queues map[string]*queue // by branch name
	// heads are the branches as they were seen or left last: the zero hash is one that does not exist.
	heads      map[string]plumbing.Hash
	shared     map[string]bool               // branches that others publish too
	additional map[string]AdditionalRefsFunc // by branch name
	// restricted is set once a push succeeded only with its fallback refs. Later pushes use those at once.
	restricted atomic.Bool

	credentials, externalCredentials transport.Credentials
	externals                        map[string]*External // by address
	sourceRepositories               func(revision string) []string
}

// Open reads the clone's configuration and creates the private repository. It does not use the network. The caller must
// close the Store.
func Open(ctx context.Context, o Options) (_ *Store, err error) {
	s := &Store{
		identity: o.Identity, signingKey: o.SigningKey, now: o.Now, idleTimeout: o.Timeout,
		retry: o.Retry.withDefaults(), queues: map[string]*queue{},
		heads: map[string]plumbing.Hash{}, shared: map[string]bool{},
		additional: map[string]AdditionalRefsFunc{}, credentials: o.Credentials, externalCredentials: o.ExternalCredentials,
		externals: map[string]*External{},
	}
	if s.now == nil {
		s.now = time.Now
	}
	if s.identity.Name == "" {
		s.identity.Name = DefaultIdentity.Name
	}
	if s.identity.Email == "" {
		s.identity.Email = DefaultIdentity.Email
	}
	if o.RemoteName == "" {
		o.RemoteName = "origin"
	}
	var settings *config.Config
	if o.Workspace != "" {
		if s.workspace, err = openWorkspace(o.Workspace); err != nil {
			return nil, err
		}
		s.workspace.environ = o.Environ
		settings = s.workspace.settings()
		if err := s.workspace.checkObjectFormat(settings); err != nil {
			return nil, err
		}
		o.Credentials.Web.Proxy = settings.Section("remote").Subsection(o.RemoteName).Option("proxy")
	}
	url := o.RemoteURL
	if url == "" {
		if s.workspace == nil {
			return nil, errors.New("no remote repository: neither a clone nor a remote URL is given")
		}
		if url, err = s.workspace.remoteURL(ctx, o.RemoteName); err != nil {
			return nil, err
		}
	}
	if s.remote, err = s.newRemote(url, o.Credentials); err != nil {
		return nil, err
	}
	if s.workspace != nil && o.RemoteURL == "" {
		s.checkPushURL(ctx, settings, o.RemoteName, url)
	}
	dir := o.Dir
	if dir == "" {
		if dir, err = os.MkdirTemp("", "gitopsctr-git-"); err != nil {
			return nil, fmt.Errorf("private Git repository: %w", err)
		}
		s.tempDir = dir
	}
	if s.objects, err = openObjects(dir, s.workspace); err != nil {
		return nil, errors.Join(err, s.removeTempDir())
	}
	return s, nil
}

// Close releases files and connections; with Options.Dir unset it removes the private repository.
func (s *Store) Close() error {
	s.remote.Close()
	return errors.Join(s.objects.close(), s.removeTempDir())
}

// RemoteURL is the URL of the remote without user name and password, insteadOf rules applied.
func (s *Store) RemoteURL() string { return s.remote.String() }

// Root is the top level of the clone's worktree; "" when the Store was opened without a clone.
func (s *Store) Root() string {
	if s.workspace == nil {
		return ""
	}
	return s.workspace.root
}

func (s *Store) newRemote(address string, c transport.Credentials) (*transport.Remote, error) {
	o := transport.Options{Credentials: c, IdleTimeout: s.idleTimeout, MaxWait: min(maxReadWait, s.retry.Window)}
	if s.workspace != nil {
		o.Dir, o.Git = s.workspace.root, s.workspace.git
	}
	return transport.New(address, o)
}

func (s *Store) removeTempDir() error {
	if s.tempDir == "" {
		return nil
	}
	return os.RemoveAll(s.tempDir)
}

func (r Retry) withDefaults() Retry {
	if r.Races <= 0 {
		r.Races = 500
	}
	if r.Attempts <= 0 {
		r.Attempts = 500
	}
	if r.Window <= 0 {
		r.Window = 2 * time.Minute
	}
	if r.Delay <= 0 {
		r.Delay = 50 * time.Millisecond
	}
	if r.Gather <= 0 {
		r.Gather = time.Second
	}
	return r
}
