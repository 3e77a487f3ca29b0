// Package gitstate reads and publishes the controller's state in Git. It knows paths and bytes, not documents.
//
// A [Store] belongs to one run. It reads the branches of one remote as immutable [Snapshot] values, and publishes commits
// by compare-and-swap: the server refuses a push unless the branch is still at the head that the commits build on.
//
// Fetched and created objects go to memory or to a private bare repository, layered over the user's clone. The clone is
// never written, and may be shallow or partial: missing objects are fetched from the remote.
package gitstate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/clone"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// Identity is the author and committer of every commit that a [Store] makes.
type Identity struct{ Name, Email string }

// DefaultIdentity fills the empty fields of an [Identity].
var DefaultIdentity = Identity{Name: "gitopsctr", Email: "gitopsctr@users.noreply.github.com"}

// Options configure a [Store].
type Options struct {
	// Workspace is any directory inside the user's clone. If it is "", there is no clone and RemoteURL must be set.
	Workspace string
	// Dir is the private directory for the store's bare repository; it is created. "" means a temporary directory that
	// Close removes.
	Dir string
	// Environ is the environment of Git commands in the clone, and of the user's ssh; nil means the process's own.
	Environ []string
	// RemoteName is the remote of the clone that holds the state; default "origin".
	RemoteName string
	// RemoteURL replaces the URL that the clone's configuration has for RemoteName.
	RemoteURL   string
	Credentials transport.Credentials
	// ExternalCredentials override Credentials for [Externals.Open].
	ExternalCredentials transport.Credentials
	Identity            Identity
	// SigningKey, if set, signs every commit.
	SigningKey *SigningKey
	// Now returns the time of commits, in the time zone that they record; default time.Now.
	Now func() time.Time
	// Timeout is the idle timeout of network operations; default 1 minute.
	Timeout time.Duration
	Retry   Retry
	// Offline keeps [Store.Resolve] from looking for tags and branches on the remote, and [History.BestEffortLog] from fetching.
	Offline bool
}

// A Store is one run's view of a repository. Its own methods look up commits in the clone, the remote and external repositories.
// Its fields read branches, search history, and create and publish commits. All are safe for concurrent use.
type Store struct {
	Clone     *clone.Clone // nil without a clone
	Remote    *Remote
	History   *History
	Committer *Committer
	Publisher *Publisher
	Externals *Externals

	objects *objects
	local   *cloneResolver
	tempDir string // removed by Close

	remoteName string
	offline    bool
	namesMu    sync.Mutex
	names      map[string]string // see remoteCommit
}

// Open reads the clone's configuration and creates the private repository. It does not use the network. The caller must
// close the Store.
func Open(ctx context.Context, o Options) (_ *Store, err error) {
	o.setDefaults()
	s := &Store{remoteName: o.RemoteName, offline: o.Offline, names: map[string]string{}}
	if o.Workspace != "" {
		if s.Clone, err = clone.Open(o.Workspace, o.Environ); err != nil {
			return nil, err
		}
	}
	externalOptions := s.Clone.TransportOptions()
	externalOptions.Credentials = o.Credentials
	externalOptions.Credentials.WarnUnusedToken = false // the token is meant for the state remote
	externalOptions.Environ = o.Environ
	externalOptions.IdleTimeout = o.Timeout
	externalOptions.MaxWait = min(maxReadWait, o.Retry.Window)
	if s.Clone != nil {
		o.Credentials.Web.Proxy = s.Clone.Proxy(o.RemoteName)
	}
	url := o.RemoteURL
	if url == "" {
		if s.Clone == nil {
			return nil, errors.New("no remote repository: neither a clone nor a remote URL is given")
		}
		if url, err = s.Clone.RemoteURL(ctx, o.RemoteName); err != nil {
			return nil, err
		}
	}
	stateOptions := externalOptions
	stateOptions.Credentials = o.Credentials // includes remote.NAME.proxy, which does not apply to external repositories
	conn, err := transport.New(url, stateOptions)
	if err != nil {
		return nil, err
	}
	if o.Dir == "" {
		if s.tempDir, err = os.MkdirTemp("", "gitopsctr-git-"); err != nil {
			return nil, fmt.Errorf("private Git repository: %w", err)
		}
	}
	if s.objects, err = openObjects(cmp.Or(o.Dir, s.tempDir), s.Clone); err != nil {
		return nil, errors.Join(err, os.RemoveAll(s.tempDir))
	}

	s.local = &cloneResolver{clone: s.Clone, objects: s.objects}
	s.Remote = &Remote{conn: conn, local: s.local, objects: s.objects, heads: map[string]plumbing.Hash{}}
	s.History = &History{objects: s.objects, remote: s.Remote, log: map[plumbing.Hash]LogEntry{}, nodes: map[plumbing.Hash]node{}}
	if s.Clone.LacksHistory() && !s.offline {
		s.History.budget.left = bestEffortFetches
		s.History.budget.timeLeft = bestEffortTime
	}
	s.Committer = &Committer{objects: s.objects, identity: o.Identity, signingKey: o.SigningKey, now: o.Now}
	s.Publisher = &Publisher{
		objects: s.objects, remote: s.Remote, history: s.History, retry: o.Retry,
		additional: map[string]AdditionalRefsFunc{}, accepted: map[string]int{},
	}
	if o.RemoteURL == "" {
		s.Publisher.pushURLErr = s.Clone.CheckPushURL(ctx, o.RemoteName, url, conn.String())
	}
	s.Externals = &Externals{
		clone: s.Clone, remote: s.Remote, options: externalOptions, override: o.ExternalCredentials, opened: map[string]*External{},
	}
	return s, nil
}

