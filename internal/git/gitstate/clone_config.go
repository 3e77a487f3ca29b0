package gitstate

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/config"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// settings reads the clone's configuration file. An unreadable file counts as empty.
func (w *workspace) settings() *config.Config {
	c := config.New()
	file, err := os.Open(filepath.Join(w.commonDir, "config"))
	if err != nil {
		return c
	}
	defer func() { _ = file.Close() }()
	if err := config.NewDecoder(file).Decode(c); err != nil {
		return config.New()
	}
	return c
}

// An ObjectFormatError reports a clone that does not use SHA-1.
type ObjectFormatError struct{ Root, Format string }

func (e *ObjectFormatError) Error() string {
	return fmt.Sprintf("the repository %s has the object format %s, which is not supported: desired and observed documents name commits and files by SHA-1; use a repository with SHA-1",
		e.Root, e.Format)
}

// checkObjectFormat refuses a clone that this program cannot read.
func (w *workspace) checkObjectFormat(c *config.Config) error {
	if format := c.Section("extensions").Option("objectformat"); format != "" && !strings.EqualFold(format, "sha1") {
		return &ObjectFormatError{Root: w.root, Format: strings.ToLower(format)}
	}
	return nil
}

// A PushURLError reports a remote that fetches from one repository and pushes to another. The next run would not see the
// published state.
type PushURLError struct {
	// Remote is the remote's name in the clone. Reads and Pushes are the two repositories, without user names and passwords.
	Remote, Reads, Pushes string
}

func (e *PushURLError) Error() string {
	return fmt.Sprintf("remote.%[1]s.pushurl names another repository (%[3]s) than the one that is read (%[2]s), and state has to be in one; "+
		"choose it by a remote of its own: git remote add state ADDRESS, and --remote state; or remove the setting: git config --unset-all remote.%[1]s.pushurl",
		e.Remote, e.Reads, e.Pushes)
}

// MayPush returns a *[PushURLError] if the push URL names another repository. Another protocol for the same repository is
// fine.
func (s *Store) MayPush() error {
	if s.pushURLErr == nil {
		return nil
	}
	return s.pushURLErr
}

// checkPushURL records an error unless one of the push URLs names the fetched repository.
func (s *Store) checkPushURL(ctx context.Context, c *config.Config, name, reads string) {
	own := c.Section("remote").Subsection(name).OptionAll("pushurl")
	if len(own) == 0 {
		return
	}
	if out, err := s.workspace.git(ctx, nil, "remote", "get-url", "--push", "--all", "--", name); err == nil { // insteadOf rules apply
		own = strings.Split(strings.TrimSpace(string(out)), "\n")
	}
	e := &PushURLError{Remote: name, Reads: s.remote.String(), Pushes: "an address that cannot be read"}
	for _, at := range own {
		if s.sameRepository(at, reads) {
			return
		}
		if shown, err := transport.DisplayAddress(at); err == nil {
			e.Pushes = shown
		}
	}
	s.pushURLErr = e
}

// sameRepository reports whether two addresses are those of one repository, however it is reached.
func (s *Store) sameRepository(a, b string) bool {
	place := func(address string) string {
		identity, err := s.RepositoryIdentity(address)
		if err != nil {
			return address
		}
		scheme, rest, _ := strings.Cut(identity, "://")
		if scheme == "file" {
			return identity
		}
		host, path, _ := strings.Cut(rest, "/")
		if name, _, err := net.SplitHostPort(host); err == nil {
			host = name
		}
		return strings.TrimPrefix(host, "ssh.") + "/" + strings.ToLower(strings.TrimSuffix(strings.TrimRight(path, "/"), ".git"))
	}
	return place(a) == place(b)
}
