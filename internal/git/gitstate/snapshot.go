package gitstate

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// A Snapshot is the immutable tree of one commit. It is an [fs.FS] whose files are read on demand.
// Snapshots of different commits share what they have in common.
type Snapshot struct {
	files
	objects  *objects
	revision string
	message  string
	author   string
	when     time.Time
	parents  []string
}

var (
	_ fs.ReadFileFS = (*Snapshot)(nil)
	_ fs.ReadDirFS  = (*Snapshot)(nil)
	_ fs.StatFS     = (*Snapshot)(nil)
)

// EmptySnapshot represents a missing ref: it has no files and the revision "".
func EmptySnapshot() *Snapshot {
	return &Snapshot{files: files{root: &tree{plain: true}}}
}

// Revision is the full commit id, "" for the empty snapshot.
func (s *Snapshot) Revision() string { return s.revision }

// Parents are the full ids of the commit's parents.
func (s *Snapshot) Parents() []string { return append([]string(nil), s.parents...) }

// Message is the whole commit message.
func (s *Snapshot) Message() string { return s.message }

// Author is the name of the commit's author, "" for the empty snapshot.
func (s *Snapshot) Author() string { return s.author }

// AuthorOf is the name of a commit's author, "" when the clone does not have the commit: nothing is fetched for it.
func (s *Store) AuthorOf(revision string) string {
	if !plumbing.IsHash(revision) {
		return ""
	}
	c, err := s.objects.commit(plumbing.NewHash(revision))
	if err != nil {
		return ""
	}
	return c.Author.Name
}

// Time returns the committer date, or the zero time for the empty snapshot.
func (s *Snapshot) Time() time.Time { return s.when }

// Subject is the first line of the commit message.
func (s *Snapshot) Subject() string {
	subject, _, _ := strings.Cut(s.message, "\n")
	return subject
}

// TreeID is the Git id of the tree; "" for the empty snapshot.
func (s *Snapshot) TreeID() string {
	if s.revision == "" {
		return ""
	}
	return s.root.id.String()
}

// ReadBlob reads file content by its Git id. The blob need not belong to this snapshot.
func (s *Snapshot) ReadBlob(id string) ([]byte, error) {
	if s.objects == nil || !plumbing.IsHash(id) {
		return nil, fmt.Errorf("blob %q: %w", id, fs.ErrNotExist)
	}
	return s.objects.blob(plumbing.NewHash(id))
}

// Fetch reads the current heads of branches as one consistent view of the remote. Missing branches are absent from the
// result. Only new objects are downloaded, without history.
func (s *Store) Fetch(ctx context.Context, refs ...string) (map[string]*Snapshot, error) {
	heads := map[string]plumbing.Hash{}
	err := s.remote.Fetch(ctx, func(a transport.Advertisement) transport.Request {
		r := transport.Request{Depth: 1}
		clear(heads)
		for _, ref := range refs {
			id, ok := a.Refs[headsPrefix+ref]
			if !ok {
				continue
			}
			heads[ref] = id
			if !s.objects.hasSnapshot(id) {
				r.Wants = append(r.Wants, id)
			}
		}
		if len(r.Wants) > 0 {
			r.Haves = s.objects.completeCommits()
		}
		return r
	}, s.objects.receive)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", strings.Join(refs, ", "), err)
	}
	out := make(map[string]*Snapshot, len(heads))
	for ref, id := range heads {
		snapshot, err := s.objects.snapshot(id)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", ref, err)
		}
		s.objects.mark(s.objects.created, id, false) // the remote has it
		out[ref] = snapshot
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, ref := range refs {
		s.heads[ref] = heads[ref]
	}
	return out, nil
}

// markContended records that another run publishes the branch, so its head is fetched before every publication.
func (s *Store) markContended(ref string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shared[ref] = true
}

// known returns the cached heads of refs, or false if one is not cached or ref is contended.
func (s *Store) known(ref string, refs []string) (map[string]*Snapshot, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.shared[ref] {
		return nil, false
	}
	out := map[string]*Snapshot{}
	for _, ref := range refs {
		id, ok := s.heads[ref]
		switch {
		case !ok:
			return nil, false
		case id.IsZero():
			continue
		}
		snapshot, err := s.objects.snapshot(id)
		if err != nil {
			return nil, false
		}
		out[ref] = snapshot
	}
	return out, true
}

// Head reads the present head of a branch from the remote; false when the branch does not exist.
func (s *Store) Head(ctx context.Context, ref string) (revision string, ok bool, err error) {
	err = s.remote.Fetch(ctx, func(a transport.Advertisement) transport.Request {
		var id plumbing.Hash
		id, ok = a.Refs[headsPrefix+ref]
		revision = ""
		if ok {
			revision = id.String()
		}
		return transport.Request{}
	}, nil)
	if err != nil {
		return "", false, fmt.Errorf("read %s: %w", ref, err)
	}
	return revision, ok, nil
}