func (o *Options) setDefaults() {
	if o.Now == nil {
		o.Now = time.Now
	}
	o.Identity.Name = cmp.Or(o.Identity.Name, DefaultIdentity.Name)
	o.Identity.Email = cmp.Or(o.Identity.Email, DefaultIdentity.Email)
	o.RemoteName = cmp.Or(o.RemoteName, "origin")
	o.Retry = o.Retry.withDefaults()
}

// Close releases files and connections; with Options.Dir unset it removes the private repository.
func (s *Store) Close() error {
	s.Remote.conn.Close()
	return errors.Join(s.objects.disk.close(), os.RemoveAll(s.tempDir))
}

// SourceSnapshot reads any commit by its full ID. It tries the clone, then the remote, and then the repositories from
// [Externals.SetSourceRepositories].
func (s *Store) SourceSnapshot(ctx context.Context, revision string) (*Snapshot, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return nil, err
	}
	found, err := s.Remote.snapshot(ctx, id)
	if err != nil && ctx.Err() == nil {
		if other := s.Externals.find(ctx, revision); other != nil {
			return other, nil
		}
	}
	return found, err
}

// Stored reads a commit by its full ID if that needs no request.
func (s *Store) Stored(revision string) (*Snapshot, bool) {
	id, err := parseRevision(revision)
	if err != nil || !s.objects.hasSnapshot(id) {
		return nil, false
	}
	snapshot, err := s.objects.snapshot(id)
	return snapshot, err == nil
}

// Known reads the commit that a revision names in the clone. It returns false if the commit is missing or incomplete.
func (s *Store) Known(ctx context.Context, ref string) (*Snapshot, bool) {
	revision, err := s.resolveInClone(ctx, ref)
	if err != nil {
		return nil, false
	}
	return s.Stored(revision)
}

// maxLastWith bounds how many commits LastWith looks at.
const maxLastWith = 10_000

// LastWith returns the newest commit in the first-parent history of HEAD that has one of the named files, and that file's name.
// It returns nil if there is none, or if a commit on the way cannot be read without fetching.
func (s *Store) LastWith(names ...string) (commit *Snapshot, file string) {
	id, err := s.local.resolve(context.Background(), "HEAD")
	if err != nil {
		return nil, ""
	}
	for range maxLastWith {
		commit, stored := s.Stored(id.String())
		if !stored {
			break
		}
		for _, name := range names {
			if _, ok := commit.Blob(name); ok {
				return commit, name
			}
		}
		if len(commit.parents) == 0 {
			break
		}
		id = plumbing.NewHash(commit.parents[0])
	}
	return nil, ""
}

// KnownBranch is [Store.Known] for the full name of a local or remote-tracking branch. It does not see the changes that were made after
// the run's first question about the clone's refs.
func (s *Store) KnownBranch(ctx context.Context, ref string) (*Snapshot, bool) {
	if s.Clone == nil {
		return nil, false
	}
	head, err := s.Clone.ListedRef(ref)
	if err != nil { // a damaged ref does not hide the others
		return s.Known(ctx, ref)
	}
	if head.IsZero() {
		return nil, false
	}
	commit, err := s.objects.peel(head)
	if err != nil {
		return nil, false
	}
	return s.Stored(commit.String())
}
