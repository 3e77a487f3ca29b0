package transport

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/capability"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp/sideband"
	"github.com/go-git/go-git/v5/plumbing/transport"
)

// MaxHaves limits the number of known objects in a [Request].
const MaxHaves = 32

// go-git hides multi_ack by default, but Azure Repos refuses a client that does not ask for it. The capability changes only the
// acknowledgements before the pack. A download sends all its haves at once and ignores those, so it needs no negotiation.
func init() {
	transport.UnsupportedCapabilities = []capability.Capability{capability.ThinPack}
}

// An Advertisement lists the refs and capabilities that a server announces at the start of a session.
type Advertisement struct {
	Refs         map[string]plumbing.Hash
	capabilities *capability.List
}

// Serves reports whether the server accepts a request for the commit by its ID.
func (a Advertisement) Serves(id plumbing.Hash) bool {
	return a.capabilities.Supports(capability.AllowReachableSHA1InWant) || a.lists(id)
}

// lists reports whether a ref points to the object.
func (a Advertisement) lists(id plumbing.Hash) bool {
	for _, tip := range a.Refs {
		if tip == id {
			return true
		}
	}
	return false
}

// WantsFor returns the IDs to request in order to get the commits ids. Some servers accept only requests for the tips of refs. If the
// server would refuse one of the commits, the result is therefore every tip, in whose history the commits may be.
func (a Advertisement) WantsFor(ids []plumbing.Hash) []plumbing.Hash {
	for _, id := range ids {
		if !a.Serves(id) {
			return a.Tips()
		}
	}
	return ids
}

// Tips returns the distinct commits and tags that refs point to.
func (a Advertisement) Tips() []plumbing.Hash {
	seen := map[plumbing.Hash]bool{}
	var out []plumbing.Hash
	for _, id := range a.Refs {
		if !seen[id] {
			seen[id] = true
			out = append(out, id)
		}
	}
	return out
}

// A Request selects the objects to download. Without Wants, nothing is downloaded.
type Request struct {
	Wants []plumbing.Hash
	// Depth is how many commits of history to send; 0 means all.
	Depth int
	// Haves are commits whose trees are stored, possibly without their history.
	Haves []plumbing.Hash
	// Trees are stored with all their files, which the server then omits. Haves would not achieve that: unless the pack is thin, Git
	// omits a known commit's files only if it sends a child of that commit with its history.
	Trees []plumbing.Hash
	// CommitsOnly omits trees and files if the server can.
	CommitsOnly bool
}

// Fetch reads the server's advertisement and calls plan to choose the objects to download. It then calls receive with their
// pack. Both functions are called again on a retry. Errors wrap a *[FetchError].
func (r *Remote) Fetch(ctx context.Context, plan func(Advertisement) Request, receive func(io.Reader) error) error {
	return r.retryRead(ctx, func() error { return r.fetchWithOptionalTrees(ctx, plan, receive) })
}

// fetchWithOptionalTrees makes one attempt, and repeats it without Request.Trees if they may have caused its failure. Git accepts any
// object in a have line, but other servers may expect commits. After a success without trees, later fetches leave them out.
func (r *Remote) fetchWithOptionalTrees(ctx context.Context, plan func(Advertisement) Request, receive func(io.Reader) error) error {
	withoutTrees := func(a Advertisement) Request {
		request := plan(a)
		request.Trees = nil
		return request
	}
	if r.rejectsTrees.Load() {
		return r.fetchOnce(ctx, withoutTrees, receive)
	}
	sentTrees := false
	err := r.fetchOnce(ctx, func(a Advertisement) Request {
		request := plan(a)
		sentTrees = len(request.Wants) > 0 && len(request.Trees) > 0
		return request
	}, receive)
	unexplained := KindOf(err) == Other || (KindOf(err) == Unavailable && RetryAfter(err) == 0)
	if !sentTrees || !unexplained || ctx.Err() != nil {
		return err
	}
	if err := r.fetchOnce(ctx, withoutTrees, receive); err != nil {
		return err
	}
	r.rejectsTrees.Store(true)
	return nil
}

