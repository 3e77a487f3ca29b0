package gittest

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/transport"
	"github.com/go-git/go-git/v5/plumbing/transport/file"
)

// InstallShortcut makes this process list the refs of a local repository, download from it and push to it, without starting Git. Git
// needs two to four processes for each, and those are the largest cost of a test that deploys. Call it before the first request.
//
// The shortcut serves only successful requests to a repository that is configured as [InitBare] left it, and has no hooks.
// Git serves all other requests, so every refusal is Git's own.
func InstallShortcut() { file.DefaultClient = shortcut{git: file.DefaultClient} }

// The capabilities of Git that the program uses. A download has no side band, which would carry nothing but the pack.
const (
	fetchCapabilities = "multi_ack multi_ack_detailed ofs-delta shallow no-progress allow-reachable-sha1-in-want"
	pushCapabilities  = "report-status delete-refs side-band-64k atomic ofs-delta"
)

// errNeedsGit reports a repository or a request that the shortcut leaves to Git.
var errNeedsGit = errors.New("the request needs Git")

type shortcut struct{ git transport.Transport }

func (s shortcut) NewUploadPackSession(at *transport.Endpoint, auth transport.AuthMethod) (transport.UploadPackSession, error) {
	refs, err := advertiseDirectory(at.Path, fetchCapabilities)
	if err != nil {
		return s.git.NewUploadPackSession(at, auth)
	}
	return &shortcutSession{git: s.git, at: at, refs: refs}, nil
}

func (s shortcut) NewReceivePackSession(at *transport.Endpoint, auth transport.AuthMethod) (transport.ReceivePackSession, error) {
	refs, err := advertiseDirectory(at.Path, pushCapabilities)
	if err != nil {
		return s.git.NewReceivePackSession(at, auth)
	}
	return &shortcutSession{git: s.git, at: at, refs: refs}, nil
}

// A shortcutSession is a fetch or a push whose refs were read without Git.
type shortcutSession struct {
	git  transport.Transport
	at   *transport.Endpoint
	refs *packp.AdvRefs
	// native is Git's session, once a request has needed it.
	native transport.Session
}

func (s *shortcutSession) AdvertisedReferences() (*packp.AdvRefs, error) { return s.refs, nil }

func (s *shortcutSession) AdvertisedReferencesContext(context.Context) (*packp.AdvRefs, error) {
	return s.refs, nil
}

func (s *shortcutSession) UploadPack(ctx context.Context, request *packp.UploadPackRequest) (*packp.UploadPackResponse, error) {
	if pack, err := downloadFromDirectory(s.at.Path, request); err == nil {
		return packp.NewUploadPackResponseWithPackfile(request, pack), nil
	}
	native, err := s.git.NewUploadPackSession(s.at, nil)
	if err != nil {
		return nil, err
	}
	s.native = native
	return native.UploadPack(ctx, request)
}

func (s *shortcutSession) ReceivePack(ctx context.Context, request *packp.ReferenceUpdateRequest) (*packp.ReportStatus, error) {
	report, err := pushToDirectory(s.at.Path, request)
	if !errors.Is(err, errNeedsGit) {
		return report, err
	}
	native, err := s.git.NewReceivePackSession(s.at, nil)
	if err != nil {
		return nil, err
	}
	s.native = native
	return native.ReceivePack(ctx, request)
}

func (s *shortcutSession) Close() error {
	if s.native == nil {
		return nil
	}
	return s.native.Close()
}

// advertiseDirectory lists the refs of a bare repository. It fails unless the shortcut can serve that repository.
func advertiseDirectory(dir, capabilities string) (*packp.AdvRefs, error) {
	if !isPlain(dir) {
		return nil, errNeedsGit
	}
	refs := packp.NewAdvRefs()
	err := fs.WalkDir(os.DirFS(dir), "refs", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		id := readLine(dir, name)
		if strings.HasSuffix(name, lockSuffix) || !plumbing.IsHash(id) {
			return errNeedsGit
		}
		refs.References[name] = plumbing.NewHash(id)
		if plumbing.ReferenceName(name).IsBranch() {
			return nil
		}
		return peel(dir, refs, name)
	})
	if err != nil {
		return nil, err
	}
	defaultBranch := strings.TrimPrefix(readLine(dir, "HEAD"), "ref: ")
	head, exists := refs.References[defaultBranch]
	if !exists {
		return nil, errNeedsGit
	}
	refs.Head = &head
	return refs, refs.Capabilities.Decode([]byte(capabilities + " symref=HEAD:" + defaultBranch))
}

// peel adds the commit of an annotated tag to an advertisement.
func peel(dir string, refs *packp.AdvRefs, name string) error {
	for id := refs.References[name]; ; {
		o, err := looseObjects(dir)(id)
		if err != nil || o.Type() != plumbing.TagObject {
			return err
		}
		var tag object.Tag
		if err := tag.Decode(o); err != nil {
			return err
		}
		id = tag.Target
		refs.Peeled[name] = id
	}
}

// isPlain reports whether a repository has the settings of [InitBare], no hooks and no packed refs.
func isPlain(dir string) bool {
	if hooks, _ := os.ReadDir(filepath.Join(dir, "hooks")); len(hooks) > 0 {
		return false
	}
	config, _ := os.ReadFile(filepath.Join(dir, "config"))
	return strings.HasSuffix(string(config), fastSettings+forgeSettings) && readLine(dir, "packed-refs") == ""
}

// readLine returns the trimmed content of a repository's file, or "" if it cannot be read.
func readLine(dir, name string) string {
	data, _ := os.ReadFile(filepath.Join(dir, name))
	return strings.TrimSpace(string(data))
}