// Heads lists the branches whose short names start with a prefix, with their present heads.
func (s *Store) Heads(ctx context.Context, prefix string) (map[string]string, error) {
	heads := map[string]string{}
	err := s.remote.Fetch(ctx, func(a transport.Advertisement) transport.Request {
		clear(heads)
		for name, id := range a.Refs {
			if short, ok := strings.CutPrefix(name, headsPrefix); ok && strings.HasPrefix(short, prefix) {
				heads[short] = id.String()
			}
		}
		return transport.Request{}
	}, nil)
	if err != nil {
		return nil, fmt.Errorf("list branches %s*: %w", prefix, err)
	}
	return heads, nil
}

// SourceSnapshot reads the tree of any commit by its full id: from the clone, or else from the remote.
func (s *Store) SourceSnapshot(ctx context.Context, revision string) (*Snapshot, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return nil, err
	}
	found, err := s.remoteSnapshot(ctx, id)
	if err != nil && ctx.Err() == nil {
		if other := s.fromExternal(ctx, revision); other != nil {
			return other, nil
		}
	}
	return found, err
}

// remoteSnapshot reads a commit from the clone or the remote.
func (s *Store) remoteSnapshot(ctx context.Context, id plumbing.Hash) (*Snapshot, error) {
	if !s.objects.hasSnapshot(id) {
		if err := s.fetchCommit(ctx, id); err != nil {
			return nil, err
		}
	}
	return s.objects.snapshot(id)
}

// fetchCommit downloads one commit with its tree. Servers that give only branch heads are asked for everything.
func (s *Store) fetchCommit(ctx context.Context, id plumbing.Hash) error {
	err := s.remote.Fetch(ctx, func(a transport.Advertisement) transport.Request {
		if a.Serves(id) {
			return transport.Request{Wants: []plumbing.Hash{id}, Depth: 1}
		}
		return transport.Request{Wants: a.Tips()}
	}, s.objects.receiveToDisk)
	if err == nil {
		if _, err = s.objects.commit(id); err == nil {
			s.objects.mark(s.objects.complete, id, true)
			return nil
		}
	}
	var remoteError *transport.FetchError
	if errors.Is(err, plumbing.ErrObjectNotFound) || errors.As(err, &remoteError) && remoteError.Kind == transport.NotFound {
		return fmt.Errorf("commit %s is neither in the clone nor on the remote %s; push it first", id, s.remote.String())
	}
	return fmt.Errorf("fetch commit %s: %w", id, err)
}

// hasSnapshot reports whether a commit and its whole tree can be read without the remote.
func (o *objects) hasSnapshot(id plumbing.Hash) bool {
	if o.marked(o.complete, id) {
		return true
	}
	return !o.partial && o.hasFetched(id)
}

// completeCommits are commits that the remote should know and that need not be downloaded again.
func (o *objects) completeCommits() []plumbing.Hash {
	o.mu.RLock()
	defer o.mu.RUnlock()
	var out []plumbing.Hash
	for id := range o.complete {
		if len(out) < transport.MaxHaves && !o.created[id] && !o.imported[id] {
			out = append(out, id)
		}
	}
	return out
}

func (o *objects) snapshot(id plumbing.Hash) (*Snapshot, error) {
	c, err := o.commit(id)
	if err != nil {
		return nil, fmt.Errorf("commit %s: %w", id, err)
	}
	root, err := o.tree(c.TreeHash)
	if err != nil {
		return nil, fmt.Errorf("commit %s: %w", id, err)
	}
	o.mark(o.complete, id, true)
	return o.newSnapshot(c, root), nil
}

func (o *objects) newSnapshot(c *object.Commit, root *tree) *Snapshot {
	s := &Snapshot{
		files: files{root: root, content: blobs{o}}, objects: o, revision: c.Hash.String(), message: c.Message,
		author: c.Author.Name, when: c.Committer.When,
	}
	for _, p := range c.ParentHashes {
		s.parents = append(s.parents, p.String())
	}
	return s
}

// blobs reads content by the ids in the tree.
type blobs struct{ objects *objects }

func (b blobs) read(_ string, e entry) ([]byte, error) { return b.objects.blob(e.id) }
func (b blobs) size(_ string, e entry) (int64, error)  { return b.objects.EncodedObjectSize(e.id) }
func (b blobs) link(_ string, e entry) (string, error) {
	text, err := b.objects.blob(e.id)
	return string(text), err
}

func parseRevision(revision string) (plumbing.Hash, error) {
	if !plumbing.IsHash(revision) {
		return plumbing.ZeroHash, fmt.Errorf("%q is not a full commit id", revision)
	}
	return plumbing.NewHash(revision), nil
}