func (r *Remote) fetchOnce(ctx context.Context, plan func(Advertisement) Request, receive func(io.Reader) error) error {
	var advertised Advertisement
	var req Request
	err := r.session(ctx, func(
		ctx context.Context, t transport.Transport, ep *transport.Endpoint, auth transport.AuthMethod,
	) error {
		session, err := within(ctx, func() (transport.UploadPackSession, error) { return t.NewUploadPackSession(ep, auth) }, closeLate)
		if err != nil {
			return err
		}
		defer func() { _ = session.Close() }()
		refs, err := session.AdvertisedReferencesContext(ctx)
		if errors.Is(err, transport.ErrEmptyRemoteRepository) {
			plan(Advertisement{capabilities: capability.NewList()})
			return nil
		} else if err != nil {
			return err
		}
		r.recordDefaultBranch(refs.Capabilities)
		r.recordRefs(refs)
		advertised = Advertisement{Refs: refs.References, capabilities: refs.Capabilities}
		req = plan(advertised)
		if len(req.Wants) == 0 {
			return nil
		}
		return download(ctx, session, refs.Capabilities, req, receive)
	})
	err = r.fetchError(ctx, err)
	failure, failed := errors.AsType[*FetchError](err)
	if !failed || failure.Kind != UnknownCommit {
		return err
	}
	// Over HTTP, the download is a second request. If it refuses a commit that the first one listed, that ref was replaced in between.
	unlisted := func(id plumbing.Hash) bool { return !advertised.lists(id) }
	if !slices.ContainsFunc(req.Wants, unlisted) {
		failure.Kind = Moved
		failure.Fix = readRemedies[Moved]
	}
	return failure
}

// closeLate closes a session that opened after its context ended.
func closeLate[S io.Closer](session S) { _ = session.Close() }

// download requests a pack with the capabilities that the server supports, and passes it to receive.
func download(
	ctx context.Context, session transport.UploadPackSession, server *capability.List, r Request,
	receive func(io.Reader) error,
) (err error) {
	req := packp.NewUploadPackRequestFromCapabilities(server)
	req.Wants = r.Wants
	enable := func(c capability.Capability) bool {
		return server.Supports(c) && req.Capabilities.Set(c) == nil
	}
	enable(capability.NoProgress)
	if r.Depth > 0 && enable(capability.Shallow) {
		req.Depth = packp.DepthCommits(r.Depth)
	}
	if len(r.Haves) > 0 && enable(capability.Shallow) {
		// The caller may lack the history of these commits. Declaring them shallow keeps the server from assuming that it has it.
		req.Haves = r.Haves
		req.Shallows = r.Haves
	}
	req.Haves = slices.Concat(req.Haves, r.Trees)
	if r.CommitsOnly && enable(capability.Filter) {
		req.Filter = packp.FilterTreeDepth(0)
	}
	response, err := session.UploadPack(ctx, req)
	if err != nil {
		return err
	}
	defer func() {
		// Drain the response, or a server that is still sending blocks forever.
		_, drainErr := io.Copy(io.Discard, response)
		closeErr := response.Close()
		if err == nil && drainErr == nil {
			err = closeErr
		}
	}()
	pack := monitorOf(ctx).reader(response)
	switch {
	case req.Capabilities.Supports(capability.Sideband64k):
		pack = sideband.NewDemuxer(sideband.Sideband64k, pack)
	case req.Capabilities.Supports(capability.Sideband):
		pack = sideband.NewDemuxer(sideband.Sideband, pack)
	}
	return receive(pack)
}

// WantsForPeeled is like WantsFor for one commit. If the server does not serve the commit by its ID, it prefers an annotated tag
// of the commit to every tip. peeled maps ref names to the commits that they lead to.
func (a Advertisement) WantsForPeeled(id plumbing.Hash, peeled map[string]plumbing.Hash) []plumbing.Hash {
	if a.Serves(id) {
		return []plumbing.Hash{id}
	}
	for name, at := range peeled {
		if at == id && !a.Refs[name].IsZero() {
			return []plumbing.Hash{a.Refs[name]}
		}
	}
	return a.Tips()
}
